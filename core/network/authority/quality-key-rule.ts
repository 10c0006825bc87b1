/** Checks a proposed network file that adds a key for proofs of quality tests (docs/spec/quality.md). */
import { say } from '../../base/sentence.ts';
import { hasKnownQualityCode } from '../../platform/chain/contracts/code-check.ts';
import { checkNetworkOnChain } from '../../platform/chain/contracts/network-check.ts';
import { type Network, type QualityKeys, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { QUALITY_CIRCUIT, qualityKeyState } from '../../platform/rules/network/quality-keys.ts';
import { releasedPrograms } from '../../proofs/released-programs.ts';
import type { AuthorityContext } from './context.ts';
import { changesOnly } from './file-change.ts';
import type { Ruling } from './signatures.ts';

type Current = Pick<AuthorityContext['followed'], 'network' | 'text'>;

export const unknownQualityCode = {
  kind: 'refuse',
  reason: say`the proposed key for quality tests uses code that this program does not know`,
} as const;

/** Returns the key that follows the known ones in `next`, if it comes from a ceremony. */
export function addedCeremonyKey(known: Pick<Network, 'quality'>, next: Network): QualityKeys | undefined {
  const added = next.quality?.[known.quality?.length ?? 0];
  return added?.ceremony === undefined ? undefined : added;
}

/**
 * Rules on a file whose list `quality` differs from the current one, unless it adds a key from a ceremony.
 * The file may only append one development key.
 * @param isGenuine checks the contracts of that key on the chain
 */
export async function ruleOnQualityKey(
  { network: known, text: presentText }: Current,
  text: string,
  isGenuine: (next: Network) => Promise<boolean>,
): Promise<Ruling> {
  const next = readNetworkFile(text).network;
  const added = next.quality?.at(-1);
  if (added === undefined) return { kind: 'refuse', reason: say`the proposed network file lacks the key for quality tests` };
  if (!changesOnly(presentText, text, { quality: [...(known.quality ?? []), added] }))
    return { kind: 'refuse', reason: say`the proposed network file may only add one key for quality tests` };
  if (added.ceremony !== undefined || qualityKeyState(known) !== 'missing')
    return { kind: 'refuse', reason: say`a development key for quality tests is allowed only once, and only before the first ceremony` };
  if (!(await isGenuine(next))) return unknownQualityCode;
  return {
    kind: 'ask',
    words: say`Add a development key for quality tests, so that buyers can demand proofs of them. The company that made the key could forge such proofs until the network holds a ceremony.`,
  };
}

/**
 * Returns whether the last key in `next` has new contracts, whose bytecode this program knows, and the released witness program.
 * @throws AppError `NETWORK_CHAIN_MISMATCH` if the contracts' settings on the chain differ from the file's
 */
export async function hasGenuineQualityKeys(provider: AuthorityContext['provider'], next: Network): Promise<boolean> {
  const { quality = [] } = next;
  const added = quality.at(-1) as QualityKeys;
  const isGenuine =
    quality.slice(0, -1).every((other) => other.address !== added.address) &&
    added.circuit.witnessCalculator.sha256 === releasedPrograms.get(QUALITY_CIRCUIT) &&
    (await hasKnownQualityCode(provider, added));
  if (isGenuine) await checkNetworkOnChain(provider, next);
  return isGenuine;
}

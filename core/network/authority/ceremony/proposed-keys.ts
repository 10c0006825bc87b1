/**
 * Another company can propose a network file with new proving keys from a ceremony, in which several parties made the keys together.
 * Before this authority's operator is asked to approve such a file, this module runs the full cryptographic check of the keys (checks.ts).
 * It also writes the text that shows the operator who has contributed.
 */
import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../../base/app-error.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { checkNewKeys, type ListedKeys } from '../../../platform/ceremony/checks.ts';
import { ceremonyFilesOf } from '../../../platform/ceremony/key-copies.ts';
import { type Ceremony, digestOf, usesPublicFile } from '../../../platform/rules/network/ceremony.ts';
import type { Network } from '../../../platform/rules/network/network-file.ts';
import { qualityKeyState } from '../../../platform/rules/network/quality-keys.ts';
import { listsNode, type OwnCode } from '../../rules/nodes/ceremony.ts';
import { type KeysCheck, provingKeysOf } from '../network-file-policy.ts';
import type { CeremonyHost } from './host.ts';

const invalidCodes: readonly ErrorCode[] = ['CEREMONY_INVALID', 'CEREMONY_KEY_INVALID', 'CEREMONY_POWERS_INVALID'];

/**
 * The refusal for keys to which this node has not contributed.
 * An honest host can cause this, so the refusal has a description (`words`) by which the operator can find the proposal.
 */
const lacksOwnCode = {
  kind: 'refuse',
  reason: say`its proving keys lack a contribution of this node, which needs a new ceremony`,
  words: say`Use proving keys to which your node has not contributed.`,
} as const;

/**
 * Returns a function that checks the proposed proving keys in the background. Until the check ends, that function's ruling is `wait`.
 * If a download fails, a later call restarts the check.
 * If the companies run nodes, the keys must include this node's contributions, which `ownCodes` identifies.
 */
export function proposedKeysCheck(host: CeremonyHost, ownCodes: () => OwnCode[]): KeysCheck {
  let refused: string | undefined;
  return async (known, next) => {
    const added = addedKeys(known, next);
    const descriptions = [];
    for (const keys of added) {
      if (keys.ceremony === undefined) return { kind: 'refuse', reason: say`its proving keys do not come from a ceremony` };
      if (known.nodes !== undefined && !listsNode(keys.ceremony, ownCodes())) return lacksOwnCode;
      descriptions.push(describeCeremonyKeys(keys, keys.ceremony));
    }
    if (added.length > 0 && !added.some((keys) => 'circuit' in keys) && qualityKeyState(next) === 'ceremony')
      descriptions.push(say`The key for quality tests is not replaced, so it still depends on the contributors to an earlier ceremony.`);
    const id = digestOf([known.circuits, added]);
    if (added.length === 0 || host.hasChecked(id)) return { kind: 'ask', words: listed(descriptions, ' ') };
    if (id === refused) return { kind: 'refuse', reason: say`its proving keys failed their check` };
    if (host.step.has(id) || !host.step.isRunning)
      host.step.poll(id, async (watch) => {
        try {
          for (const keys of added) await checkNewKeys(host.space, known, keys, watch);
          await host.keepChecked(id, added.flatMap(ceremonyFilesOf));
        } catch (error) {
          if (!isAppError(error) || !invalidCodes.includes(error.code)) throw error;
          refused = id;
        } finally {
          await host.clear();
        }
      });
    return { kind: 'wait' };
  };
}

/**
 * Returns the entries of `next` whose proving keys need the check.
 * A development key for quality tests needs none, as long as the market has development keys too.
 */
function addedKeys(known: Network, next: Network): ListedKeys[] {
  const markets = next.markets.filter((market, position) => {
    const present = known.markets[position] ?? known.markets.at(-1);
    return present === undefined || !isDeepStrictEqual(provingKeysOf(present), provingKeysOf(market));
  });
  const quality = (next.quality ?? []).filter((keys, position) => !isDeepStrictEqual(known.quality?.[position], keys));
  return [...markets, ...quality.filter(({ ceremony }) => ceremony !== undefined || next.markets.at(-1)?.ceremony !== undefined)];
}

function describeCeremonyKeys(keys: ListedKeys, ceremony: Ceremony): Sentence {
  const namesIn = (wanted: number) =>
    ceremony.contributors.flatMap(({ phase, name, code }) => (phase === wanted ? `"${name}" (${code})` : [])).join(', ');
  const first = usesPublicFile(ceremony) ? say`the public file` : say`made by ${namesIn(1)} (the public file was not used)`;
  if ('circuit' in keys)
    return say`Use a key for quality tests from a ceremony. This key has its own codes, and each phase needs a contributor whose code you have confirmed. Phase 1: ${first}. Phase 2: ${namesIn(2)}.`;
  return say`Use the proving keys of a ceremony. Each phase needs a contributor that you trust. The contributors chose their own names, so ask them to confirm the codes shown here. Phase 1: ${first}. Phase 2: ${namesIn(2)}.`;
}

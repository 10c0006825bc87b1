/**
 * A ceremony makes new proving keys, which take effect when the authorities (one service for each company) sign a new network file.
 * If the operator has approved the ceremony, this policy lets its authority sign without asking again, but only a file that adds one market
 * contract with the new keys, replaces the key for quality tests if there is one, and changes nothing else.
 * The policy also checks the proving keys before every other signature of a network file.
 */
import { say } from '../../../base/sentence.ts';
import type { ListedKeys } from '../../../platform/ceremony/checks.ts';
import { withQualityKeys } from '../../../platform/ceremony/market.ts';
import { argumentsOf, isSameEffect, nameEffect } from '../../../platform/chain/contracts/call-effects.ts';
import type { AuthoritiesCall } from '../../../platform/rules/authorities/calls.ts';
import { networkFileHash, type QualityKeys, readNetworkFile, type TradeMarket } from '../../../platform/rules/network/network-file.ts';
import { fulfilsPlan } from '../../rules/nodes/ceremony.ts';
import { readStepSupport } from '../../rules/nodes/plan.ts';
import { sharedContentOf } from '../../rules/nodes/plan-effects.ts';
import { ATTEMPT_SECONDS } from '../changes/pieces.ts';
import type { AuthorityContext } from '../context.ts';
import { changesOnly } from '../file-change.ts';
import { hasGenuineMarket, type KeysCheck } from '../network-file-policy.ts';
import { readStep } from '../plans/state.ts';
import { addedCeremonyKey, hasGenuineQualityKeys } from '../quality-key-rule.ts';
import { type CallPolicy, callRefused } from '../signatures.ts';
import type { CeremonyParts } from './driver.ts';
import { runningCeremony } from './plans.ts';

const notNextStepRefusal = { kind: 'refuse', reason: say`it is not the next step of the approved change` } as const;

/**
 * Creates the policy. It must be registered before `planPolicy`, which handles the other kinds of approved changes.
 * A call's `support` is the text that comes with it, and holds the id of the approved change and the proposed network file.
 */
export function ceremonyPolicy(context: AuthorityContext, { store, reports }: CeremonyParts, checkKeys: KeysCheck): CallPolicy {
  const { followed, provider, clock } = context;
  return {
    async rule(call, support, { blockSeconds }) {
      const proposedStep = readStepSupport(support);
      const stored = runningCeremony(context, store);
      if (stored === undefined || stored.id !== proposedStep?.id) return null;
      const { plan, start } = stored.effects;
      const { step, file } = await readStep(context, stored.effects);
      // Accept only a call that expires soon, so that our signature cannot be used long after the ceremony was given up.
      if (step.kind !== 'ceremony' || call.until > Math.max(blockSeconds, clock.nowMs() / 1000) + 2 * ATTEMPT_SECONDS)
        return notNextStepRefusal;
      if (!isSameEffect(call, nameEffect(start.authorities.contract, networkFileHash(file), networkFileHash(proposedStep.file))))
        return notNextStepRefusal;
      const next = readNetworkFile(proposedStep.file).network;
      const market = next.markets.at(-1);
      // A key for quality tests must be replaced too, because the host may know the secret of the present one.
      const quality = start.quality && addedCeremonyKey(start, next);
      if (start.quality !== undefined && quality === undefined) return notNextStepRefusal;
      if (market === undefined || !addsOnlyKeys(file, proposedStep.file, market, quality)) return notNextStepRefusal;
      const nodes = reports.nodes(stored.id);
      if (nodes.some(({ report }) => report === undefined)) return { kind: 'wait' };
      const isPlanned = ({ ceremony }: ListedKeys) => ceremony !== undefined && fulfilsPlan(ceremony, plan.ceremony?.powers ?? null, nodes);
      if (!isPlanned(market) || (quality !== undefined && !isPlanned(quality)))
        return { kind: 'refuse', reason: say`its proving keys lack the contribution of a node, or start from another file` };
      const keys = await checkKeys(followed.network, next);
      if (keys.kind !== 'ask') return keys;
      const isGenuine =
        (await hasGenuineMarket(provider, next)) && (quality === undefined || (await hasGenuineQualityKeys(provider, next)));
      return isGenuine ? { kind: 'sign' } : notNextStepRefusal;
    },
    beforeSigning: (call, support) => requireCheckedKeys(context, checkKeys, call, support),
  };
}

function addsOnlyKeys(file: string, text: string, proposed: TradeMarket, addedQuality: QualityKeys | undefined): boolean {
  const { address, verifier, circuits, ceremony } = proposed;
  const { contracts, quality } = withQualityKeys(sharedContentOf(file), addedQuality);
  const market = { ...(readNetworkFile(file).network.markets.at(-1) as TradeMarket), address, verifier, circuits, ceremony };
  return changesOnly(file, text, { contracts: { ...contracts, markets: [...contracts.markets, market] }, quality });
}

/**
 * Throws if the call approves a network file with proving keys that this authority has not verified.
 * This check runs before every signature, including those that skip the policy's `rule`.
 */
export async function requireCheckedKeys(
  { followed: { network: known } }: { readonly followed: Pick<AuthorityContext['followed'], 'network'> },
  checkKeys: KeysCheck,
  call: AuthoritiesCall,
  support = '',
): Promise<void> {
  const [, hash] = argumentsOf(call, 'authorities', known.authorities?.contract, 'name') ?? [];
  if (hash === undefined) return;
  const text = readStepSupport(support)?.file ?? support;
  if (text === '' || networkFileHash(text) !== hash)
    throw callRefused(say`the proposed network file is missing or is not based on the current network file`);
  const ruling = await checkKeys(known, readNetworkFile(text).network);
  if (ruling.kind === 'refuse') throw callRefused(ruling.reason);
  if (ruling.kind === 'wait') throw callRefused(say`its proving keys are still being checked`);
}

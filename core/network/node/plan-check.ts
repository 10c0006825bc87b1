/**
 * Checks a plan, a proposed change to the network's companies or their nodes, in the operator's program.
 * The authority service checks the plan too, but only after steps that are hard or impossible to undo: moving the node to a new address, or
 * the hand-over, in which the network's creator gives up sole control.
 */

import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { createAuthoritiesReader } from '../../platform/chain/readers/ethers-authorities.ts';
import { askValidators } from '../../platform/chain/validators/epoch-reader.ts';
import { withProvider } from '../../platform/network-file/home-provider.ts';
import { companyNetwork } from '../../platform/network-file/renewal.ts';
import { companyUnknown, requireReachableNetwork, resolveChange } from '../authority/plans/proposing.ts';
import { isFounded, ownNodeCard } from '../company/node-folder.ts';
import { type NodeCard, nodeAddress } from '../rules/nodes/card.ts';
import type { PlanRequest } from '../rules/nodes/plan.ts';
import { effectsOf, isOfLoneCompany, type PlanEffects, sharedContentOf } from '../rules/nodes/plan-effects.ts';

/**
 * Throws if the plan is invalid, or needs a hand-over that `handsOver` does not confirm. Changes nothing.
 * @throws AppError `HAND_OVER_NEEDS_CONFIRMATION`, `PLAN_*`, `CHANGE_*`, `CHAIN_*`
 */
export async function checkPlanRequest(home: string, request: PlanRequest, handsOver = false): Promise<void> {
  const own = await ownNodeCard(home);
  const { start, isHandedOver } = await readState(home);
  const { cards, leaving, unknown } = resolveChange(request, own, start.file);
  if (unknown !== undefined) throw companyUnknown(unknown);
  const plan = { version: 1 as const, start, proposer: own.authority.account, cards, leaving, renewsShares: false, until: 0 };
  const effects = effectsOf(plan);
  requireReachableNetwork(effects);
  const alone = { ...plan, cards: [own], leaving: [] };
  if (isFounded(home) && effects.authorities.length > 1 && isOfLoneCompany(alone, effects.start)) requireListed(effectsOf(alone), own);
  if (isHandedOver || handsOver) return;
  throw new AppError('HAND_OVER_NEEDS_CONFIRMATION', {
    what: "This proposal hands your control of the treasury (the network's coins), the validators and the network file to the authority services, which decide by majority. That is permanent, even if the other companies refuse to join.",
    consequence: 'Nothing was changed.',
    remedy:
      'Confirm the hand-over, in the app or with `--hand-over`. Until the other companies have joined, yours is the only authority service, so you still decide alone.',
  });
}

/**
 * Throws unless the network knows our node's current address.
 * A joining company can find the network's original validators only once the chain lists them at the node's port.
 */
function requireListed({ start, validatorLists }: PlanEffects, own: NodeCard): void {
  if (start.nodes !== undefined && validatorLists.length === 0) return;
  throw new AppError('PLAN_INVALID', {
    what: 'The network does not know the present address of your own node yet.',
    consequence: 'Nothing was changed.',
    remedy: say`Run \`vouchsafe node add\` with only your own address, ${nodeAddress(own)}. Add the other company when that has ended.`,
  });
}

async function readState(home: string) {
  const { network, text: file } = await companyNetwork(home);
  const { contract } = sharedContentOf(file).authorities;
  return withProvider(home, network, async (provider) => {
    const { changes, networkFile } = await createAuthoritiesReader(provider, contract, network.chain.confirmations).state();
    const { number: epoch, validators } = await askValidators(provider, network);
    return { start: { file, changes, epoch, validators }, isHandedOver: networkFile !== null };
  });
}

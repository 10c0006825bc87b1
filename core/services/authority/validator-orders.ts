/** Checks and sends the orders that change the validators. The present list always comes from the authority's verified chain. */
import { argumentsOf } from '../../adapters/chain/call-effects.ts';
import { askValidators } from '../../adapters/chain/epoch-reader.ts';
import { sendOrder } from '../../adapters/chain/membership-orders.ts';
import { requireCaughtUp, requireQuorumAfter } from '../../adapters/validator/learner-check.ts';
import { fromHex, toHex } from '../../base/bytes.ts';
import { decodeMembershipOrder, encodeMembershipOrder, type MembershipOrder } from '../../ledger/system-transactions.ts';
import type { AuthoritiesCall } from '../../sharing/authorities/calls.ts';
import type { AuthorityContext } from './context.ts';

type OrderContext = Pick<AuthorityContext, 'provider' | 'random'> & { readonly followed: Pick<AuthorityContext['followed'], 'network'> };

/** Returns the order that a call approves, or null for any other call. */
export function orderIn({ followed }: OrderContext, call: AuthoritiesCall): MembershipOrder | null {
  const [data] = argumentsOf(call, 'authorities', followed.network.authorities?.contract, 'order') ?? [];
  return data === undefined ? null : decodeMembershipOrder(fromHex(data));
}

/** Checks that the chain keeps its quorum after a plan's order. @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `VALIDATORS_OUTDATED` */
export async function requireStepReady({ followed, provider }: OrderContext, order: MembershipOrder): Promise<void> {
  const { validators } = await askValidators(provider, followed.network);
  if (order.changesGroups) await requireCaughtUp(provider, validators, order);
  else await requireQuorumAfter(provider, validators, order);
}

/** Sends an approved order, unless its epoch has ended. Safe to repeat. @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `CHAIN_*` */
export async function deliverOrder({ followed, provider, random }: OrderContext, order: MembershipOrder): Promise<void> {
  const isPending = async () => (await askValidators(provider, followed.network)).number === order.epoch;
  try {
    // Any account may send an approved order. A fresh one cannot take a nonce from the authority's outbox.
    if (await isPending()) await sendOrder(provider, toHex(random.bytes(32)), encodeMembershipOrder(order));
  } catch (error) {
    // Another authority may have sent the order first.
    if (await isPending()) throw error;
  }
}

/**
 * An order is an instruction to the chain that changes its list of validators. It needs the signatures of the authorities, the services of
 * the companies that run the network. Before an authority signs an order, it uses this module to check that the validators are ready for
 * the change. The module also sends approved orders. The current list always comes from the chain that the authority has verified itself.
 */

import { fromHex, toHex } from '../../base/bytes.ts';
import { decodeMembershipOrder, encodeMembershipOrder, type MembershipOrder } from '../../ledger/system-transactions.ts';
import type { ListedValidator, ValidatorList } from '../../ledger/validators.ts';
import { argumentsOf } from '../../platform/chain/contracts/call-effects.ts';
import { askValidators } from '../../platform/chain/validators/epoch-reader.ts';
import { sendOrder } from '../../platform/chain/validators/membership-orders.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { AuthoritiesCall } from '../../platform/rules/authorities/calls.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { authorityNodeCard } from '../company/node-cards.ts';
import { LOOPBACK } from '../company/node-endpoint.ts';
import { requireCaughtUp, requireQuorumAfter } from '../validator/ports/learner-check.ts';
import type { AuthorityContext } from './context.ts';

type OrderContext = Pick<AuthorityContext, 'provider' | 'random'> & {
  readonly followed: Pick<AuthorityContext['followed'], 'network'>;
  readonly home?: string;
};

/** Returns the order that a call approves, or null for any other call. */
export function orderIn({ followed }: OrderContext, call: AuthoritiesCall): MembershipOrder | null {
  const [data] = argumentsOf(call, 'authorities', followed.network.authorities?.contract, 'order') ?? [];
  return data === undefined ? null : decodeMembershipOrder(fromHex(data));
}

/**
 * Checks that the chain keeps its quorum after an order that is one step of a larger approved change.
 * @throws AppError `MEMBERSHIP_CHANGE_REFUSED`
 */
export async function requireStepReady(context: OrderContext, order: MembershipOrder): Promise<void> {
  const { present, next } = await listsToDial(context, order);
  if (order.changesGroups) await requireCaughtUp(context.provider, present, next);
  else await requireQuorumAfter(context.provider, present, next);
}

/** If the order adds a validator, checks that this validator has the newest block. @throws AppError as {@link requireStepReady} */
export async function requireNewValidatorReady(context: OrderContext, order: MembershipOrder): Promise<void> {
  const { present, next } = await listsToDial(context, order);
  await requireCaughtUp(context.provider, present, next);
}

async function listsToDial({ followed, provider, home }: OrderContext, order: MembershipOrder) {
  const withLoopback = await loopbackMapper(home, followed.network);
  const { validators } = await askValidators(provider, followed.network);
  return { present: withLoopback(validators), next: { ...order, validators: withLoopback(order.validators) } };
}

/**
 * Returns a function that replaces the addresses of our own validators with the loopback address.
 * A company's server (node) that was created by `node up --found` needs this, because it may be unable to reach its own public host name.
 * If it is the network's only node, all validators are its own. `pkgHome` is the authority's data folder.
 */
async function loopbackMapper(pkgHome: string | undefined, { nodes }: Network): Promise<(list: ValidatorList) => ValidatorList> {
  const own = pkgHome === undefined ? undefined : (await authorityNodeCard(pkgHome))?.validators[0];
  if (pkgHome === undefined || own === undefined) return (list) => list;
  if ((await readServiceDescription(pkgHome)).listen.front?.localPort === undefined) return (list) => list;
  // Keep the address ::1, because such a node does not listen on IPv4 once the network has other companies.
  const isOwn = ({ host, port }: ListedValidator) => nodes?.length === 1 || (host === own.host && port === own.port && host !== '::1');
  return (list) => list.map((group) => group.map((each) => (isOwn(each) ? { ...each, host: LOOPBACK, port: own.port } : each)));
}

/**
 * Sends an approved order, unless the list of validators (the epoch) has already moved on. Safe to repeat.
 * @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `CHAIN_*`
 */
export async function deliverOrder({ followed, provider, random }: OrderContext, order: MembershipOrder): Promise<void> {
  const isPending = async () => (await askValidators(provider, followed.network)).number === order.epoch;
  try {
    // Any account may send an approved order.
    // Use a new random account, so that the nonce cannot conflict with the authority's other transactions.
    if (await isPending()) await sendOrder(provider, toHex(random.bytes(32)), encodeMembershipOrder(order));
  } catch (error) {
    // Another authority may have sent the order first.
    if (await isPending()) throw error;
  }
}

/** Checks and sends the orders that change the validators. The present list always comes from the authority's verified chain. */
import { argumentsOf } from '../../adapters/chain/call-effects.ts';
import { askValidators } from '../../adapters/chain/epoch-reader.ts';
import { sendOrder } from '../../adapters/chain/membership-orders.ts';
import { requireCaughtUp, requireQuorumAfter } from '../../adapters/validator/learner-check.ts';
import { fromHex, toHex } from '../../base/bytes.ts';
import { decodeMembershipOrder, encodeMembershipOrder, type MembershipOrder } from '../../ledger/system-transactions.ts';
import type { ListedValidator, ValidatorList } from '../../ledger/validators.ts';
import type { AuthoritiesCall } from '../../sharing/authorities/calls.ts';
import type { Network } from '../../sharing/network-file.ts';
import { authorityNodeCard } from '../company/node-cards.ts';
import { LOOPBACK } from '../company/node-place.ts';
import { readServiceDescription } from '../hosting/service-description.ts';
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

/** Checks that the chain keeps its quorum after a plan's order. @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `VALIDATORS_OUTDATED` */
export async function requireStepReady(context: OrderContext, order: MembershipOrder): Promise<void> {
  const { present, next } = await listsToDial(context, order);
  if (order.changesGroups) await requireCaughtUp(context.provider, present, next);
  else await requireQuorumAfter(context.provider, present, next);
}

/** Checks that the validator which any order adds has the newest block. @throws AppError as {@link requireStepReady} */
export async function requireNewValidatorReady(context: OrderContext, order: MembershipOrder): Promise<void> {
  const { present, next } = await listsToDial(context, order);
  await requireCaughtUp(context.provider, present, next);
}

async function listsToDial({ followed, provider, home }: OrderContext, order: MembershipOrder) {
  const dialled = await dialledFrom(home, followed.network);
  const { validators } = await askValidators(provider, followed.network);
  return { present: dialled(validators), next: { ...order, validators: dialled(order.validators) } };
}

/** A founded node calls its own validators over loopback, because it may be unable to reach its public name. Alone, it has them all. */
async function dialledFrom(pkgHome: string | undefined, { nodes }: Network): Promise<(list: ValidatorList) => ValidatorList> {
  const own = pkgHome === undefined ? undefined : (await authorityNodeCard(pkgHome))?.validators[0];
  if (pkgHome === undefined || own === undefined) return (list) => list;
  if ((await readServiceDescription(pkgHome)).listen.front?.localPort === undefined) return (list) => list;
  // A node at ::1 does not listen in IPv4, once it has other companies.
  const isOwn = ({ host, port }: ListedValidator) => nodes?.length === 1 || (host === own.host && port === own.port && host !== '::1');
  return (list) => list.map((group) => group.map((each) => (isOwn(each) ? { ...each, host: LOOPBACK, port: own.port } : each)));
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

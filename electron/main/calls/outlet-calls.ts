/** Keeps both homes of a profile informed, so each can warn of readings that the other has sealed, or sent without a seal. */
import type { ChannelName } from '../../ipc-contract.ts';
import type { Copies } from '../profiles/copies.ts';

type Request = Record<string, unknown>;

const plans: readonly ChannelName[] = ['share.plan', 'supply.plan'];
const senders: readonly ChannelName[] = ['share.add', 'feed.add', 'supply.add', 'supply.answer'];

/** Whether a call plans a share, can seal readings, or can send sealed ones without a seal. */
export function concernsOutlets(name: ChannelName, request: Request): boolean {
  return [...plans, ...senders].includes(name) || request.addColumns !== undefined || request.acceptUnsealed === true;
}

export async function withOutlets<Result>(
  copies: Copies,
  profile: string,
  name: ChannelName,
  handle: () => Promise<Result>,
): Promise<Result> {
  const isForPlan = plans.includes(name);
  await copies.exchangeOutlets(profile, { isForPlan });
  if (isForPlan) return handle();
  // A call that fails may have sent something.
  return handle().finally(() => copies.exchangeOutlets(profile));
}

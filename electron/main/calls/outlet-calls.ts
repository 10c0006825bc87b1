/**
 * Lets the app warn a user who is about to send the same readings both sealed (only the partner can read them) and unsealed.
 * A profile can send readings from two homes: its main home, and that of its background process, the delegate.
 * An outlet is one way in which a home sends readings, such as a share or a feed.
 * This module makes the two homes exchange their lists of outlets around each call that depends on them.
 */
import type { ChannelName } from '../../ipc-contract.ts';
import type { Copies } from '../profiles/copies.ts';

type Request = Record<string, unknown>;

const planningChannels: readonly ChannelName[] = ['share.plan', 'supply.plan', 'supply.planCorrection'];
const sendingChannels: readonly ChannelName[] = ['share.add', 'feed.add', 'supply.add', 'supply.answer', 'supply.correct'];

/** Whether a call plans a share, can seal readings, or can send sealed ones without a seal. */
export function concernsOutlets(name: ChannelName, request: Request): boolean {
  return [...planningChannels, ...sendingChannels].includes(name) || request.addColumns !== undefined || request.acceptUnsealed === true;
}

/**
 * Runs `handle` after the profile's two homes have exchanged their outlets.
 * Unless the call only plans a share, they exchange them again afterwards.
 */
export async function withOutlets<Result>(
  copies: Copies,
  profile: string,
  name: ChannelName,
  handle: () => Promise<Result>,
): Promise<Result> {
  const isForPlan = planningChannels.includes(name);
  await copies.exchangeOutlets(profile, { isForPlan });
  if (isForPlan) return handle();
  // Exchange the lists again even after a failure, because the failed call may already have sent readings.
  return handle().finally(() => copies.exchangeOutlets(profile));
}

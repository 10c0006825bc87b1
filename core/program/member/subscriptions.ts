/** Opens a member's subscriptions, and gives each one its channel and its alarms. */
import { DeliveryAlarms } from '../../features/alarms/deliveries.ts';
import { limitsByPosition } from '../../features/alarms/rules/limits.ts';
import { type AlarmStore, openAlarmStore } from '../../features/alarms/store.ts';
import { ChannelKeys } from '../../features/channels/buying/keys.ts';
import { Receiver } from '../../features/channels/buying/receiver.ts';
import { loadSubscriptions, type Subscriptions } from '../../features/subscriptions/subscriptions.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';

/** Pass `sharedStore` if other features use the alarms too, because a store keeps them in memory. */
export async function openSubscriptions(member: MemberContext, sharedStore?: AlarmStore): Promise<Subscriptions> {
  const store = sharedStore ?? (await openAlarmStore(member));
  return loadSubscriptions(member, (subscription) => {
    const keys = new ChannelKeys(member, subscription);
    const alarms = new DeliveryAlarms(member, subscription, store);
    const receiver = new Receiver(member, subscription, keys, () => limitsByPosition(alarms.limits));
    return { keys, receiver, alarms };
  });
}

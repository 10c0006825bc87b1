/**
 * Keeps a customer's answer to the question whether its maker gets status messages.
 * A yes counts only in the epoch in which it was given. A restore ends the epoch, because the customer may have said no after the backup.
 */
import { say } from '../../../../base/sentence.ts';
import type { OpenHome } from '../../../../platform/member/home/open-home.ts';
import type { MemberContext } from '../../../../platform/member/work/member-context.ts';
import { hasChannel } from '../../../listings/listing-records.ts';
import { requireListing } from '../../../listings/selling/own-listings.ts';
import { ensureEpoch, loadEpoch } from '../../../listings/selling/partners.ts';
import type { Supply } from '../../supplies/supply.ts';

/** Returns the customer's answer, or null if there is none. */
export async function sendsStatus(openHome: OpenHome, { record: { status } }: Supply): Promise<boolean | null> {
  if (!status?.isOn) return status?.isOn ?? null;
  return status.epoch === (await loadEpoch(openHome)) ? true : null;
}

/** Stores an answer. Null records that the customer was asked. The caller must hold the mutex of the supply's task. */
export async function saveAnswer(openHome: OpenHome, supply: Supply, isOn: boolean | null): Promise<void> {
  await supply.save({ status: { isOn, epoch: await ensureEpoch(openHome) } });
}

/** Whether an answer is missing, and the maker is able to receive status messages. */
export async function asksForStatus(openHome: OpenHome, supply: Supply): Promise<boolean> {
  if ((await sendsStatus(openHome, supply)) !== null) return false;
  for (const machine of supply.record.machines) {
    const stored = await requireListing(openHome, machine.listingId);
    if (hasChannel(stored, machine.shareId) && (await supply.stateOfMachine(machine)) !== 'ended') return true;
  }
  return false;
}

/** Notifies the customer of the open question, once. */
export async function askOnce({ openHome, host }: MemberContext, supply: Supply): Promise<void> {
  await supply.task?.mutex(async () => {
    if (supply.record.status?.isOn === null || (await sendsStatus(openHome, supply)) !== null) return;
    await saveAnswer(openHome, supply, null);
    const fleet = supply.template.name;
    host.notify('notice', {
      about: { kind: 'fleet', id: fleet, side: 'owner' },
      title: say`Send status messages to the fleet "${fleet}"?`,
      body: say`They tell the maker within minutes if a machine has a problem. Decide on the fleet's page, or with "vouchsafe fleet supplied status".`,
    });
  });
}

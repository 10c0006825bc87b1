/** Implements `vouchsafe purchase ...`. */

import { exportFormatOf } from '../adapters/export/export-table.ts';
import { english } from '../base/sentence.ts';
import { exportReceived } from '../services/member/trade/buying.ts';
import { offerIdArgument } from './arguments.ts';
import { addResult, print } from './output.ts';
import { notNeeded } from './trade-words.ts';
import { checkClause, judgedMarket } from './trust-words.ts';
import { type HomeOptions, withParticipant } from './unlock.ts';
import * as version1 from './version-1/commands.ts';

const version2 = () => import('./buying-actions.ts');

/** Runs the next steps of a purchase. Buys only if `decided.accept` is set, and confirms only if `decided.confirm` is set. */
export async function goOn(
  offerId: string,
  decided: { readonly accept: boolean; readonly confirm: boolean },
  options: HomeOptions & { readonly terms?: string },
): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.continuePurchase(call, offerId, decided, options.home)) return;
    await (await version2()).goOn(participant, offerId, { buy: decided.accept, confirm: decided.confirm }, options);
  });
}

/** Copies the owner's original file, which the buyer has received, to the path `file`. */
export async function save(offerId: string, file: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.savePurchase(call, offerId, file)) return;
    await (await version2()).save(participant, offerId, file);
  });
}

/** Writes the received data as a table. */
export async function exportTo(
  offerId: string,
  file: string,
  options: HomeOptions & { readonly decimalComma?: boolean; readonly asRequested?: boolean },
): Promise<void> {
  const format = exportFormatOf(file, options.decimalComma === true);
  await withParticipant(options, async (participant) => {
    const { bytes, description, notes } = await exportReceived(participant, String(offerIdArgument(offerId)), {
      path: file,
      format,
      replaces: false,
      asRequested: options.asRequested === true,
    });
    addResult({ file, bytes, description, notes: notes.map(english) });
    print(`${bytes} bytes, saved as ${file}`);
    for (const note of notes) print(`  ${english(note)}`);
    if (description !== null) print(`Its columns are described in ${description}`);
    await (await version2()).saveNote(participant, offerId, { path: file, notes });
  });
}

/** Lists the purchases that are stored in this home. */
export async function list(options: HomeOptions): Promise<void> {
  await withParticipant(options, (participant, call) =>
    version1.listPurchases(call, options.home, async () => (await version2()).listBought(participant, options.home)),
  );
}

/** Runs `purchase acknowledge`, `not-delivered` or `refund`. */
export async function step(name: 'acknowledge' | 'notDelivered' | 'refund', offerId: string, options: HomeOptions): Promise<void> {
  await withParticipant(options, async (participant, call) => {
    if (await version1.takeStep(call, name, offerId)) return;
    if (name === 'refund') return (await import('./ending-actions.ts')).refund(participant, offerId);
    const market = await judgedMarket(participant, offerId);
    notNeeded(`Not needed: if you do not confirm, ${checkClause(participant.network, market)}.`);
  });
}

/** Implements `vouchsafe purchase ...`. */

import { exportFormatOf } from '../adapters/export/export-table.ts';
import { AppError } from '../base/app-error.ts';
import { english } from '../base/sentence.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { exportReceived } from '../services/member/trade/buying.ts';
import { advancePurchase, purchases, saveReceivedFile } from '../version-1/buying.ts';
import type { PurchaseWork } from '../version-1/purchase-workflow.ts';
import { trade } from '../version-1/trade-steps.ts';
import { askingOthers } from './answers.ts';
import { offerIdArgument } from './arguments.ts';
import { errorView, purchaseView } from './json-views.ts';
import { addEntries, addResult, print, tell } from './output.ts';
import { byVersion, notNeeded, reportFaultyProxy, unanswered } from './trade-words.ts';
import { checkClause, judgedMarket } from './trust-words.ts';
import { command, turnOf } from './turns.ts';
import { type HomeOptions, withParticipant } from './unlock.ts';

const version2 = () => import('./buying-actions.ts');

/** Runs the next steps of a purchase. Buys only if `decided.accept` is set, and confirms only if `decided.confirm` is set. */
export async function goOn(
  offerId: string,
  decided: { readonly accept: boolean; readonly confirm: boolean },
  options: HomeOptions & { readonly terms?: string },
): Promise<void> {
  const first = async (participant: Participant) => {
    const work = await advancePurchase(participant, offerIdArgument(offerId), decided, { onState: tell });
    if ('faultyProxies' in work) for (const index of work.faultyProxies) reportFaultyProxy(index);
    addResult(purchaseView(work));
    print(await nextStep(participant, work, options.home));
  };
  const choice = { buy: decided.accept, confirm: decided.confirm };
  await byVersion(options, first, async (participant) => (await version2()).goOn(participant, offerId, choice, options), {
    kind: 'offer',
    id: offerId,
  });
}

/** Copies the owner's original file, which the buyer has received, to the path `file`. */
export async function save(offerId: string, file: string, options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const { sha256, bytes, name } = await saveReceivedFile(participant, String(offerIdArgument(offerId)), file);
    addResult({ file, name, bytes, sha256: sha256.slice(2) });
    print(`${name}: ${bytes} bytes, SHA-256 ${sha256.slice(2)}, saved as ${file}`);
  };
  await byVersion(options, first, async (participant) => (await version2()).save(participant, offerId, file), {
    kind: 'offer',
    id: offerId,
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
  const first = async (participant: Participant) => {
    const all = await purchases(participant);
    addEntries([]);
    if (all.length === 0) print(`No purchase yet. See the offers with: ${command('requirement offers REQUIREMENT', options.home)}`);
    await askingOthers(async (ask) => {
      for (const work of all) {
        print(`${work.offerId}  ${work.state}  dataset ${work.datasetId}`);
        const next = await ask(() => nextStep(participant, work, options.home));
        addEntries([{ ...purchaseView(work), ...(next instanceof AppError ? { error: errorView(next) } : {}) }]);
        print(`  ${next instanceof AppError ? unanswered(next) : next}`);
      }
    });
  };
  await byVersion(options, first, async (participant) => (await version2()).listBought(participant, options.home), 'all');
}

/** Runs `purchase acknowledge`, `not-delivered` or `refund`. */
export async function step(name: 'acknowledge' | 'notDelivered' | 'refund', offerId: string, options: HomeOptions): Promise<void> {
  const first = async (participant: Participant) => {
    const { blockNumber } = await trade(participant, name, String(offerIdArgument(offerId)));
    addResult({ block: blockNumber });
    print(`${name}: final in block ${blockNumber}`);
  };
  await byVersion(
    options,
    first,
    async (participant) => {
      if (name === 'refund') return (await import('./ending-actions.ts')).refund(participant, offerId);
      const market = await judgedMarket(participant, offerId);
      return notNeeded(`Not needed: if you do not confirm, ${checkClause(participant.network, market)}.`);
    },
    { kind: 'offer', id: offerId },
  );
}

/** Describes the buyer's next step, or says whose turn it is. Queries the chain only if the stored state does not determine the answer. */
async function nextStep({ market }: Participant, work: PurchaseWork, home: string): Promise<string> {
  const { offerId } = work;
  if (work.state === 'received')
    return `Received and checked against the chain. Your turn: ${command(`purchase confirm ${offerId}`, home)}`;
  if (work.state === 'ended')
    return `The trade is over: ${work.outcome}. Copy the file with: ${command(`purchase save ${offerId} FILE`, home)}`;
  const turn = turnOf(await market.marketOffer(BigInt(offerId)), offerId, 'consumer', home);
  return work.state === 'keyed' ? `Ciphertext, header and key are here and checked; nothing is paid. ${turn}` : turn;
}

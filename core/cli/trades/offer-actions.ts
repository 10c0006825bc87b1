/**
 * Implements `vouchsafe offer check|make|continue|list`, with which an owner answers a buyer's request. The request has one *slot* for each
 * wanted column, with conditions called *claims*. A local *trial* first tests the dataset against them, and `make` then proves them and
 * publishes the offer.
 */

import { formatCoins } from '../../base/coins.ts';
import { english, type Sentence } from '../../base/sentence.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { Progress } from '../../platform/member/work/progress.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { misreadUnit } from '../../proofs/conditions/asked-unit.ts';
import type { Claim, RequirementSlot } from '../../proofs/conditions/requirement.ts';
import { isMet, type TriedSlot } from '../../proofs/conditions/trial.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { currentId } from '../datasets/dataset-actions.ts';
import { settleZone, type ZoneOptions } from '../datasets/dataset-zone.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, id32, offerIdArgument, wholeNumber } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage, setExitCode } from '../output/output.ts';
import { showRecords } from '../output/partial-results.ts';
import { partiesOf, partyNames } from '../output/party-names.ts';
import { printProgress } from '../output/progress.ts';
import { hintAtPart, printContents, printProving } from './offer-contents.ts';
import { previewLine, showPlanned } from './preview-actions.ts';
import { offerFields, partyNameFields, trialFields } from './trade-fields.ts';
import { describeNextStep, describeUnknownStep, printTrial, stateLabel } from './trade-text.ts';
import { printBeforeFirstTrade } from './trust-text.ts';

interface OfferOptions extends HomeOptions, ZoneOptions {
  readonly columns?: string;
  readonly whole?: boolean;
  readonly original?: boolean;
  readonly acceptUnits?: boolean;
  readonly acceptOverlap?: boolean;
  readonly preview?: PreviewLevel;
}

/** Converts the column numbers in `--columns`, which start at 1, to positions that start at 0. */
function chosenColumns(text: string | undefined): number[] | null {
  const positions = text?.split(',').map((number) => wholeNumber(number.trim(), '--columns') - 1);
  if (positions?.includes(-1)) throw argumentInvalid('--columns counts from 1');
  return positions ?? null;
}

/** Reads the arguments, and checks the dataset against the request. A mere check sets no zone, because it cannot be undone. */
async function tryOffer(call: Call, request: string, dataset: string, options: OfferOptions, setsZone = false) {
  const { columns, whole, original, home } = options;
  const named = { requestId: id32(request, 'request'), datasetId: await currentId(call, dataset, home), columns: chosenColumns(columns) };
  const asked = { ...named, part: { whole, original } };
  if (setsZone) await settleZone(call, asked.datasetId, options);
  const dryRun = await call('offer.dryRun', asked);
  return { asked, dryRun, slots: triedSlots(dryRun) };
}

/** Joins the result for each column with the conditions of the request. */
function triedSlots({ words, slots, columns }: ResponseOf<'offer.dryRun'>): TriedSlot[] {
  return slots.map(({ column: position, fits, doubt, claims, tests }, slotIndex) => {
    const slot = words.slots[slotIndex] as RequirementSlot;
    const column = columns[position ?? -1];
    return {
      slot,
      position,
      // The dry run reports no unit for a time column, whose values are in seconds.
      unit: column?.type === 'time' ? 's' : (column?.unit ?? ''),
      fits,
      doubt: fits ? (doubt as Sentence | null) : misreadUnit(slot),
      claims: claims.map((tried, index) => ({ claim: slot.claims[index] as Claim, ...tried })),
      tests,
    };
  });
}

/** Checks locally whether a dataset meets a request, and names what else prevents an offer. Only the data decides the exit status. */
export function check(requestId: string, datasetId: string, options: OfferOptions): Promise<void> {
  return withMember(options, async (call) => {
    const { asked, dryRun, slots } = await tryOffer(call, requestId, datasetId, options);
    const holds = isMet(slots);
    printTrial(slots);
    addResult('offer check', { holds, trial: trialFields(slots), provingSeconds: null, passingPart: null });
    if (!holds) setExitCode(1);
    if (holds) print('The data meets the request.');
    else if (slots.some(({ doubt }) => doubt !== null))
      print('The data cannot be offered yet, because it is unclear whether its units match the request.');
    else print('The data does not meet the request, so no proof can be made.');
    const obstacles = await call('offer.blockingErrors', asked);
    addResult('offer check', { obstacles });
    if (obstacles.length > 0)
      print('An offer would be refused now:', ...obstacles.map(({ what, remedy }) => `  ${english(what)} ${english(remedy)}`));
    if (!holds) return addResult('offer check', { passingPart: hintAtPart(asked.datasetId, dryRun, options.home) });
    const contents = await call('offer.contents', asked);
    addResult('offer check', { provingSeconds: contents.provingSeconds });
    printContents(contents);
    printProving(contents.provingSeconds, dryRun.words);
    if (options.preview !== undefined) await showPlanned(call, asked, options.preview);
    await printBeforeFirstTrade(call);
  });
}

/** Proves that a dataset meets a request, and offers the dataset. */
export function make(requestId: string, datasetId: string, options: OfferOptions): Promise<void> {
  const { home, acceptUnits = false, acceptOverlap = false, preview } = options;
  return withMember({ ...options, willSign: true }, async (call) => {
    const { asked, dryRun, slots } = await tryOffer(call, requestId, datasetId, options, true);
    const holds = isMet(slots, acceptUnits);
    addResult('offer make', { holds, trial: trialFields(slots, acceptUnits) });
    if (!holds) {
      printTrial(slots, acceptUnits);
      print('The data does not meet the request; nothing was offered.');
      setExitCode(1);
      hintAtPart(asked.datasetId, dryRun, home);
      return;
    }

    const contents = await call('offer.contents', asked);
    printContents(contents);
    await printBeforeFirstTrade(call);
    const onProgress = (progress: Progress) => {
      const drafted = progress.note?.drafted as Pick<OfferView, 'offerId' | 'deposit'> | undefined;
      if (drafted === undefined) return printProgress(progress);
      const { offerId } = drafted;
      const deposit = formatCoins(BigInt(drafted.deposit));
      addResult('offer make', { offerId, deposit });
      print(`offer ${offerId}`);
      printTrial(slots, acceptUnits);
      printProving(contents.provingSeconds, dryRun.words);
      printMessage(`If this is interrupted, go on with: ${command(`offer continue ${offerId}`, home)}`);
      print(`Your deposit is ${deposit} coins. You lose it only if the data differs from what you recorded.`);
    };

    const decided = { ...asked, requestHash: dryRun.requestHash, acceptUnits, acceptOverlap };
    const offer = await call('offer.make', { ...decided, ...(preview && { preview }) }, { onProgress });
    if (offer.datasetId !== asked.datasetId) print(`The offer holds the part ${offer.datasetId}.`);
    await printOffer(call, offer, home);
    if (preview !== undefined) print(previewLine(offer.offerId, preview, home));
  });
}

export function resume(offer: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const offerId = String(offerIdArgument(offer));
    await printOffer(call, await call('offer.continue', { offerId }, { onProgress: printProgress }), options.home);
  });
}

async function printOffer(call: Call, offer: OfferView, home: string): Promise<void> {
  addResult('offer make', offerFields(offer));
  addResult('offer make', partyNameFields(offer, await partyNames(call, partiesOf(offer))));
  print(describeNextStep(offer, 'owner', await call('offer.trust', {}), home));
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, (call) => listOffers(call, options.home));
}

async function listOffers(call: Call, home: string): Promise<void> {
  const trust = await call('offer.trust', {});
  await showRecords(
    call,
    'owner',
    () => true,
    async (offers, failure) => {
      const names = await partyNames(call, failure === null ? offers.flatMap(partiesOf) : []);
      if (offers.length === 0) print('No offer yet.');
      const entries = offers.map((offer) => {
        const { offerId, workState, datasetId, datasetName, sale } = offer;
        const dataset = `dataset ${datasetId}${datasetName === null ? '' : `  from "${datasetName}"`}`;
        if (failure !== null) {
          print(`${offerId}  ${workState} (last known state)  ${dataset}`, `  ${describeUnknownStep(failure)}`);
          return { offerId, datasetId, error: failure };
        }
        print(`${offerId}  ${stateLabel(sale?.state ?? 'none')}  ${dataset}`, `  ${describeNextStep(offer, 'owner', trust, home)}`);
        if (sale !== undefined) print(`  Requested by ${names.label(offer.consumer)}`);
        return { ...offerFields(offer), ...partyNameFields(offer, names), datasetId };
      });
      addEntries('offer list', entries);
    },
  );
}

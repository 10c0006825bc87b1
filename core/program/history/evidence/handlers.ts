/**
 * Handles the operations on a trade's *evidence*: a file with which an auditor can verify an ended trade offline.
 * The file holds the trade's records from the chain and, if the user wishes, the traded data.
 * `evidence.plan` tells the user what the file would reveal, and `evidence.save` collects, verifies and writes it (docs/spec/evidence.md).
 */

import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { findMessage } from '../../../features/subscriptions/purchases/stored-messages.ts';
import { VerificationError } from '../../../ledger/chain-verifier.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import type { TradeOffer } from '../../../platform/rules/market/market.ts';
import { replacing } from '../../../platform/system/atomic-file.ts';
import { copyToNewFile } from '../../../platform/tables/copy-to-new-file.ts';
import type { KeyedFolder } from '../../../platform/tables/keyed-folder.ts';
import { holdsTable, readTableDocument, sentOriginal, type TableDocument } from '../../../platform/tables/table-folder.ts';
import { onlySigned } from '../../../trade/operations/purchases.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { packEvidence } from '../../evidence/archive.ts';
import { collectEvidence } from '../../evidence/collect.ts';
import { readRecordedTrade } from '../../evidence/recorded-trade.ts';
import { EVIDENCE_FORMAT, type Evidence } from '../../evidence/rules/document.ts';
import { evidenceFiles } from '../../evidence/rules/files.ts';
import { dataNotInHome, evidenceNotAvailable } from '../../evidence/rules/refusals.ts';
import { isFinalOutcome } from '../../evidence/rules/trade.ts';
import { encodeTable } from '../../evidence/table.ts';
import { refuseFirstTrade } from '../../first-market/views.ts';
import { keyTradeNote } from '../../operations/protection.ts';
import { eventsOfSteps, readTimeline } from '../protection/events.ts';
import { failedTestsInHome, falseColumnsInHome, readTradeTests } from '../protection/tests.ts';
import { requireOfferView } from '../trades/offer-views.ts';

interface StoredTable {
  readonly folder: KeyedFolder;
  readonly document: TableDocument;
  readonly seed: Hex;
}

export function evidenceHandlers(member: MemberContext): Handlers<'evidence.'> {
  return {
    'evidence.plan': async (request) => {
      const { table, isKeyTrade, isSealed } = await loadEndedTrade(member, request);
      const notes = isKeyTrade ? [keyTradeNote] : [];
      return { reveals: [...notes, ...describeContents(null, isSealed)], revealsWithData: table && describeContents(table, isSealed) };
    },
    'evidence.save': (request, caller) => saveEvidence(member, request, caller),
  };
}

async function saveEvidence(member: MemberContext, request: RequestOf<'evidence.save'>, { signal }: Caller) {
  const { trade, index, network } = member.openHome;
  const { offer, view, table, isKeyTrade } = await loadEndedTrade(member, request);
  if (request.withData && isKeyTrade) throw evidenceNotAvailable(keyTradeNote, say`Save the evidence without the data.`);
  if (request.withData && table === null) throw dataNotInHome();
  const included = request.withData ? table : null;

  const timeline = await trade.timeline(offer);
  const everyReading = (await trade.request(offer.requestId))?.everyReading ?? false;
  const events = eventsOfSteps(await readTimeline(member, view));
  const summaries = everyReading && events.verified !== undefined ? events.verified.args.summaries.filter((summary) => summary !== 0n) : [];
  const tests = await readTradeTests(events, network);
  const collected = await collectEvidence(index.provider, { market: offer.market, timeline, summaries, tests }, signal);
  const failed = included && tests && (await failedTestsInHome(member.openHome, view, tests, signal));
  const isVersion3 = view.words?.version === 3;
  const quality = { ...collected.quality, failed: failed ?? [], ...(isVersion3 && { falseColumns: [] }) };
  const evidence: Evidence = {
    format: EVIDENCE_FORMAT.format,
    version: isVersion3 ? 3 : 2,
    ...collected,
    quality,
    table: included && { originalSha256: sentOriginal(included.document)?.sha256 ?? null },
  };
  const recorded = await readRecordedTrade(evidence, network).catch((error: unknown) => {
    if (!(error instanceof VerificationError)) throw error;
    throw evidenceNotAvailable(
      say`The evidence of this trade would fail a check: ${error.reason}.`,
      say`Tell the operator of the network.`,
    );
  });

  const falseColumns = isVersion3 && included && (await falseColumnsInHome(member.openHome, view, recorded, signal));
  const files = evidenceFiles(falseColumns ? { ...evidence, quality: { ...quality, falseColumns } } : evidence, recorded);
  const write = (path: string) =>
    copyToNewFile(packEvidence(files, included && encodeTable(included.folder, included.seed)), path, 0, { signal });
  const { bytes } = await (request.keepsExisting ? write(request.path) : replacing(request.path, write));
  return { path: request.path, bytes };
}

/**
 * Loads a trade that has ended, with its table if that is stored locally.
 * @throws AppError `CHAIN_UNREACHABLE`, `EVIDENCE_NOT_AVAILABLE`
 */
async function loadEndedTrade(member: MemberContext, { offerId }: RequestOf<'evidence.plan'>) {
  const { openHome } = member;
  const message = findMessage(openHome, offerId);
  if (message !== undefined)
    throw evidenceNotAvailable(
      onlySigned,
      say`You can save the evidence of the trade ${message.keyOfferId}. It shows that the owner gave you a key for this machine, but nothing about a single period.`,
    );
  await refuseFirstTrade(openHome, offerId);
  const view = await requireOfferView(member, offerId, {}, { throwsEveryError: true });
  const offer = await openHome.trade.offer(BigInt(offerId));
  if (offer === null || !isFinalOutcome(offer.state))
    throw evidenceNotAvailable(
      offer?.state === 'sold' ? say`This trade has not ended yet.` : say`Nobody has bought this offer, so there is no trade to prove.`,
      say`Save the evidence after the buyer has confirmed the delivery, or after the trade was decided or refunded.`,
    );
  // The table of a key trade holds no readings, so the file never includes it.
  const table = view.isKeyTrade ? null : await findTable(openHome, offer);
  return { offer, view, table, isKeyTrade: view.isKeyTrade, isSealed: view.sealed === true };
}

/**
 * Finds the traded table in the home (the member's data folder), with the secret seed that is needed to recompute its root hash.
 * A buyer received the seed with the table, and an owner has it in the dataset's document.
 */
async function findTable(home: LocalHome, { offerId, datasetId }: TradeOffer): Promise<StoredTable | null> {
  await home.tables;
  const folder = [home.folders.receivedFiles(String(offerId)), home.folders.ownFiles(datasetId)].find(({ path }) => holdsTable(path));
  if (folder === undefined) return null;
  const document = await readTableDocument(folder);
  const seed = document.seed ?? (await home.record(datasetDocument(datasetId)))?.seed;
  return seed === undefined ? null : { folder, document, seed };
}

/**
 * Returns the sentences that tell the user what the evidence file reveals.
 * `isSealed` says that the data was traded with end-to-end encryption.
 */
function describeContents(table: StoredTable | null, isSealed: boolean): Sentence[] {
  const contents = [
    say`The accounts (pseudonyms) of owner and buyer, the price, the times and the outcome. A member of the network can look up the other trades of these accounts.`,
    say`The request and the offer as all members see them: conditions, titles, keywords, units, and the size and period of the data. They also identify a listing, subscription or share that the trade belongs to.`,
    say`The network's first accounts and the host names of its validators, which can name their companies. This does not apply to an external chain.`,
  ];
  if (table === null)
    return [
      ...contents,
      say`The file has no reading and no secret key. It names neither the owner nor the buyer, unless a title or a host name does.`,
    ];
  const { rows, columns } = table.document;
  contents.push(
    say`Every reading of the table, without encryption (rows: ${rows}, columns: ${columns.length}). Check that the terms of use allow you to pass it on.`,
  );
  if (isSealed)
    contents.push(say`The data of a sealed share. The seal does not protect this file. Anyone who gets the file can read the data.`);
  return contents;
}

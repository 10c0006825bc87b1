/**
 * Handles the operations on data that a buyer has already received: listing it, verifying its hashes again, saving or exporting it to a
 * file, and showing where it came from. In the results, `words` is the description of the request for which the data was bought.
 */

import { basename, extname } from 'node:path';
import type { Hex } from '../../base/bytes.ts';
import { clipped } from '../../base/visible-text.ts';
import { commonDays } from '../../dataset/table/extent.ts';
import { receivedName } from '../../features/listings/operations/listings.ts';
import { orderDocument, requestsOf } from '../../features/listings/orders/record.ts';
import { searchedNames } from '../../features/listings/partners/partner-names.ts';
import { isReceivedFor } from '../../features/listings/purchases/sealed-purchase.ts';
import type { Listing } from '../../features/listings/rules/listing.ts';
import { compareWithSignedRoot, findMessage } from '../../features/subscriptions/purchases/stored-messages.ts';
import { archiveOf } from '../../platform/home/archive.ts';
import { pseudonymsOfCompany } from '../../platform/member/membership/names/past-trades.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import { watchFor } from '../../platform/member/work/progress.ts';
import { matches, pageOf } from '../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { sha256OfFile } from '../../platform/proving/artifact-files.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import { replacing } from '../../platform/system/atomic-file.ts';
import { hasReceived } from '../../platform/tables/received-files.ts';
import { isUnconverted } from '../../platform/tables/table-folder.ts';
import { renamedColumns } from '../../proofs/conditions/as-requested.ts';
import { loadOrigin } from '../../trade/buyer/origin.ts';
import { checkReceived, exportReceived, saveBought } from '../../trade/buyer/purchases.ts';
import { termsView } from '../../trade/datasets/terms-of-use.ts';
import { tableColumnView } from '../../trade/operations/datasets.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import type { ReceivedView } from '../../trade/operations/purchases.ts';
import { refuseFirstTrade } from '../first-market/views.ts';
import { listedTrades } from '../history/trades/offer-list.ts';
import { listedView, requireOfferView } from '../history/trades/offer-views.ts';
import { deleteMessage, deleteReceived, requireNotDeleted } from '../received/deletion.ts';
import { changeLabel, labelDocument, purchaseTags } from '../received/labels.ts';
import { columnNotes, originOf } from '../received/origin.ts';
import { type NoteLocalization, type SavedFile, writeOriginNote } from '../received/origin-note.ts';

const OVERLAPS_MAX = 3;

export function receivedHandlers(member: MemberContext): Handlers<'received.' | 'market.origin'> {
  const { openHome } = member;
  return {
    'received.list': (request) => listReceived(member, request),
    'received.label': (request) => changeLabel(openHome, request).finally(() => member.changed('received')),
    'received.delete': async ({ offerId }) => {
      const message = findMessage(openHome, offerId);
      if (message !== undefined) {
        await deleteMessage(openHome, message);
        member.changed('subscriptions');
        return {};
      }
      // Deleting received data must work offline.
      // We pass an empty caller, so the lookup of the offer does not require the chain, even on the command line.
      await deleteReceived(openHome, await requireOfferView(member, offerId, { side: 'consumer' }, {}));
      member.changed('received', 'offers');
      return {};
    },
    'received.tags': () => purchaseTags(openHome),
    'received.overlaps': (request) => listOverlaps(member, request),
    'received.check': async ({ offerId }, caller) => {
      await requireNotDeleted(openHome, offerId);
      const message = findMessage(openHome, offerId);
      if (message !== undefined) return { checks: [await compareWithSignedRoot(openHome, message, caller.signal)], isOnlySigned: true };
      await refuseFirstTrade(openHome, offerId);
      const lines = await checkReceived(openHome, offerId, watchFor(caller, 'check'));
      return { checks: lines.map((line) => ({ ...line, holds: line.local === line.chain })) };
    },
    'received.save': async (request, caller) => {
      const { offerId, path, keepsExisting = false } = request;
      await requireNotDeleted(openHome, offerId);
      const tables = await openHome.tables;
      const hasTable = !isUnconverted(tables.receivedFolder(offerId));
      const table = hasTable && hasReceived(openHome, offerId) ? await tables.received(offerId) : undefined;
      const isTable = table?.original === null;
      // A script may expect the owner's workbook, and CSV under that name could not be opened.
      const format = extname(path).slice(1).toLowerCase();
      if (isTable && (format === 'xlsx' || format === 'parquet')) {
        const target = { path, format, replaces: !keepsExisting, forPeople: false, asRequested: false } as const;
        const { bytes } = await exportReceived(openHome, offerId, target, watchFor(caller, 'copy'));
        const sha256 = await sha256OfFile(path, caller.signal);
        return withNote(member, request, { path, bytes, sha256, name: basename(path), isUnchecked: false, isTable });
      }
      const save = (target: string) =>
        hasTable
          ? saveBought(openHome, offerId, target, watchFor(caller, 'copy'))
          : tables.saveUnconvertedReceived(offerId, target, { signal: caller.signal });
      const saved = await (keepsExisting ? save(path) : replacing(path, save));
      // A converted table was made from the original file, so the two cannot differ.
      return withNote(member, request, { path, ...saved, isUnchecked: table?.original != null && !table.isConverted, isTable });
    },
    'received.export': async (request, caller) => {
      const { offerId, path, format, asRequested = false, keepsExisting = false, forPrograms = false } = request;
      await requireNotDeleted(openHome, offerId);
      const target = { path, format, replaces: !keepsExisting, forPeople: !forPrograms, asRequested };
      const { bytes, description, notes } = await exportReceived(openHome, offerId, target, watchFor(caller, 'copy'));
      return withNote(member, request, { path, bytes, description, notes: [...notes] });
    },
    'market.origin': async ({ offerId }, { signal }) => {
      const origin = hasReceived(openHome, offerId) ? await originOf(openHome, offerId, { signal }) : null;
      if (origin === null) return null;
      const { requirement, request, extent, isAsStated, stated, positions, columns } = origin;
      return {
        owner: origin.owner,
        confirmed: origin.confirmed,
        words: requirement,
        price: String(request.price),
        extent,
        isAsStated,
        ...(origin.hasFalsePreview && { hasFalsePreview: origin.hasFalsePreview }),
        ...(origin.failedTest !== undefined && { failedTest: origin.failedTest }),
        ...(origin.falseColumn !== undefined && { falseColumn: origin.falseColumn }),
        ...(findMessage(openHome, offerId) && { isOnlySigned: true }),
        terms: termsView(stated.terms),
        ...columnNotes(origin),
        renamed: positions === null ? [] : renamedColumns({ requirement, positions }, columns),
      };
    },
  };
}

/** Lists received data, newest first. Works offline. */
async function listReceived(member: MemberContext, request: RequestOf<'received.list'>): Promise<ResponseOf<'received.list'>> {
  const { offerId, search } = request;
  const { entries: trades, rest } = await listedTrades(member, { ...request, side: 'consumer', onlyWithData: true }, {});
  const isAsked = (view: ReceivedView) => view.offerId === (offerId ?? view.offerId);
  const sent = request.withSent ? await sentViews(member) : [];
  const all = [...sent.filter(isAsked), ...trades];
  const orders = await member.openHome.records(orderDocument);
  const listings = new Map<string, Listing>(orders.flatMap((order) => requestsOf(order).map((id) => [id, order.listing] as const)));
  const labels = new Map((await member.openHome.records(labelDocument)).map((label) => [label.offerId, label]));
  const describeEntries = (entries: typeof all): Promise<ReceivedView[]> =>
    Array.fromAsync(entries, async (entry) => {
      const view = 'view' in entry ? await receivedView(member, entry.view, listings.get(entry.view.requestId)) : entry;
      const label = labels.get(view.offerId);
      return label ? { ...view, title: label.title, tags: label.tags } : view;
    });

  if (!search) return { items: await describeEntries(pageOf(all, request).items), total: all.length + rest.count };
  const names = await searchedNames(member);
  const found = (await describeEntries(all)).filter(({ title, tags = [], listingTitle, fileName, owner, words, datasetId, columns }) => {
    const columnTexts = [...columns.map(({ name }) => name), ...(words?.slots ?? []).map(({ asks }) => asks)];
    return matches(search, title, ...tags, listingTitle, fileName, owner, names.get(owner as Hex), words?.title, datasetId, ...columnTexts);
  });
  return pageOf(found, request);
}

async function listOverlaps(
  member: MemberContext,
  { owner, period }: RequestOf<'received.overlaps'>,
): Promise<ResponseOf<'received.overlaps'>> {
  const overlaps: ResponseOf<'received.overlaps'> = [];
  for (const person of await pseudonymsOfCompany(member.openHome, owner as Hex)) {
    const { entries } = await listedTrades(member, { side: 'consumer', onlyWithData: true, person }, {});
    for (const { offerId } of entries.map(({ view }) => view)) {
      const origin = await loadOrigin(member.openHome, offerId);
      const held = origin?.owner === person && origin.stated.extent?.period;
      const common = held && commonDays(held, period);
      if (!common) continue;
      const [received] = (await listReceived(member, { offerId })).items;
      if (received !== undefined) overlaps.push({ offerId, name: receivedName(received), period: common });
      if (overlaps.length === OVERLAPS_MAX) return overlaps;
    }
  }
  return overlaps;
}

type FileMetadata = Pick<ReceivedView, 'fileName' | 'fileBytes' | 'fileSha256' | 'rows' | 'columns'>;
/** Caches each purchase's file name, size and columns by offer id, because they never change and a search needs them for every purchase. */
const metadataCache = new WeakMap<MemberContext, Map<string, FileMetadata>>();

async function receivedView(member: MemberContext, brief: OfferView, listing: Listing | undefined): Promise<ReceivedView> {
  const { offerId, requestId, datasetId, owner, workState, words, isKeyTrade } = await listedView(member, brief);
  // Sealed (end-to-end encrypted) data carries the owner's signature for one listing. Show a listing's title only if the data is signed for
  // that listing. A forged chain could present any purchase as the answer to the order.
  const sealedFor = listing && sealedForOf(listing, null);
  const listingTitle = !sealedFor || (await isReceivedFor(member.openHome, offerId, sealedFor)) ? listing?.title : undefined;
  const known = metadataCache.get(member) ?? new Map<string, FileMetadata>();
  const facts = known.get(offerId) ?? (await readFileMetadata(member, offerId));
  metadataCache.set(member, known.set(offerId, facts));
  return {
    offerId,
    requestId,
    datasetId,
    ...facts,
    owner,
    state: workState ?? '',
    words,
    ...(listingTitle && { listingTitle }),
    ...(isKeyTrade && { isKeyTrade }),
  };
}

/** Lists each period that came through a channel once. A revision adds no entry, because a script would then import that period twice. */
async function sentViews(member: MemberContext): Promise<ReceivedView[]> {
  const { openHome } = member;
  const views: ReceivedView[] = [];
  for (const offerId of archiveOf(openHome.home).messages.firstVersions()) {
    const message = findMessage(openHome, offerId);
    const keyTrade = message && (await loadOrigin(openHome, message.keyOfferId));
    // The data can have been deleted since it was listed.
    if (!message?.datasetId || keyTrade === undefined || !hasReceived(openHome, offerId)) continue;
    const { datasetId, owner } = message;
    const facts = await readFileMetadata(member, offerId);
    views.push({ offerId, requestId: keyTrade.requestId, datasetId, ...facts, owner, state: 'ended', words: null });
  }
  return views;
}

async function readFileMetadata({ openHome }: MemberContext, offerId: string): Promise<FileMetadata> {
  const tables = await openHome.tables;
  const noTable = { original: null, rows: 0, columns: [] };
  const { original, rows, columns } = isUnconverted(tables.receivedFolder(offerId)) ? noTable : await tables.received(offerId);
  return {
    fileName: clipped(original?.name ?? '', 255),
    fileBytes: original?.size ?? 0,
    fileSha256: original?.sha256 ?? `0x${'00'.repeat(32)}`,
    rows,
    columns: columns.map(tableColumnView),
  };
}

/** Writes a note next to the saved file. The note says where the data comes from. */
async function withNote<Saved extends SavedFile>(
  { openHome, host, closing }: MemberContext,
  { offerId, note }: { readonly offerId: string; readonly note?: RequestOf<'received.save'>['note'] },
  saved: Saved,
): Promise<Saved> {
  if (note === undefined) return saved;
  const spoken: NoteLocalization['spoken'] = (message) => host.translate(message, note.language);
  // The file is already saved, so only the end of the program cancels its note.
  await writeOriginNote(openHome, offerId, saved, { spoken, conditions: note.conditions }, { signal: closing });
  return saved;
}

/**
 * Builds what the app and the command line show about one of the owner's datasets: its file and columns, how far its publishing has come,
 * and any error that blocks it. The view combines the dataset's document (`DatasetWork`), its stored table, and its job in the agenda, the
 * queue of background jobs.
 */

import { existsSync } from 'node:fs';
import { ignoreAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { Sentence } from '../../base/sentence.ts';
import { isZoneUnknown, zoneOf } from '../../dataset/table/exported.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import { memoized } from '../../platform/member/home/memo.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { blockingErrorOf, isQueued, type MemberContext } from '../../platform/member/work/member-context.ts';
import { isUnconverted, notConverted, readTableDocument } from '../../platform/tables/table-folder.ts';
import { type DatasetView, encryptionView, furthestState, tableColumnView } from '../operations/datasets.ts';
import { type DatasetWork, datasetDocument, lineageDocument } from '../rules/datasets/dataset-record.ts';
import { type SaleWork, saleDocument } from '../rules/sale-record.ts';
import { isFromSource } from '../rules/same-readings.ts';
import { datasets, isRemovable, requireDataset } from './datasets.ts';
import { describeBeyond, knownParts, lineageOfTable, offerPartsOf } from './lineage.ts';
import { tagsOf } from './tags.ts';
import { readableDatasetFinder } from './unsealed-uploads.ts';
import { histories } from './versions.ts';

/** Loads a dataset and returns its view. @throws AppError `DATASET_UNKNOWN` */
export async function describeDatasetById(member: MemberContext, datasetId: Hex): Promise<DatasetView> {
  return datasetView(member, await requireDataset(member.openHome, datasetId));
}

/** `records` returns the same array until an offer changes, so a list of datasets groups the offers only once. */
const salesByDataset = new WeakMap<readonly SaleWork[], ReadonlyMap<Hex, readonly SaleWork[]>>();

async function countOffers(openHome: LocalHome, datasetIds: readonly Hex[]): Promise<number> {
  const sales = await openHome.records(saleDocument);
  const grouped = salesByDataset.getOrInsertComputed(sales, () => Map.groupBy(sales, ({ datasetId }) => datasetId));
  return datasetIds.reduce((sum, datasetId) => sum + (grouped.get(datasetId)?.length ?? 0), 0);
}

const memoizedReadable = memoized<(work: DatasetWork) => Promise<boolean>>();

export async function datasetView(member: MemberContext, work: DatasetWork): Promise<DatasetView> {
  const { openHome } = member;
  const { datasetId } = work;
  const partIds = await offerPartsOf(openHome, datasetId);
  const offerParts = (await Promise.all(partIds.map((id) => openHome.record(datasetDocument(id))))).filter((part) => part !== undefined);
  const job = member.agenda.view({ kind: 'dataset', id: datasetId });
  const file = await readFileMetadata(member, datasetId);
  const committed = work.state === 'imported' ? null : work;
  const encrypted = committed === null || committed.state === 'committed' ? null : committed;
  // Once a dataset is ready, its job only downloads the keys for making proofs.
  // A failure of that is not shown, because making an offer retries the download.
  const jobError = () => (work.state === 'ready' ? null : blockingErrorOf(member, { kind: 'dataset', id: datasetId }));
  const offers = await countOffers(openHome, [datasetId]);
  const works = await datasets(openHome);
  const isReadable = await memoizedReadable(openHome, [works], () => readableDatasetFinder(openHome.documents, works));
  const uploadedBeyond = file?.hasOriginal ? await beyondInUpload(openHome, work) : [];
  const lineage = await openHome.record(lineageDocument(datasetId));

  return {
    datasetId,
    name: work.name,
    ...noFile,
    ...(work.version === 1 && { isOfVersion1: true }),
    ...file,
    ...(lineage?.isOldImport && { isOldImport: true }),
    ...(lineage && isFromSource(lineage) && { isFromSource: true }),
    ...(uploadedBeyond.length > 0 && { uploadedBeyond }),
    part: await partView(member, datasetId),
    versions: await versionViews(member, datasetId, file?.rows ?? 0),
    tags: await tagsOf(openHome, datasetId),
    period: file === undefined ? null : await periodOf(openHome, datasetId),
    ...encryptionView(work),
    ...((await isReadable(work)) && { readableByOperator: true }),
    state: work.state,
    overallState: furthestState([work, ...offerParts].map(({ state }) => state)),
    offerParts: offerParts.map((part) => part.datasetId),
    publishing: job !== undefined && job.state !== 'paused',
    obstacle: file === undefined ? whyNoTable(openHome, work) : jobError(),
    ...(work.state !== 'ready' && isQueued(member, { kind: 'dataset', id: datasetId }) && { isQueued: true }),
    removable: await isRemovable(openHome, work),
    archived: work.archived === true,
    owner: work.owner,
    createdAtMs: work.createdAtMs,
    datasetRoot: committed?.datasetRoot ?? null,
    headerHash: encrypted?.headerHash ?? null,
    ciphertextHash: encrypted?.ciphertextHash ?? null,
    recordedInBlock: work.state === 'recorded' || work.state === 'ready' ? work.recordedInBlock : null,
    offers,
    overallOffers: offers + (await countOffers(openHome, partIds)),
  };
}

/** Says what a dataset's upload holds beyond the table. A part is left out, because it has an original only by the owner's choice. */
async function beyondInUpload(openHome: LocalHome, { datasetId, state }: DatasetWork): Promise<Sentence[]> {
  if (state === 'imported') return [];
  const lineage =
    (await openHome.record(lineageDocument(datasetId))) ?? lineageOfTable(datasetId, await (await openHome.tables).document(datasetId));
  return lineage.hasOriginal && lineage.part === null ? describeBeyond(lineage) : [];
}

async function versionViews(member: MemberContext, datasetId: Hex, ownRows: number): Promise<DatasetView['versions']> {
  const { openHome } = member;
  const views: DatasetView['versions'] = [];
  for (const { datasetId: id, number, mode, rows } of (await histories(openHome))(datasetId).all) {
    const work = await openHome.record(datasetDocument(id));
    if (work === undefined) continue;
    const count = rows ?? (id === datasetId ? ownRows : (await readFileMetadata(member, id))?.rows);
    views.push({ datasetId: id, number, createdAtMs: work.createdAtMs, rows: count ?? 0, mode });
  }
  return views;
}

/** If the dataset is a part (was cut from another dataset), describes its source. Otherwise returns null. */
async function partView(member: MemberContext, datasetId: Hex): Promise<DatasetView['part']> {
  const { openHome } = member;
  const part = (await knownParts(openHome)).get(datasetId);
  if (part === undefined) return null;
  const { sourceId, forOffer } = part;
  const source = await openHome.documents.load(datasetDocument(sourceId));
  const depth = source === undefined ? 0 : 1 + ((await partView(member, sourceId))?.depth ?? 0);
  return { sourceId, sourceName: source?.name ?? null, depth, forOffer };
}

type FileMetadata = Pick<
  DatasetView,
  'hasOriginal' | 'zone' | 'isZoneUnknown' | 'fileName' | 'fileBytes' | 'fileSha256' | 'rows' | 'columns'
>;

/** The placeholder for a dataset whose files are missing. */
const noFile: FileMetadata = {
  hasOriginal: false,
  zone: null,
  fileName: '',
  fileBytes: 0,
  fileSha256: `0x${'00'.repeat(32)}`,
  rows: 0,
  columns: [],
};

async function readFileMetadata({ openHome }: MemberContext, datasetId: Hex): Promise<FileMetadata | undefined> {
  const tables = await openHome.tables;
  if (!existsSync(tables.ownFolder(datasetId)) || isUnconverted(tables.ownFolder(datasetId))) return undefined;
  const { columns, rows, original } = await tables.document(datasetId);
  return {
    hasOriginal: original !== null,
    zone: zoneOf(columns)?.name ?? null,
    ...(isZoneUnknown(columns) && { isZoneUnknown: true }),
    fileName: original?.name ?? '',
    fileBytes: original?.size ?? 0,
    fileSha256: original?.sha256 ?? noFile.fileSha256,
    rows,
    columns: columns.map(tableColumnView),
  };
}

function whyNoTable({ folders }: LocalHome, { datasetId, name }: DatasetWork): DatasetView['obstacle'] {
  return isUnconverted(folders.ownFolder(datasetId)) ? viewOfError(notConverted(name)) : filesMissing;
}

const filesMissing: DatasetView['obstacle'] = {
  code: 'DATASET_FILES_MISSING',
  what: 'The files of this dataset are not on this machine.',
  consequence: 'You cannot view or prove the dataset here. Its record in the network and its copies at the storage nodes are unchanged.',
  remedy: 'Restore the files from a backup.',
  data: {},
};

/** Reads each table once. Returns null if that fails, because one damaged dataset must not stop a list. Its own page reports the error. */
function cachedFact<Fact>(read: (openHome: LocalHome, datasetId: Hex) => Promise<Fact>) {
  const caches = new WeakMap<LocalHome, Map<Hex, Fact>>();
  return async (openHome: LocalHome, datasetId: Hex): Promise<Fact | null> => {
    const known = caches.getOrInsert(openHome, new Map());
    const fact = known.has(datasetId) ? known.get(datasetId) : await read(openHome, datasetId).catch(ignoreAppError);
    if (fact !== undefined) known.set(datasetId, fact);
    return fact ?? null;
  };
}

/** Reads in this process, because thousands of calls to the table worker cost more than the reading itself. */
export const rowCountOf = cachedFact(async ({ folders }, datasetId) => (await readTableDocument(folders.ownFiles(datasetId))).rows);

/** The lineage of a restored dataset, or of one from an earlier release, lacks the period. The table is then opened. */
export async function periodOf(openHome: LocalHome, datasetId: Hex): Promise<DatasetView['period']> {
  return (await openHome.record(lineageDocument(datasetId)).catch(ignoreAppError))?.period ?? periodOfTable(openHome, datasetId);
}

const periodOfTable = cachedFact(async ({ tables }, datasetId) => (await (await tables).cutPlan(datasetId, {}, {})).period);

/**
 * Lists and exports what a customer's machines have sent to their maker (docs/spec/channels.md, "What was sent").
 * It joins the log of the channel, the periods that were sold on the chain, and the maker's acknowledgements.
 */

import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { progressOf, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { pageOf } from '../../../platform/operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { loadDeletion } from '../../../trade/datasets/deletion-records.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { type Receipts, receiptsOf } from '../../channels/rules/sender-state.ts';
import { acknowledgedPeriods, loadSenderState, readSentLog, type SentEntry } from '../../channels/selling/acknowledged.ts';
import { refusalReasons } from '../../channels/selling/backlog.ts';
import type { Feed } from '../../feeds/selling/feed.ts';
import { revisionDatasets } from '../../feeds/selling/records.ts';
import type { SentTable } from '../../feeds/tables/deliveries.ts';
import { orderIn } from '../../listings/rules/order.ts';
import { recordedDeliveries } from '../../listings/selling/book.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { shareError } from '../../shares/rules/lookup.ts';
import type { SentPeriodView } from '../operations/invited-fleets.ts';
import { nameKey } from '../rules/invitation.ts';
import { requireMachine } from './machines.ts';
import type { SuppliedMachine } from './record.ts';
import type { Supply, SupplyContext } from './supply.ts';

type Selection = Pick<RequestOf<'supply.sent'>, 'machines' | 'fromMs' | 'untilMs'>;

/** One revision of a period, and how this computer knows that it was sent. */
interface Known extends Partial<SentEntry> {
  readonly evidence: 'log' | 'sale' | 'acknowledgement';
  readonly period: number;
  readonly revision: number;
}

interface Found extends Known, Pick<SentPeriodView, 'startMs' | 'endMs'> {
  readonly machine: SuppliedMachine;
  readonly feed: Feed;
  readonly receipts: Receipts;
}

/** Returns the chosen machines, including those that were ended and added again, and those of earlier invitations to the same fleet. */
export function chooseMachines(all: readonly Supply[], supply: Supply, { machines: names }: Selection): SuppliedMachine[] {
  const ofFleet = all.filter(
    ({ file, template }) => file.fleet.maker === supply.file.fleet.maker && template.name === supply.template.name,
  );
  const machines = ofFleet.flatMap(({ record }) => [...(record.replacedMachines ?? []), ...record.machines]);
  const chosen = names?.flatMap((typed) => {
    const named = machines.filter(({ name }) => nameKey(name) === nameKey(typed));
    return named.length > 0 ? named : requireMachine(supply, typed);
  });
  return [...new Set(chosen ?? machines)];
}

/** Lists the newest period first. */
export async function listSent(
  context: SupplyContext,
  machines: readonly SuppliedMachine[],
  request: RequestOf<'supply.sent'>,
): Promise<ResponseOf<'supply.sent'>> {
  const { items, total } = pageOf((await findSent(context, machines, request)).reverse(), request);
  return { items: await mapConcurrently(items, 1, async (found) => (await describeSent(context.member.openHome, found)).view), total };
}

/** Writes the rows of each sent revision, as they were sent. @throws AppError `EXPORT_NOT_POSSIBLE`, `FILE_*` */
export async function exportSent(
  context: SupplyContext,
  machines: readonly SuppliedMachine[],
  request: RequestOf<'supply.export'>,
  { signal, onProgress }: Caller,
): Promise<ResponseOf<'supply.export'>> {
  const { openHome } = context.member;
  const tables: SentTable[] = [];
  const periods = new Set<string>();
  let lacking = 0;
  for (const found of await findSent(context, machines, request)) {
    signal.throwIfAborted();
    const { view, datasetId } = await describeSent(openHome, found);
    const { machine, revision, state, startMs, isKept } = view;
    if (!isKept) lacking++;
    if (!isKept || !datasetId) continue;
    tables.push({ datasetId, machine, revision, state });
    periods.add(`${startMs} ${machine}`);
  }

  const warnings =
    lacking === 0 ? [] : [say`Deliveries whose readings are not on this computer any more, and cannot be exported: ${lacking}.`];
  if (tables.length === 0)
    throw shareError('EXPORT_NOT_POSSIBLE', warnings[0] ?? say`No readings of this time range were sent.`, say`Choose another time.`);
  const { path, format, replaces = true } = request;
  const options = { signal, onProgress: progressOf('copy', onProgress) };
  const { rows, notes, description } = await (await openHome.tables).exportSent(tables, { path, format, replaces }, options);
  return { path, periods: periods.size, rows, description, warnings: [...warnings, ...notes] };
}

/** Finds the revisions whose periods overlap the time range, oldest first. */
async function findSent(context: SupplyContext, machines: readonly SuppliedMachine[], selection: Selection): Promise<Found[]> {
  const { openHome } = context.member;
  const { fromMs = 0, untilMs = Infinity } = selection;
  // Reading the book records the newest sales.
  await context.selling.readBook();
  const found: Found[] = [];
  for (const machine of machines) {
    const [, feed] = context.feeds.find(machine.listingId);
    const receipts = receiptsOf(await loadSenderState(openHome, machine));
    for (const known of await listKnown(openHome, machine, receipts)) {
      const { fromMs: startMs, toMs: endMs } = periodRange(feed.stored.cadence, known.period);
      if (endMs > fromMs && startMs < untilMs) found.push({ ...known, startMs, endMs, machine, feed, receipts });
    }
  }
  return found.sort(
    (left, right) => left.startMs - right.startMs || left.machine.name.localeCompare(right.machine.name) || left.revision - right.revision,
  );
}

async function listKnown(openHome: OpenHome, machine: SuppliedMachine, receipts: Receipts): Promise<Known[]> {
  const sold = (await recordedDeliveries(openHome, machine.listingId, machine.shareId))?.list() ?? [];
  const known = [
    ...sold.map((period): Known => ({ evidence: 'sale', period, revision: 0 })),
    ...(await readSentLog(openHome, machine)).map((entry): Known => ({ evidence: 'log', ...entry })),
  ];
  // After a restore, only the maker knows what was sent since the backup.
  const recorded = new Set(known.map(({ period, revision }) => `${period}/${revision}`));
  for (const period of await acknowledgedPeriods(openHome, machine)) {
    const revision = receipts.delivered.get(period)?.revision ?? 0;
    if (!recorded.has(`${period}/${revision}`)) known.push({ evidence: 'acknowledgement', period, revision });
  }
  return known;
}

async function describeSent(openHome: OpenHome, found: Found) {
  const sent = found.evidence === 'sale' ? { ...found, ...(await findSale(openHome, found)) } : found;
  const { evidence, machine, startMs, endMs, revision, datasetId, sentAtMs = null } = sent;
  const isKept = datasetId === null || (datasetId !== undefined && (await hasDataset(openHome, datasetId)));
  const rows = sent.rows ?? (isKept && datasetId ? (await (await openHome.tables).document(datasetId)).rows : null);
  const cause = evidence === 'log' ? sent.receipts.refusalOf(sent) : null;
  const view: SentPeriodView = {
    machine: machine.name,
    startMs,
    endMs,
    revision,
    state: cause === null ? classify(sent) : 'refused',
    reason: cause && refusalReasons[cause],
    sentAtMs,
    rows,
    isRecorded: evidence === 'sale',
    isKept,
  };
  return { view, datasetId };
}

function classify({ evidence, period, revision, receipts }: Found): SentPeriodView['state'] {
  const delivered = receipts.delivered.get(period)?.revision ?? -1;
  if (evidence === 'acknowledgement') return 'reported';
  if (delivered > revision) return 'replaced';
  return evidence === 'sale' || delivered === revision ? 'delivered' : 'unconfirmed';
}

async function hasDataset({ documents, record }: OpenHome, datasetId: Hex): Promise<boolean> {
  return (await record(datasetDocument(datasetId))) !== undefined && (await loadDeletion(documents, datasetId)) === undefined;
}

/** Finds which revision of a period was sold, and when it was offered. If a restored network has lost the sale, it was the first. */
async function findSale({ index }: OpenHome, { feed, period, machine }: Found): Promise<Partial<SentEntry>> {
  const closed = await feed.closed.get(period);
  if (closed === undefined) return {};
  const datasets = revisionDatasets(closed);
  const first = datasets[0] ? { datasetId: datasets[0] } : {};
  const search = () =>
    index.read((tables): Partial<SentEntry> => {
      const isOfShare = (requestId: Hex) => orderIn(tables.request(requestId)?.words ?? '')?.share?.id === machine.shareId;
      for (const [revision, datasetId] of datasets.entries()) {
        const offers = datasetId === null ? [] : tables.offers({ datasetId, states: ['sold', 'paid'] }, {}).items;
        const offer = offers.find(({ requestId }) => isOfShare(requestId));
        if (offer !== undefined) return { revision, datasetId, sentAtMs: 1000 * offer.atSeconds };
      }
      return first;
    });
  return whileOnline(search, first);
}

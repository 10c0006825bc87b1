/** Runs the steps of a program's agenda (its queue of background work), and reports the progress of these steps to the windows. */

import { createHash } from 'node:crypto';
import type { Hex } from '../../../base/bytes.ts';
import type { AboutView, TaskView, Topic } from '../../../operations/shapes.ts';
import { saleDocument } from '../../../sharing/trade/offer-workflow.ts';
import { boughtDocument } from '../../../sharing/trade/purchase-workflow.ts';
import { requestDocument } from '../../../sharing/trade/request-workflow.ts';
import type { Watch } from '../../../sharing/watch.ts';
import { advancePurchase } from '../../../version-1/buying.ts';
import { advanceOffer } from '../../../version-1/offers.ts';
import { purchaseDocument } from '../../../version-1/purchase-workflow.ts';
import { viewOfError } from '../../hosting/link.ts';
import { advanceTable, proveReadings, tableOfDataset } from '../datasets/tables.ts';
import type { Participant } from '../home/participant.ts';
import { progressOf } from '../member.ts';
import { advanceBuying, publishRequest } from '../trade/buying.ts';
import { advanceSale } from '../trade/selling.ts';
import { requireUpgraded, tradesByVersion2 } from '../trade/tools.ts';
import type { AgendaEntry, EntryName, EntryProgress, EntryView } from './agenda.ts';

/** Continues one agenda entry, and calls `changed` after every step. */
export async function goOn(
  participant: Participant,
  { kind, id, decided }: AgendaEntry,
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: (progress: EntryProgress) => void },
  changed: () => void,
): Promise<'done' | 'waits'> {
  let step: string = kind;
  const watch = {
    signal,
    onState: (state: string) => {
      step = state;
      onProgress({ step, fraction: null });
      changed();
    },
    onTransfer: (done: number, total: number) => progressOf(step, onProgress)(done, total),
    onProgress: ({ step: part, done, total }: { step: string; done: number; total: number }) => progressOf(part, onProgress)(done, total),
  };
  if (await isOfVersion2(participant, { kind, id }))
    return goOnTrading(participant, { kind, id, decided }, watch, (next) => {
      step = next;
      onProgress({ step, fraction: null });
    });
  if (kind === 'offer') return (await advanceOffer(participant, id, watch)).state === 'ended' ? 'done' : 'waits';
  const { state } = await advancePurchase(participant, BigInt(id), decided, watch);
  const waitsForUser = (state === 'keyed' && !decided.accept) || (state === 'received' && !decided.confirm);
  return state === 'ended' || state === 'closed' || waitsForUser ? 'done' : 'waits';
}

/**
 * Whether an agenda entry belongs to version 2. Of the version 1 work, only offers and purchases can still continue.
 * Entries for datasets and requirements are therefore always treated as version 2.
 */
async function isOfVersion2(participant: Participant, { kind, id }: EntryName): Promise<boolean> {
  if (kind === 'dataset' || kind === 'requirement') return true;
  if ((await participant.documents.list(kind === 'offer' ? saleDocument(id) : boughtDocument(id))).length > 0) return true;
  return kind === 'purchase' && tradesByVersion2(participant) && (await participant.documents.list(purchaseDocument(id))).length === 0;
}

/** Continues one entry of version 2. */
async function goOnTrading(
  participant: Participant,
  { kind, id, decided }: Pick<AgendaEntry, 'kind' | 'id' | 'decided'>,
  watch: Watch & { readonly signal: AbortSignal },
  begin: (step: string) => void,
): Promise<'done' | 'waits'> {
  if (kind === 'dataset') {
    requireUpgraded(participant);
    const { datasetId, state } = await tableOfDataset(participant, id as Hex, watch);
    begin(state);
    await advanceTable(participant, datasetId, watch);
    begin('fetch-proving-keys');
    await participant.fetchProvingFiles({ signal: watch.signal, onProgress: (done, total) => watch.onTransfer?.(done, total) });
    begin('prove');
    await proveReadings(participant, datasetId, watch);
    return 'done';
  }
  if (kind === 'requirement') {
    // If the entry has no version 2 request document, it is a version 1 draft. Such a draft is published only when the user asks.
    if ((await participant.documents.list(requestDocument(id))).length === 0) return 'done';
    begin('prove');
    await publishRequest(participant, id as Hex, watch);
    return 'done';
  }
  if (kind === 'offer') return (await advanceSale(participant, id, watch)).state === 'ended' ? 'done' : 'waits';
  const { state } = await advanceBuying(participant, BigInt(id), { buy: decided.accept, confirm: decided.confirm }, watch);
  const waitsForUser = (state === 'fetched' && !decided.accept) || (state === 'received' && !decided.confirm);
  return state === 'ended' || waitsForUser ? 'done' : 'waits';
}

const topicsByKind: Readonly<Record<AgendaEntry['kind'], readonly Topic[]>> = {
  dataset: ['datasets', 'outbox', 'activity'],
  requirement: ['requirements', 'outbox', 'activity', 'identity'],
  offer: ['offers', 'outbox', 'activity', 'identity'],
  purchase: ['offers', 'received', 'outbox', 'activity', 'identity'],
};

/** Returns the topics that windows must reload after an entry changes. */
export function topicsOf(kind: AgendaEntry['kind']): readonly Topic[] {
  return topicsByKind[kind];
}

type Work = Omit<TaskView, 'startedAtMs' | 'endedAtMs'>;
/** The state that was last reported to the tasks drawer, the window's list of tasks. */
export interface Shown {
  readonly state: Work['state'];
}

/**
 * Builds a report about an agenda entry for the tasks drawer, or returns undefined if there is nothing to show.
 * There is nothing to show for a running step that has reported no progress yet, or for finished work that was never shown.
 * If a window started the work, there is no report either, because the main process already lists that work as a task.
 */
export function workOf(participant: Participant, name: EntryName, view: EntryView | null, shown: Map<string, Shown>): Work | undefined {
  const id = workId(participant, name);
  const before = shown.get(id);
  if (view?.attended === true) return undefined;
  const state = workState(view);
  const isQuiet = view?.state === 'running' && view.progress === null;
  if (isQuiet || (before === undefined && (state === 'done' || state === 'cancelled'))) return undefined;
  if (state === 'running' || state === 'waiting-for-network') shown.set(id, { state });
  else shown.delete(id);
  return {
    id,
    kind: workKinds[name.kind],
    subject: name.id,
    about: aboutOf(name),
    state,
    progress: view?.progress ?? null,
    error: view?.error == null ? null : viewOfError(view.error),
    cancellable: state === 'running' || state === 'waiting-for-network',
  };
}

const workKinds = {
  dataset: 'dataset.publish',
  requirement: 'requirement.continue',
  offer: 'offer.continue',
  purchase: 'purchase.receive',
} as const;

function workState(view: EntryView | null): Work['state'] {
  if (view === null || view.state === 'waiting-for-other') return 'done';
  return view.state === 'paused' ? 'cancelled' : view.state;
}

/** Returns the task id of an agenda entry. The id stays the same after a restart. */
export function workId({ home }: Participant, { kind, id }: EntryName): string {
  return createHash('sha256')
    .update(JSON.stringify([home, kind, id]))
    .digest('hex')
    .slice(0, 24);
}

function aboutOf({ kind, id }: EntryName): AboutView {
  if (kind === 'purchase') return { kind: 'offer', id, side: 'consumer' };
  return { kind, id, side: kind === 'requirement' ? 'consumer' : 'owner' };
}

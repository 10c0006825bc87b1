/** Describes the agenda's jobs for the windows: as tasks, and as the topics that a job changes. */

import { createHash } from 'node:crypto';
import type { AboutView, Topic } from '../../../../operations/shapes.ts';
import { viewOfError } from '../../../hosting/link.ts';
import type { LocalHome } from '../../home/ports.ts';
import type { Member, MemberEvents, MemberHost } from '../member.ts';
import { progressShown } from '../progress.ts';
import type { AgendaPorts, JobView } from './agenda.ts';
import type { JobName } from './stored-jobs.ts';

const topicsByKind: Readonly<Record<JobName['kind'], readonly Topic[]>> = {
  dataset: ['datasets', 'outbox', 'activity'],
  requirement: ['requirements', 'outbox', 'activity', 'identity'],
  offer: ['offers', 'outbox', 'activity', 'identity'],
  purchase: ['offers', 'received', 'outbox', 'activity', 'identity'],
  deletion: ['datasets', 'outbox'],
};

type Work = MemberEvents['work'];

/** Returns the agenda's `onChange`. A run that changes nothing makes no window reload. */
export function jobReporter(participant: LocalHome, host: MemberHost, changed: Member['changed']): AgendaPorts['onChange'] {
  const shown = new Set<string>();
  /** The jobs whose last reported state is not the usual wait for another party. */
  const unusual = new Set<string>();
  return (name, view) => {
    const id = workId(participant, name);
    const work = workOf(id, name, view, shown);
    if (work !== undefined) host.notify('work', work);
    if (view?.state === 'running' && view.progress?.state === undefined) return;
    const wasUnusual = unusual.delete(id);
    if (view !== null && view.state !== 'waiting-for-other') unusual.add(id);
    if (wasUnusual || view?.state !== 'waiting-for-other') changed(...topicsByKind[name.kind]);
  };
}

/**
 * Builds a report about a job for the tasks drawer, or returns undefined if there is nothing to show.
 * There is nothing to show for a running step that has reported no progress yet, or for finished work that was never shown.
 * If a window started the work, there is no report either, because the main process already lists that work as a task.
 */
function workOf(id: string, name: JobName, view: JobView | null, shown: Set<string>): Work | undefined {
  if (view?.attended === true) return undefined;
  const state = workState(view);
  const isQuiet = view?.state === 'running' && view.progress === null;
  if (isQuiet || (!shown.has(id) && (state === 'done' || state === 'cancelled'))) return undefined;
  if (state === 'running' || state === 'waiting-for-network') shown.add(id);
  else shown.delete(id);
  return {
    id,
    kind: workKinds[name.kind],
    subject: name.id,
    about: aboutOf(name),
    state,
    progress: view?.progress == null ? null : progressShown(view.progress),
    error: view?.error == null ? null : viewOfError(view.error),
    cancellable: name.kind !== 'deletion' && (state === 'running' || state === 'waiting-for-network'),
  };
}

const workKinds = {
  dataset: 'dataset.publish',
  requirement: 'requirement.continue',
  offer: 'offer.continue',
  purchase: 'purchase.receive',
  deletion: 'dataset.delete',
} as const;

function workState(view: JobView | null): Work['state'] {
  if (view === null || view.state === 'waiting-for-other') return 'done';
  return view.state === 'paused' ? 'cancelled' : view.state;
}

/** Returns the task id of a job. The id stays the same after a restart. */
export function workId({ home }: LocalHome, { kind, id }: JobName): string {
  return createHash('sha256')
    .update(JSON.stringify([home, kind, id]))
    .digest('hex')
    .slice(0, 24);
}

function aboutOf({ kind, id }: JobName): AboutView {
  if (kind === 'purchase') return { kind: 'offer', id, side: 'consumer' };
  if (kind === 'deletion') return { kind: 'dataset', id, side: 'owner' };
  return { kind, id, side: kind === 'requirement' ? 'consumer' : 'owner' };
}

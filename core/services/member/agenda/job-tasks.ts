/** Describes the agenda's jobs for the windows: as tasks, and as the topics that a job changes. */
import { createHash } from 'node:crypto';
import type { AboutView, TaskView, Topic } from '../../../operations/shapes.ts';
import { viewOfError } from '../../hosting/link.ts';
import type { Participant } from '../home/participant.ts';
import { progressShown } from '../progress.ts';
import type { JobView } from './agenda.ts';
import type { JobName } from './stored-jobs.ts';

const topicsByKind: Readonly<Record<JobName['kind'], readonly Topic[]>> = {
  dataset: ['datasets', 'outbox', 'activity'],
  requirement: ['requirements', 'outbox', 'activity', 'identity'],
  offer: ['offers', 'outbox', 'activity', 'identity'],
  purchase: ['offers', 'received', 'outbox', 'activity', 'identity'],
};

/** Returns the topics that windows must reload after a job changes. */
export function topicsOf(kind: JobName['kind']): readonly Topic[] {
  return topicsByKind[kind];
}

type Work = Omit<TaskView, 'startedAtMs' | 'endedAtMs'>;
/** The state that was last reported to the tasks drawer, the window's list of tasks. */
export interface Shown {
  readonly state: Work['state'];
}

/**
 * Builds a report about a job for the tasks drawer, or returns undefined if there is nothing to show.
 * There is nothing to show for a running step that has reported no progress yet, or for finished work that was never shown.
 * If a window started the work, there is no report either, because the main process already lists that work as a task.
 */
export function workOf(participant: Participant, name: JobName, view: JobView | null, shown: Map<string, Shown>): Work | undefined {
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
    progress: view?.progress == null ? null : progressShown(view.progress),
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

function workState(view: JobView | null): Work['state'] {
  if (view === null || view.state === 'waiting-for-other') return 'done';
  return view.state === 'paused' ? 'cancelled' : view.state;
}

/** Returns the task id of a job. The id stays the same after a restart. */
export function workId({ home }: Participant, { kind, id }: JobName): string {
  return createHash('sha256')
    .update(JSON.stringify([home, kind, id]))
    .digest('hex')
    .slice(0, 24);
}

function aboutOf({ kind, id }: JobName): AboutView {
  if (kind === 'purchase') return { kind: 'offer', id, side: 'consumer' };
  return { kind, id, side: kind === 'requirement' ? 'consumer' : 'owner' };
}

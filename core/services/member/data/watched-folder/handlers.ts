/** Watches a folder of the user's choice, and automatically imports and publishes its new files. Each import appears as a task. */
import { createHash } from 'node:crypto';
import { isAppError } from '../../../../base/app-error.ts';
import type { WatchedFolderView } from '../../../../operations/datasets.ts';
import type { TaskView } from '../../../../operations/shapes.ts';
import { viewOfError } from '../../../hosting/link.ts';
import { tradesByVersion2 } from '../../../network/upgraded.ts';
import type { Handlers, Member } from '../../work/member.ts';
import { POLL_MS, type WatchedFile, WatchedFolder } from './watched-folder.ts';

const FILES_SHOWN = 500;

export interface WatchedFiles extends Pick<WatchedFolder, 'note' | 'close'> {
  /** Starts to look at the folder. */
  begin(): void;
  readonly handlers: Handlers<'watch.'>;
  /** Cancels an import from the watched folder. Does nothing if `id` is the id of another kind of task. */
  cancelTask(id: string): void;
}

/** If the user has chosen a folder for automatic imports, starts watching that folder. */
export async function openWatched(member: Member, onFault: (error: unknown) => void): Promise<WatchedFiles> {
  const { participant, agenda, host } = member;
  const { home } = participant;
  const states = new Map<string, string>();
  const watched = await WatchedFolder.open({
    participant,
    publish: async (id) => {
      if (tradesByVersion2(participant)) await agenda.add({ kind: 'dataset', id });
    },
    onChange: (file) => {
      if (file.state !== 'changing') host.notify('work', taskOf(home, file));
      if (states.get(file.name) !== file.state) member.changed('datasets');
      states.set(file.name, file.state);
    },
    onGone: (name) => {
      states.delete(name);
      member.changed('datasets');
    },
    onFault,
  });
  const scan = async () => {
    await watched.poll();
    if (watched.folder?.error) throw watched.folder.error;
    return watched.folder === null ? null : POLL_MS;
  };
  const task = member.scheduler.add({ name: 'watched folder', run: scan, topics: ['datasets'] });
  const changed = () => {
    host.notify('watching', watched.folder !== null);
    member.changed('datasets');
    task.wake();
    return viewOf(watched);
  };
  return {
    begin() {
      changed();
      task.resume();
    },
    note: (path, datasetId) => watched.note(path, datasetId),
    close: () => watched.close(),
    cancelTask(id) {
      for (const { name } of watched.files) if (taskId(home, name) === id) watched.cancel(name);
    },
    handlers: {
      'watch.get': () => viewOf(watched),
      'watch.begin': async ({ path }) => {
        await watched.watch(path);
        return changed();
      },
      'watch.change': async ({ quietSeconds }) => {
        await watched.setQuiet(quietSeconds);
        return changed();
      },
      'watch.end': async () => {
        await watched.watch(null);
        return changed();
      },
    },
  };
}

function viewOf({ folder, files }: WatchedFolder): WatchedFolderView {
  return {
    folder: folder === null ? null : { ...folder, error: folder.error && viewOfError(folder.error) },
    files: files.slice(0, FILES_SHOWN).map(({ name, state, cameUnwatched, datasetId, repeats, error }) => ({
      name,
      state,
      cameUnwatched,
      datasetId,
      repeats,
      error: error === null ? null : viewOfError(error),
    })),
  };
}

/** Returns the task id of a file's import. */
function taskId(home: string, file: string): string {
  return createHash('sha256')
    .update(JSON.stringify([home, 'watched', file]))
    .digest('hex')
    .slice(0, 24);
}

const taskStates = { importing: 'running', imported: 'done', waiting: 'failed', failed: 'failed' } as const;

function taskOf(home: string, { name, state, datasetId, error, progress }: WatchedFile): Omit<TaskView, 'startedAtMs' | 'endedAtMs'> {
  const isCancelled = state === 'failed' && !isAppError(error) && error instanceof Error && error.name === 'AbortError';
  return {
    id: taskId(home, name),
    kind: 'watch.import',
    subject: name,
    about: datasetId === null ? null : { kind: 'dataset', id: datasetId, side: 'owner' },
    state: isCancelled || state === 'changing' ? 'cancelled' : taskStates[state],
    progress: state === 'importing' ? { step: 'import', fraction: progress } : null,
    error: error === null || isCancelled ? null : viewOfError(error),
    cancellable: state === 'importing',
  };
}

/** Watches a folder of the user's choice, and automatically imports and publishes its new files. Each import appears as a task. */
import { createHash } from 'node:crypto';
import { isAppError } from '../../core/base/app-error.ts';
import { type WatchedFile, WatchedFolder } from '../../core/services/member/datasets/watched-folder.ts';
import { tradesByVersion2 } from '../../core/services/member/trade/tools.ts';
import { type Link, viewOfError } from '../link.ts';
import type { TaskView, WatchedFolderView } from '../views.ts';
import type { Vault } from './vault-context.ts';
import type { Answers } from './vault-service.ts';

const FILES_SHOWN = 500;

export interface WatchedFiles extends Pick<WatchedFolder, 'note' | 'close'> {
  readonly answers: Pick<Answers, Extract<keyof Answers, `watch.${string}`>>;
  /** Cancels an import from the watched folder. Does nothing if `id` is the id of another kind of task. */
  cancelTask(id: string): void;
}

/** If the user has chosen a folder for automatic imports, starts watching that folder. */
export async function openWatched(vault: Vault, main: Link, onFault: (error: unknown) => void): Promise<WatchedFiles> {
  const { participant, agenda } = vault;
  const { home } = participant;
  const states = new Map<string, string>();
  const watched = await WatchedFolder.open({
    participant,
    publish: async (id) => {
      if (tradesByVersion2(participant)) await agenda.add({ kind: 'dataset', id });
    },
    onChange: (file) => {
      if (file.state !== 'changing') main.tell('work', taskOf(home, file));
      if (states.get(file.name) !== file.state) vault.changed('datasets');
      states.set(file.name, file.state);
    },
    onGone: (name) => {
      states.delete(name);
      vault.changed('datasets');
    },
    onFault,
  });
  const changed = () => {
    main.tell('watching', watched.folder !== null);
    vault.changed('datasets');
    return viewOf(watched);
  };
  changed();
  watched.begin();
  return {
    note: (path, datasetId) => watched.note(path, datasetId),
    close: () => watched.close(),
    cancelTask(id) {
      for (const { name } of watched.files) if (taskId(home, name) === id) watched.cancel(name);
    },
    answers: {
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
      ...{ name, state, cameUnwatched, datasetId, repeats },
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

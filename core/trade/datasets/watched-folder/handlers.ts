/**
 * Handles the operations on the watched folder, a folder whose new files are imported automatically.
 * `WatchedFolder` does the scanning and importing.
 * This file polls it in the background, and shows each import as a task in the app.
 * If the owner has turned on uploading, it also queues a publishing job for each new dataset.
 */
import { hash } from 'node:crypto';
import { isCancelled } from '../../../base/app-error.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { Handlers, MemberContext, MemberEvents } from '../../../platform/member/work/member-context.ts';
import { tradesByVersion2 } from '../../../platform/network-file/upgraded.ts';
import type { WatchedFolderView } from '../../operations/datasets.ts';
import { POLL_MS, type WatchedFile, WatchedFolder } from './watched-folder.ts';

const FILES_SHOWN = 500;

export interface WatchedFiles extends Pick<WatchedFolder, 'note' | 'close'> {
  /** Starts to poll the folder. */
  begin(): void;
  readonly handlers: Handlers<'watch.'>;
  /** Cancels an import from the watched folder. Does nothing if `id` is the id of another kind of task. */
  cancelTask(id: string): void;
}

/** Loads the user's choice of a folder. Nothing is imported before `begin`. */
export async function openWatched(member: MemberContext, onFault: (error: unknown) => void): Promise<WatchedFiles> {
  const { openHome, agenda, host } = member;
  const { home } = openHome;
  const states = new Map<string, string>();
  const watched = await WatchedFolder.open({
    openHome,
    publish: async (id) => {
      if (openHome.isStandalone || !tradesByVersion2(openHome)) return;
      await agenda.add({ kind: 'dataset', id });
    },
    onChange: (file) => {
      if (file.state !== 'changing') host.notify('work', taskView(home, file));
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
    return watchedFolderView(watched);
  };

  return {
    begin() {
      changed();
      task.resume();
    },
    note: (path, datasetId, signal) => watched.note(path, datasetId, signal),
    close: () => watched.close(),
    cancelTask(id) {
      for (const { name } of watched.files) if (taskId(home, name) === id) watched.cancel(name);
    },
    handlers: {
      'watch.get': () => watchedFolderView(watched),
      'watch.begin': async ({ path }) => {
        await watched.watch(path);
        return changed();
      },
      'watch.change': async (request) => {
        await watched.change(request);
        return changed();
      },
      'watch.end': async () => {
        await watched.watch(null);
        return changed();
      },
    },
  };
}

function watchedFolderView({ folder, files }: WatchedFolder): WatchedFolderView {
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

function taskId(home: string, file: string): string {
  return hash('sha256', JSON.stringify([home, 'watched', file])).slice(0, 24);
}

const taskStates = { importing: 'running', imported: 'done', waiting: 'failed', failed: 'failed' } as const;

function taskView(home: string, { name, state, datasetId, error, progress }: WatchedFile): MemberEvents['work'] {
  const wasCancelled = state === 'failed' && isCancelled(error);
  return {
    id: taskId(home, name),
    kind: 'watch.import',
    subject: name,
    about: datasetId === null ? null : { kind: 'dataset', id: datasetId, side: 'owner' },
    state: wasCancelled || state === 'changing' ? 'cancelled' : taskStates[state],
    progress: state === 'importing' ? { step: 'import', fraction: progress } : null,
    error: error === null || wasCancelled || state === 'imported' ? null : viewOfError(error),
    cancellable: state === 'importing',
  };
}

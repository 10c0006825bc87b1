/**
 * Connects a command to the long-running `vouchsafe run` process over a local socket. That process holds the home's lock, so the command
 * sends its calls and writes there instead of executing them itself. This client loads no module for the chain or for proofs.
 */

import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import { connectToHome } from '../../../platform/home/home-socket.ts';
import { HomeStore } from '../../../platform/home/home-store.ts';
import type { Call } from '../../../platform/member/work/member-context.ts';
import type { Documents } from '../../../platform/rules/documents/documents.ts';
import { beginWait } from '../../../platform/system/waits.ts';
import type { RestoreProgress } from '../../recovery/restore/restore.ts';
import type { Restored } from '../reopening-program.ts';
import { linkOver, type Reply, receivedError, runEnded, type SentError, type Warning } from './messages.ts';

interface Watch<Progress> {
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
}

export interface RunningHome {
  /** Asks `vouchsafe run` for the checks that precede a command's first call, such as looking for a newer network file. */
  prepare(): Promise<void>;
  readonly call: Call;
  readonly documents: Documents;
  readonly folderKey: HomeStore['folderKey'];
  restore(inBackground: boolean, onProgress: (progress: RestoreProgress) => void): Promise<Restored>;
  close(): Promise<void>;
}

/**
 * Connects to the `vouchsafe run` that holds the home, or returns null if there is none.
 * @throws AppError `RUN_NOT_TRUSTED`, `RUN_OTHER_VERSION`, `RUN_ENDED`, `RUN_SOCKET_FAILED`, `SEALED_WRONG_PASSPHRASE`
 */
export async function reachRunning(
  home: string,
  lock: DocumentLock,
  onWarning: (warning: Warning) => void,
  onWait: (notice: string) => void = onWarning,
): Promise<RunningHome | null> {
  const socket = await connectToHome(home);
  if (socket === null) return null;
  using _wait = beginWait('an answer from `vouchsafe run`, which has this home open');
  const store = await HomeStore.openToRead(home, lock).catch((error: unknown) => {
    socket.destroy();
    throw error;
  });
  // Most commands find no running process, and start faster without this module.
  const { openChannel } = await import('../../../platform/home/sealed-channel.ts');
  const channel = await openChannel(socket, 'client', store.accessForChild().key);
  if (typeof channel === 'string') {
    await store.close();
    if (channel === 'silent') throw runEnded();
    throw channel === 'other-version' ? otherVersion() : notTrusted(home);
  }

  const link = linkOver(channel, {}, onWarning);
  link.listen('warning', (sent) => onWarning(typeof sent === 'string' ? sent : (receivedError(sent as SentError) as AppError)));
  link.listen('wait', (notice) => onWait(String(notice)));
  const ask = async <Value, Progress>(method: string, value?: unknown, { signal, onProgress }: Watch<Progress> = {}): Promise<Value> => {
    const reply = await link.call<Reply>(method, value, { signal, onProgress: (progress) => onProgress?.(progress as Progress) });
    if ('value' in reply) return reply.value as Value;
    throw signal?.aborted ? signal.reason : receivedError(reply.error);
  };

  return {
    prepare: () => ask('prepare'),
    call: (name, request, caller) => ask('call', { name, request }, caller),
    // Documents are replaced atomically, so reading them needs no lock.
    documents: homeDocuments({
      read: (name, schema) => store.read(name, schema),
      list: (prefix) => store.list(prefix),
      write: (name, value) => ask('write', { name, value }),
      remove: (name) => ask('remove', name),
    }),
    folderKey: store.folderKey,
    restore: (inBackground, onProgress) => ask('restore', inBackground, { onProgress }),
    async close() {
      channel.close();
      await store.close();
    },
  };
}

function otherVersion(): AppError {
  return new AppError('RUN_OTHER_VERSION', {
    what: 'The `vouchsafe run` process for this home is of another version of Vouchsafe than this command.',
    consequence: 'The step was not done.',
    remedy: 'Restart `vouchsafe run` with this version of Vouchsafe, then repeat the command.',
  });
}

function notTrusted(home: string): AppError {
  return new AppError(
    'RUN_NOT_TRUSTED',
    {
      what: say`The process at the socket of ${home} cannot prove that it has opened this home.`,
      consequence: 'Your command was not sent to that process, and nothing was changed.',
      remedy: 'Stop that process, and start `vouchsafe run` again with this version of Vouchsafe.',
    },
    { data: { home } },
  );
}

/**
 * The entry point of the process that runs an authority's share keeper. keeper-client.ts starts it and sends one call at a time.
 * Invariant: only this process reads and writes the documents with shares. Its parent knows the home key, so even an encrypted copy in
 * the parent's memory would preserve an old share.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { homeDocuments } from '../../adapters/home/home-documents.ts';
import { type HomeLock, lockHome } from '../../adapters/home/home-lock.ts';
import { documentFile, type HomeAccess, HomeStore } from '../../adapters/home/home-store.ts';
import { clearPartialFiles, ifWritable } from '../../adapters/system/atomic-file.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import { type AppError, isAppError } from '../../base/app-error.ts';
import { createMclEngine } from '../../crypto/mcl-engine.ts';
import { type Keeper, ShareKeeper } from './share-keeper.ts';
import { sharesDocument } from './shares.ts';

/** The first call to a process carries `home`. */
export interface KeeperCall {
  readonly home?: HomeAccess;
  readonly method: keyof Keeper;
  readonly args: readonly unknown[];
}

type Outcome = { readonly result: unknown } | Pick<AppError, 'code' | 'sentences' | 'data'> | { readonly fault: string };
export type KeeperReply = Outcome & { readonly mustExit: boolean };

const LOCK_WAIT_MS = 10_000;

const engine = createMclEngine();
let access: HomeAccess;
let lock: HomeLock | undefined;
let keeper: ShareKeeper | undefined;

/** Waits for the previous keeper to exit. If its parent was killed, that keeper may still be writing a document. */
async function lockShares(folder: string): Promise<HomeLock> {
  for (const late = AbortSignal.timeout(LOCK_WAIT_MS); ; await delay(50)) {
    try {
      return lockHome(folder, 'keeper.lock');
    } catch (error) {
      if (late.aborted || !isAppError(error, 'HOME_IN_USE')) throw error;
    }
  }
}

async function open(): Promise<ShareKeeper> {
  lock ??= await lockShares(access.folder);
  // A keeper that was killed during a write leaves a partial file, which can hold old shares.
  await ifWritable(() => clearPartialFiles(access.folder, documentFile(sharesDocument)));
  return new ShareKeeper(homeDocuments(HomeStore.openInChild(access, lock)), await engine, systemRandom);
}

async function perform({ home, method, args }: KeeperCall): Promise<Outcome> {
  try {
    access = home ?? access;
    keeper ??= await open();
    return { result: await Reflect.apply(keeper[method], keeper, args) };
  } catch (error) {
    return isAppError(error) ? { code: error.code, sentences: error.sentences, data: error.data } : { fault: String(error) };
  }
}

process.on('message', async (call: KeeperCall) => {
  const outcome = await perform(call);
  process.send?.({ ...outcome, mustExit: keeper?.mustExit ?? false } satisfies KeeperReply);
});
// Ctrl-C and systemd signal the parent too. The parent needs the keeper until it has answered its last requests.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
process.on('disconnect', () => process.exit(0));
// The parent may have exited while this process loaded its modules.
if (!process.connected) process.exit(0);
process.send?.('ready');

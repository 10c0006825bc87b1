/**
 * The entry point of the process that runs an authority's share keeper. keeper-client.ts starts it and sends one call at a time.
 * Invariant: only this process reads and writes the documents with shares. Its parent knows the home key, so even an encrypted copy in
 * the parent's memory would preserve an old share.
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { homeDocuments } from '../../adapters/home/home-documents.ts';
import { type HomeLock, isHeldByAnother, lockFile } from '../../adapters/home/home-lock.ts';
import { documentFile, type HomeAccess, HomeStore } from '../../adapters/home/home-store.ts';
import { clearPartialFiles, ifWritable, writeFailure } from '../../adapters/system/atomic-file.ts';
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

const engine = createMclEngine();
let keeper: ShareKeeper | undefined;

/** Waits for the previous keeper to exit. If its parent was killed, that keeper may still be writing a document. */
async function lockShares(folder: string): Promise<HomeLock> {
  const path = join(folder, 'keeper.lock');
  for (;;) {
    try {
      return lockFile(path);
    } catch (error) {
      if (!isHeldByAnother(error)) throw writeFailure(path, error);
    }
    await delay(50);
  }
}

async function open(home: HomeAccess): Promise<ShareKeeper> {
  const store = HomeStore.openInChild(home, await lockShares(home.folder));
  // A keeper that was killed during a write leaves a partial file, which can hold old shares.
  await ifWritable(() => clearPartialFiles(home.folder, documentFile(sharesDocument)));
  return new ShareKeeper(homeDocuments(store), await engine, systemRandom);
}

async function perform({ home, method, args }: KeeperCall): Promise<Outcome> {
  try {
    keeper ??= await open(home as HomeAccess);
    return { result: await Reflect.apply(keeper[method], keeper, args) };
  } catch (error) {
    return isAppError(error) ? { code: error.code, sentences: error.sentences, data: error.data } : { fault: String(error) };
  }
}

process.on('message', async (call: KeeperCall) => {
  const outcome = await perform(call);
  process.send?.({ ...outcome, mustExit: keeper?.mustExit ?? true } satisfies KeeperReply);
});
// Ctrl-C and systemd signal the parent too. The parent needs the keeper until it has answered its last requests.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
process.on('disconnect', () => process.exit(0));
// The parent may have exited while this process loaded its modules.
if (!process.connected) process.exit(0);
process.send?.('ready');

/**
 * Each home stores an anchor, the last verified block from which it continues to verify the chain. This module reads or resets the anchors
 * of the operator and of stopped services, for example after the network was restored from a backup.
 */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { requireValidators } from '../chain/validators/epoch-reader.ts';
import { HomeStore } from '../home/home-store.ts';
import type { VerificationView } from '../operations/network.ts';
import { withProvider } from './home-provider.ts';
import { networkIn } from './renewal.ts';
import { verificationOf } from './verification-view.ts';

/** Returns the homes that read the chain, in the folder of a network or a service. The list is empty for a member's home. */
export async function serviceHomesIn(folder: string): Promise<string[]> {
  if (existsSync(join(folder, 'service.json'))) return [folder];
  if (!existsSync(join(folder, 'operator'))) return [];
  const names = (await readdir(folder)).filter((name) => /^(operator|pkg|proxy-\d+)$/.test(name));
  return names.sort().map((name) => join(folder, name));
}

/**
 * Returns each home's verification status, after resetting its anchor if `reset` is given.
 * All homes are opened first, so nothing changes if any service is still running.
 * @throws AppError `HOME_*`, `CHAIN_WITHOUT_VALIDATORS`
 */
export async function serviceAnchors(folder: string, lock: DocumentLock, reset?: { readonly dropCheckpoint: boolean }) {
  await using opened = new AsyncDisposableStack();
  const stores = await Array.fromAsync(await serviceHomesIn(folder), async (home) => opened.use(await HomeStore.open(home, lock)));
  const views = new Map<string, VerificationView>();
  for (const { folder: home } of stores) {
    const { network } = await networkIn(existsSync(join(home, 'network.json')) ? home : folder);
    if (reset !== undefined) requireValidators(network);
    await withProvider(home, network, async (provider) => {
      if (reset !== undefined) await provider.follower?.reset(reset);
      views.set(home, await verificationOf(provider));
    });
  }
  return views;
}

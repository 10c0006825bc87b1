/**
 * Runs the version 1 network that is archived in test/vectors/network-version-1.tar.gz. The archive has a chain, and the homes of an owner
 * and a buyer. The chain has one trade for each state of an offer. The chain's clock resumes from the time of archiving.
 * The current program cannot recreate the archive, because the program cannot make version 1 proofs.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Hex } from '../../../core/base/bytes.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import { upgradeNetwork } from '../../../core/program/operator/changes/upgrade.ts';
import { cheapCost } from '../runner/cheap-passphrase.ts';
import { waitForLock } from '../runner/file-lock.ts';
import { foundryProgram } from '../runner/platform.ts';
import { unpack } from './archive.ts';

const portsLock = join(import.meta.dirname, '../../../build/first-network.lock');
/** The network's ports are fixed, because the archived homes contain them. This one is the chain's port. */
const CHAIN_PORT = 17_810;
export const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };

interface Contents {
  readonly datasetId: Hex;
  /** A dataset that was imported but not published. */
  readonly unpublished: Hex;
  /** For each state, the ID of an offer that is in that state. */
  readonly offers: Readonly<Record<'none' | 'proving' | 'verified' | 'accepted' | 'granted' | 'paid', string>>;
  /** The ID of a request that has no offers. The buyer has locked enough money for two purchases. */
  readonly unused: Hex;
  /** The chain's time when it was archived, in Unix seconds. */
  readonly endedAt: number;
}

export type FirstNetwork = Awaited<ReturnType<typeof startFirstNetwork>>;

/** Unpacks the archive and starts the chain and the services. */
export async function startFirstNetwork() {
  // Several test files use this archive's ports, so they wait for each other.
  const ports = await waitForLock(portsLock);
  const folder = mkdtempSync(join(tmpdir(), 'first-network-'));
  const contents = await unpack<Contents>('network-version-1.tar.gz', folder);
  const anvil = await startChain(join(folder, 'chain.json'));
  const provider = new ChainProvider([`http://127.0.0.1:${CHAIN_PORT}`], 31337);
  await provider.send('anvil_setTime', [contents.endedAt + 1]);
  await provider.send('evm_mine', []);
  const home = join(folder, 'network');
  const running = new Map<string, Running>();
  const start = async (service: string): Promise<void> => {
    running.set(service, await startService(service, lock, () => undefined));
  };
  const stop = async (service: string): Promise<void> => {
    await running.get(service)?.stop();
    running.delete(service);
  };
  const startServices = async (proxies: number): Promise<void> => {
    const folders = networkFolders(home, { proxies, groups: [] });
    for (const service of [folders.pkg, ...folders.proxies]) await start(service);
  };
  const stopServices = async (): Promise<void> => {
    for (const service of running.keys()) await stop(service);
  };
  await startServices(3);
  const people: OpenHome[] = [];
  return {
    folder,
    home,
    contents,
    provider,
    start,
    stop,
    /** Opens the home of `owner` or `buyer`. */
    async open(name: string): Promise<OpenHome> {
      const openHome = await unlockMemberHome({ home: join(folder, name), lock, artifactFolder: join(home, 'artifacts') });
      people.push(openHome);
      return openHome;
    },
    /** Adds a version 2 market. Tests must reopen a member's home to see the new market. */
    async upgrade(): Promise<void> {
      await upgradeNetwork({ home, lock });
      await stopServices();
      await startServices(4);
    },
    /** Advances the chain's clock. */
    async wait(seconds: number): Promise<void> {
      await provider.send('evm_increaseTime', [seconds]);
      await provider.send('evm_mine', []);
    },
    async end(): Promise<void> {
      for (const openHome of people) await openHome.close().catch(() => undefined); // The test may have closed it already.
      await stopServices();
      provider.destroy();
      const exit = once(anvil, 'exit');
      anvil.kill('SIGTERM');
      await exit;
      ports.release();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

async function startChain(state: string) {
  const binary = foundryProgram('anvil');
  const child = spawn(binary, ['--port', String(CHAIN_PORT), '--load-state', state], { stdio: ['ignore', 'pipe', 'inherit'] });
  for await (const chunk of child.stdout as AsyncIterable<Buffer>) if (chunk.toString().includes('Listening on')) return child;
  throw new Error('anvil exited before it started listening');
}

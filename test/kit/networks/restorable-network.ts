/** A network with a verified chain that a test can back up and restore, and members whose programs keep running. */

import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Transaction } from 'ethers';
import type { Hex } from '../../../core/base/bytes.ts';
import type { Timers } from '../../../core/base/ports.ts';
import { english } from '../../../core/base/sentence.ts';
import { start as startValidator } from '../../../core/network/validator/validator.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { ChainIndex } from '../../../core/platform/chain/index/chain-index.ts';
import { waitUntilIncluded } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { Call, MemberEvents } from '../../../core/platform/member/work/member-context.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { startService } from '../../../core/program/launch/service-home.ts';
import { ReopeningProgram } from '../../../core/program/member/reopening-program.ts';
import { type NetworkOperator, openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { createCertifiedNetwork } from '../ledger/certified-network.ts';
import { cheapCost } from '../runner/cheap-passphrase.ts';
import { movableClock } from '../runner/shifted-clock.ts';

export const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
export const STARTING_WEI = 100n * 10n ** 18n;
/** For a minute after its own transaction, a member takes a shorter chain for a lagging node. */
const OUTAGE_MS = 120_000;

/** No task of a member pauses for longer than two seconds. */
const timers: Timers = {
  after(ms, callback) {
    const timer = setTimeout(callback, Math.min(ms, 2000));
    return () => clearTimeout(timer);
  },
};

function replaceFolder(from: string, to: string): void {
  rmSync(to, { recursive: true, force: true });
  cpSync(from, to, { recursive: true });
}

export type RestorableNetwork = Awaited<ReturnType<typeof startRestorableNetwork>>;
export type RunningMember = Awaited<ReturnType<RestorableNetwork['join']>>;

export async function startRestorableNetwork() {
  const folder = mkdtempSync(join(tmpdir(), 'restorable-'));
  const home = join(folder, 'network');
  const backup = join(folder, 'backup');
  const skip = movableClock(join(folder, 'clock'));
  const faults: unknown[] = [];
  const onFailure = (error: unknown) => void faults.push(error);
  const created = await createCertifiedNetwork({ home, lock, name: 'Restored network', proxies: 3, threshold: 2 }, onFailure);
  const { folders, nodes, config, network } = created;
  const { rpcUrl } = created.validator;
  const provider = new ChainProvider([rpcUrl], network.chain.chainId);
  const running: { stop(): Promise<void> }[] = [created.validator];
  const members: { stop(): Promise<void> }[] = [];
  /** What the services have logged since their start. */
  const events: string[] = [];
  let backupHeight = 0;

  async function startServices(): Promise<void> {
    for (const service of [folders.pkg, ...folders.proxies])
      running.unshift(await startService(service, lock, ({ event }) => events.push(event), onFailure));
  }

  async function copyWhileStopped(from: string, to: string): Promise<void> {
    for (const service of running.splice(0)) await service.stop();
    replaceFolder(from, to);
    skip(OUTAGE_MS);
    events.length = 0;
    running.push(await startValidator({ ...config, port: Number(new URL(rpcUrl).port) }));
    await startServices();
  }

  /** Approves the waiting applications. */
  async function admit(account: Hex): Promise<void> {
    const operator = await openNetworkOperator(home, (await networkIn(home)).network, lock);
    for (const { applicationId, state } of await operator.applications())
      if (state === 'pending') await operator.decide(applicationId, 'approve', '');
    await operator.fund(account, STARTING_WEI).finally(() => operator.close());
  }

  await startServices();
  return {
    folder,
    home,
    networkFile: folders.networkFile,
    provider,
    faults,
    admit,
    events,
    skip,

    async backUp(): Promise<void> {
      backupHeight = await provider.getBlockNumber();
      await copyWhileStopped(home, backup);
    },

    /** Returns the lost transactions. */
    async restore(): Promise<Transaction[]> {
      const lost = [];
      for (let height = backupHeight + 1; height <= (await provider.getBlockNumber()); height++)
        lost.push(...((await provider.getBlock(height, true))?.prefetchedTransactions ?? []));
      await copyWhileStopped(backup, home);
      return lost.map((transaction) => Transaction.from(transaction));
    },

    async replay(lost: readonly Transaction[]): Promise<void> {
      for (const { serialized } of lost) await waitUntilIncluded(provider, await provider.send('eth_sendRawTransaction', [serialized]));
    },

    wait: (seconds: number) => skip(1000 * seconds),

    async withOperator(work: (operator: NetworkOperator) => Promise<unknown>) {
      const operator = await openNetworkOperator(home, (await networkIn(home)).network, lock);
      return work(operator).finally(() => operator.close());
    },

    /** Reads the chain without asking a member. */
    async offers() {
      const index = new ChainIndex(provider, await networkIn(home), null);
      return (await index.offers({}).finally(() => index.close())).items;
    },

    /** The member's program is not started. */
    async join(name: string, roles: number) {
      const place = {
        home: join(folder, name),
        lock,
        artifactFolder: folders.artifacts,
        world: { timers },
        onUnreadable: onFailure,
      };
      const { openHome } = await createMemberHome({ ...place, networkFile: readFileSync(folders.networkFile, 'utf8') });
      const { address } = openHome.keysOf(0).account;
      const { applicationId } = await openHome.membership.apply({ name, contact: name, roles });
      await admit(address);
      await openHome.membership.enrol(1);
      await openHome.close();
      const notices: string[] = [];
      const host = {
        translate: english,
        log: (line: string) => (line.includes('fault: ') ? onFailure(line) : process.stdout.write(`${name}: ${line}\n`)),
        notify(event: keyof MemberEvents, value: unknown) {
          if (event === 'notice') notices.push(english((value as MemberEvents['notice']).title));
        },
      };
      let program: ReopeningProgram | undefined;
      const call: Call = (operation, request) => (program as ReopeningProgram).use((open) => open.call(operation, request, commandOptions));
      const member = {
        home: place.home,
        applicationId,
        address,
        notices,
        call,
        open: () => unlockMemberHome(place),
        backUp: () => replaceFolder(place.home, `${place.home}.backup`),
        restore: () => replaceFolder(`${place.home}.backup`, place.home),
        sentIn: (lost: readonly Transaction[]) => lost.filter(({ from }) => from?.toLowerCase() === address),
        async start(): Promise<void> {
          program = new ReopeningProgram(place, host, new Map(), onFailure);
          await program.open();
        },
        async stop(): Promise<void> {
          await program?.stop(async () => undefined);
          program = undefined;
        },
      };
      members.push(member);
      return member;
    },

    async end(): Promise<void> {
      provider.destroy();
      for (const part of [...members, ...running, ...nodes]) await part.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

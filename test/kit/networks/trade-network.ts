/** A test network with an owner and a buyer. The network's services run in this process, and tests can advance the chain's clock. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Hex } from '../../../core/base/bytes.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { createMemberHome, unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type Running, startService } from '../../../core/program/launch/service-home.ts';
import type { NetworkPlan } from '../../../core/program/operator/founding/creation.ts';
import { openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { startAnvil } from '../commands/command-line.ts';
import { cheapCost } from '../runner/cheap-passphrase.ts';
import { prepareNetwork } from './network-copies.ts';

const PROXIES = 4;
export const STARTING_WEI = 100n * 10n ** 18n;
const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };

export type TradeNetwork = Awaited<ReturnType<typeof startTradeNetwork>>;

export type TestLog = (event: string, data?: unknown) => void;

/** Starts the chain and the services. `log` receives the services' events. `nodeFor` can put another node in front of the chain. */
export async function startTradeNetwork(
  log: TestLog = () => undefined,
  nodeFor = (chainUrl: string) => chainUrl,
  { withQualityKey = false } = {},
) {
  const site = await startSite(log);
  const createOn = await prepareNetwork({ ...site.plan, withQualityKey });
  const network = await createOn(nodeFor(site.anvil.url));
  return runNetwork(site, network, async (applicationId, account) => {
    const operator = await openNetworkOperator(site.plan.home, network, lock);
    try {
      await operator.decide(applicationId, 'approve', '');
      await operator.fund(account, STARTING_WEI);
    } finally {
      await operator.close();
    }
  });
}

/** Starts the chain, and returns the settings (`plan`) for creating a network on that chain. */
export async function startSite(log: TestLog) {
  const folder = mkdtempSync(join(tmpdir(), 'trade-'));
  const anvil = await startAnvil();
  const plan: NetworkPlan = {
    home: join(folder, 'network'),
    lock,
    name: 'Trade network',
    externalChain: { rpcUrl: anvil.url, confirmations: 0 },
    chainId: 31337,
    groups: [],
    proxies: PROXIES,
    threshold: 2,
    firstPort: 0,
  };
  const running = new Map<string, Running>();
  const failures: unknown[] = [];
  const start = async (service: string): Promise<void> => {
    running.set(
      service,
      await startService(
        service,
        lock,
        ({ event, data }) => log(event, data),
        (error) => failures.push(error),
      ),
    );
  };
  const stop = async (service: string): Promise<void> => {
    await running.get(service)?.stop();
    running.delete(service);
  };
  const end = async (): Promise<void> => {
    for (const service of [...running.keys()]) await stop(service);
    await anvil.stop();
    rmSync(folder, { recursive: true, force: true });
    if (failures.length > 0) throw failures[0];
  };
  return { folder, anvil, plan, start, stop, end };
}
export type Site = Awaited<ReturnType<typeof startSite>>;

/** Starts the services of a new network, and adds an owner and a buyer. `admit` approves an applicant and funds the applicant's account. */
export async function runNetwork(site: Site, network: Network, admit: (applicationId: Hex, account: Hex) => Promise<void>) {
  const { folder, anvil, start, stop } = site;
  const { home } = site.plan;
  const folders = networkFolders(home, site.plan);
  for (const service of [folders.pkg, ...folders.proxies]) await start(service);
  const provider = new ChainProvider([anvil.url], 31337);
  const people: OpenHome[] = [];

  /** Creates a funded and enrolled member. To take the member offline, a test closes the returned `OpenHome`. */
  const person = async (name: string, roles: number): Promise<OpenHome> => {
    const config = { home: join(folder, name), lock, artifactFolder: folders.artifacts };
    const networkFile = await readFile(folders.networkFile, 'utf8');
    const { openHome } = await createMemberHome({ ...config, networkFile });
    people.push(openHome);
    const { applicationId } = await openHome.membership.apply({ name, contact: name, roles });
    await admit(applicationId, openHome.keysOf(0).account.address);
    await openHome.membership.enrol(1);
    return openHome;
  };

  return {
    folder,
    lock,
    network,
    anvil,
    services: { pkg: folders.pkg, proxies: folders.proxies },
    start,
    stop,
    owner: await person('owner', entityRoles.owner),
    buyer: await person('buyer', entityRoles.consumer),
    person,
    async reopen(name: string): Promise<OpenHome> {
      const openHome = await unlockMemberHome({ home: join(folder, name), lock, artifactFolder: folders.artifacts });
      people.push(openHome);
      return openHome;
    },
    /** Advances the chain's clock. */
    async wait(seconds: number): Promise<void> {
      await provider.send('evm_increaseTime', [seconds]);
      await provider.send('evm_mine', []);
    },
    async withOperator<Result>(work: (operator: Awaited<ReturnType<typeof openNetworkOperator>>) => Promise<Result>): Promise<Result> {
      const operator = await openNetworkOperator(home, network, lock);
      try {
        return await work(operator);
      } finally {
        await operator.close();
      }
    },
    async end(): Promise<void> {
      for (const openHome of people) await openHome.close().catch(() => undefined); // The test may have closed it already.
      provider.destroy();
      await site.end();
    },
  };
}

/** Writes a CSV file with temperatures from `first` to `first` + 10, and returns its path. */
export function writeReadings(path: string, rows: number, first = 20): string {
  const lines = Array.from({ length: rows }, (_, row) => {
    const time = new Date(Date.UTC(2026, 0, 1) + row * 60_000).toISOString();
    return `${time},${(first + (row % 100) / 10).toFixed(1)},${row % 7 === 0 ? 'idle' : 'running'}`;
  });
  writeFileSync(path, `time,temperature,state\n${lines.join('\n')}\n`);
  return path;
}

/** The simulated network: the real ledger behind two nodes that can lie, an authority and three storage nodes, all in this process. */

import { basename } from 'node:path';
import { ChainProvider } from '../../../core/adapters/chain/ethers-provider.ts';
import { ChainIndex } from '../../../core/adapters/chain/index/chain-index.ts';
import { HomeStore } from '../../../core/adapters/home/home-store.ts';
import { systemClock } from '../../../core/adapters/system/system-clock.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import type { Timers } from '../../../core/base/ports.ts';
import { startOpened } from '../../../core/services/launch/service-home.ts';
import { changeProxies } from '../../../core/services/operator/changes/proxies.ts';
import { openOwnAuthority } from '../../../core/services/operator/operator.ts';
import { ServiceScheduler } from '../../../core/services/scheduler/service-scheduler.ts';
import { createCertifiedNetwork } from '../../kit/certified-network.ts';
import { cheapCost } from '../../kit/cheap-passphrase.ts';
import type { Story } from './story.ts';

export const COIN = 10n ** 18n;
export const lock = { passphrase: 'a passphrase of the simulator', cost: cheapCost };

/** An authority or a storage node. */
export class Service {
  readonly name: string;
  /** The parent of the service's schedulers. */
  readonly scheduler: ServiceScheduler;
  readonly #home: string;
  readonly #story: Story;
  #running: { stop(): Promise<void> } | undefined;

  constructor(home: string, timers: Timers, story: Story) {
    this.name = basename(home);
    this.#home = home;
    this.#story = story;
    this.scheduler = new ServiceScheduler(({ event }) => story.addFault(event), { clock: systemClock, timers });
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  async start(): Promise<void> {
    this.#running ??= await startOpened(
      await HomeStore.open(this.#home, lock),
      ({ event, data }) => {
        const line = `${this.name} logs ${event} ${JSON.stringify(data)}`;
        if (event === 'request-failed') this.#story.addFault(line);
        else if (/judge|verdict/.test(event)) this.#story.add(line);
      },
      (error) => this.#story.addFault(`${this.name} fails: ${error}`),
      this.scheduler.world,
    );
  }

  async stop(): Promise<void> {
    await this.#running?.stop();
    this.#running = undefined;
  }
}

export type SimulatedNetwork = Awaited<ReturnType<typeof startNetwork>>;

export async function startNetwork(home: string, timers: Timers, story: Story) {
  const plan = { home, lock, name: 'Simulated network', proxies: 3, threshold: 2 };
  const onFailure = (error: unknown) => story.addFault(`the ledger fails: ${error}`);
  const { network, folders, validator, nodes } = await createCertifiedNetwork(plan, onFailure);
  const held = { network };
  const authority = new Service(folders.pkg, timers, story);
  const storageNodes = folders.proxies.map((folder) => new Service(folder, timers, story));
  const services = [authority, ...storageNodes];
  for (const service of services) await service.start();
  const index = new ChainIndex(new ChainProvider([validator.rpcUrl], network.chain.chainId), held, null);
  return {
    home,
    folders,
    held,
    validatorUrl: validator.rpcUrl,
    nodes,
    authority,
    storageNodes,
    services,
    /** The checks read the chain through this index, which no fault touches. */
    index,
    async confirmName(applicationId: Hex, name: string): Promise<void> {
      await (await openOwnAuthority(home, lock)).decideName({ applicationId, name, outcome: 'confirm', reason: '' });
    },
    /** Changes the threshold of the storage nodes, which needs a new market. */
    async addMarket(): Promise<void> {
      const threshold = held.network.threshold === 2 ? 1 : 2;
      held.network = (await changeProxies(home, lock, { join: [], retire: [], threshold })).network;
    },
    async stop(): Promise<void> {
      for (const service of services) await service.stop();
      index.close();
      index.provider.destroy();
      for (const node of [...nodes, validator]) await node.stop();
    },
  };
}

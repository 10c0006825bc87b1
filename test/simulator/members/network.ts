/** The simulated network: the real ledger without consensus, an authority and three storage nodes, all in this process. */

import { basename, join } from 'node:path';
import { providerOf } from '../../../core/adapters/chain/connect.ts';
import { ChainIndex } from '../../../core/adapters/chain/index/chain-index.ts';
import { HomeStore } from '../../../core/adapters/home/home-store.ts';
import { systemClock } from '../../../core/adapters/system/system-clock.ts';
import { fromHex } from '../../../core/base/bytes.ts';
import type { Timers } from '../../../core/base/ports.ts';
import { addressOfPrivateKey } from '../../../core/crypto/key-derivation.ts';
import { createGenesisDocument } from '../../../core/ledger/genesis.ts';
import { startOpened } from '../../../core/services/hosting/service-home.ts';
import { networkFolders } from '../../../core/services/network/folders.ts';
import { changeProxies } from '../../../core/services/operator/changes/proxies.ts';
import { createNetwork } from '../../../core/services/operator/founding/creation.ts';
import { openOperatorKeys } from '../../../core/services/operator/keys.ts';
import { start as startValidator } from '../../../core/services/validator/validator.ts';
import { cheapCost } from '../../kit/cheap-passphrase.ts';
import { alone } from '../../kit/local-proposer.ts';
import type { Story } from './story.ts';

export const COIN = 10n ** 18n;
export const lock = { passphrase: 'a passphrase of the simulator', cost: cheapCost };
const CHAIN_ID = 7331;
const shape = { proxies: 3, groups: [] };

/** An authority or a storage node. */
export class Service {
  readonly name: string;
  /** The background steps that are running. Each sets its next timer when it ends. */
  steps = 0;
  readonly #home: string;
  readonly #timers: Timers;
  readonly #story: Story;
  #running: { stop(): Promise<void> } | undefined;

  constructor(home: string, timers: Timers, story: Story) {
    this.name = basename(home);
    this.#home = home;
    this.#story = story;
    this.#timers = {
      after: (ms, callback) => {
        this.steps = Math.max(0, this.steps - 1);
        return timers.after(ms, () => {
          this.steps++;
          callback();
        });
      },
    };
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
      systemClock,
      this.#timers,
    );
  }

  async stop(): Promise<void> {
    await this.#running?.stop();
    this.#running = undefined;
    this.steps = 0;
  }
}

export type SimulatedNetwork = Awaited<ReturnType<typeof startNetwork>>;

export async function startNetwork(home: string, timers: Timers, story: Story) {
  const folders = networkFolders(home, shape);
  const operator = await HomeStore.openOrCreate(folders.operator, lock);
  const treasury = addressOfPrivateKey(fromHex((await openOperatorKeys(operator)).treasuryKey));
  await operator.close();
  const validator = await startValidator({
    folder: join(home, 'ledger'),
    genesis: createGenesisDocument({
      chainId: CHAIN_ID,
      timestampSeconds: Math.floor(Date.now() / 1000),
      development: true,
      alloc: { [treasury]: 1_000_000n * COIN },
    }),
    port: 0,
    order: alone,
    onFailure: (error) => story.addFault(`the ledger fails: ${error}`),
  });
  const externalChain = { rpcUrl: validator.rpcUrl, confirmations: 0 };
  const plan = { ...shape, home, lock, name: 'Simulated network', externalChain, chainId: CHAIN_ID, threshold: 2, firstPort: 0 };
  const held = { network: await createNetwork(plan) };
  const authority = new Service(folders.pkg, timers, story);
  const storageNodes = folders.proxies.map((folder) => new Service(folder, timers, story));
  const services = [authority, ...storageNodes];
  for (const service of services) await service.start();
  const index = new ChainIndex(providerOf(held.network), held, null);
  return {
    home,
    folders,
    held,
    authority,
    storageNodes,
    services,
    /** The checks read the chain through this index, which no fault touches. */
    index,
    /** Changes the threshold of the storage nodes, which needs a new market. */
    async addMarket(): Promise<void> {
      const threshold = held.network.threshold === 2 ? 1 : 2;
      held.network = (await changeProxies(home, lock, { join: [], retire: [], threshold })).network;
    },
    async stop(): Promise<void> {
      for (const service of services) await service.stop();
      index.close();
      index.provider.destroy();
      await validator.stop();
    },
  };
}

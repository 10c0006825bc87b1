/**
 * Simulates the companies that run the network in `vouchsafe demo --authorities`, and acts as their operators.
 * Each company has an *authority*, a key service that holds one share of the network's secret and runs in its own process.
 * The demo uses this class to found the network, and to stop, corrupt and replace authorities.
 */

import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { Wallet } from 'ethers';
import { fallBackTo } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { toHex } from '../base/bytes.ts';
import type { Clock } from '../base/ports.ts';
import { createQueue } from '../base/task-queue.ts';
import type { ChainAccount } from '../crypto/key-derivation.ts';
import { createMclEngine } from '../crypto/mcl-engine.ts';
import { createAuthorityHome } from '../network/authority/home.ts';
import { Shares } from '../network/authority/keeper/shares.ts';
import { providerOf } from '../platform/chain/connection/connect.ts';
import type { ChainProvider } from '../platform/chain/connection/ethers-provider.ts';
import { createAuthoritiesReader } from '../platform/chain/readers/ethers-authorities.ts';
import { sendAndWait } from '../platform/chain/transactions/ethers-transaction-sender.ts';
import { homeDocuments } from '../platform/home/home-documents.ts';
import { HomeStore } from '../platform/home/home-store.ts';
import { networkFolders } from '../platform/network-file/folders.ts';
import { networkIn, renewedNetwork } from '../platform/network-file/renewal.ts';
import type { AuthorityCard, Network } from '../platform/rules/network/network-file.ts';
import { systemWorld } from '../platform/scheduler/service-scheduler.ts';
import { systemClock } from '../platform/system/system-clock.ts';
import { type Running, startOpened } from '../program/launch/service-home.ts';
import { changeAuthorities } from '../program/operator/changes/authorities.ts';
import { createNetwork, type NetworkPlan } from '../program/operator/founding/creation.ts';
import { type NetworkOperator, openNetworkOperator, openOwnAuthority } from '../program/operator/operator.ts';
import { ready, spawnService, stopService } from './service-processes.ts';

export interface Company extends AuthorityCard {
  readonly home: string;
  readonly address: string;
}

export class DemoCompanies {
  /** The companies whose authorities are running. The first company also runs the validators and the storage nodes. */
  present: Company[] = [];
  readonly #plan: NetworkPlan;
  /** The authorities' log lines. */
  readonly #log: string[] = [];
  readonly #running = new Map<string, Pick<Running, 'stop'>>();
  readonly #failed = Promise.withResolvers<never>();
  readonly #stopped = new AbortController();
  #created = 0;
  #skippedMs = 0;

  constructor(plan: NetworkPlan) {
    this.#plan = plan;
  }

  /** Runs `work`, then stops all services. If a service fails, this method stops waiting for `work` and throws that error. */
  async run(work: () => Promise<void>): Promise<void> {
    try {
      await Promise.race([work(), this.#failed.promise]);
    } finally {
      this.#stopped.abort();
      for (const home of [...this.#running.keys()].reverse()) await this.#stop(home);
    }
  }

  async found(count: number): Promise<Network> {
    const plan = this.#plan;
    const first = await this.#create();
    const founders = await this.#addCompanies(count - 1);
    const mutex = createQueue();
    const onWaiting = () => void mutex(() => this.#approve()).catch(this.#failed.reject);
    const network = await createNetwork({ ...plan, founding: { founders, onWaiting }, signal: this.#stopped.signal });
    const { validators, pkg, proxies } = networkFolders(plan.home, plan);
    for (const home of validators.flat()) await this.#startHere(home, { nowMs: () => systemClock.nowMs() + this.#skippedMs });
    for (const home of proxies) await this.#startHere(home, systemClock);
    await this.#start(pkg);
    this.present.unshift(first);
    return network;
  }

  /** Runs `work` as the operator of the company in `home`. The default is the first company. */
  async withOperator<Result>(work: (operator: NetworkOperator) => Promise<Result>, home = this.#plan.home): Promise<Result> {
    const operator = await openNetworkOperator(home, (await renewedNetwork(home)).network, this.#plan.lock);
    return work(operator).finally(() => operator.close());
  }

  /** Awaits `proposing`, which makes a proposal. If the proposal still needs approvals, all running companies approve it. */
  async agreeTo(proposing: Promise<unknown>): Promise<void> {
    if (await isWaiting(proposing)) await this.#approve();
  }

  async lose(company: Company): Promise<void> {
    await this.#stop(join(company.home, 'pkg'));
    this.present = this.present.filter((other) => other !== company);
  }

  /** Replaces a company's share with a wrong value, so its authority sends false key parts. */
  async corrupt(company: Company): Promise<void> {
    const home = join(company.home, 'pkg');
    const engine = await createMclEngine();
    const { changes, shares } = await this.state();
    await this.#stop(home);
    const store = await HomeStore.open(home, this.#plan.lock);
    await new Shares(homeDocuments(store), engine).add(changes, shares, engine.g2).finally(() => store.close());
    await this.#start(home);
  }

  async replace(leaving: readonly Company[]): Promise<void> {
    const { home, lock } = this.#plan;
    this.present = this.present.filter((company) => !leaving.includes(company));
    const change = { add: await this.#addCompanies(leaving.length), remove: leaving.map(({ name }) => name) };
    await this.agreeTo(changeAuthorities(home, lock, change));
    await changeAuthorities(home, lock, change);
  }

  state() {
    return this.#onChain((provider, { pkg }) => createAuthoritiesReader(provider, pkg.enrolmentAddress, 0).state());
  }

  /** Moves the validators' clocks forward. `sender` then sends an empty transaction, because only a new block advances the chain's time. */
  async skip(seconds: number, sender: ChainAccount): Promise<void> {
    this.#skippedMs += seconds * 1000;
    await this.#onChain((provider) => sendAndWait(provider, new Wallet(toHex(sender.privateKey), provider), { to: sender.address }, 0));
  }

  /** Whether a judge has received the keys of a sold dataset, according to the authorities' logs. */
  hasComplaint(): boolean {
    return this.#log.some((line) => line.includes('complaint-stored'));
  }

  async #onChain<Result>(work: (provider: ChainProvider, network: Network) => Promise<Result>): Promise<Result> {
    const { network } = await networkIn(this.#plan.home);
    const provider = providerOf(network);
    return work(provider, network).finally(() => provider.destroy());
  }

  /** Creates and starts authorities that have not joined a network yet. Returns their addresses. */
  async #addCompanies(count: number): Promise<string[]> {
    for (let added = 0; added < count; added++) {
      const company = await this.#create();
      await this.#start(join(company.home, 'pkg'));
      this.present.push(company);
    }
    return this.present.slice(-count).map(({ address }) => address);
  }

  async #create(): Promise<Company> {
    const letter = String.fromCharCode('A'.charCodeAt(0) + this.#created++);
    const home = letter === 'A' ? this.#plan.home : join(this.#plan.home, '..', `company-${letter.toLowerCase()}`);
    const { card, address } = await createAuthorityHome({ home, lock: this.#plan.lock, name: `Company ${letter}`, port: 0 });
    return { ...card, home, address };
  }

  async #approve(): Promise<void> {
    for (const { home } of this.present) {
      const authority = await openOwnAuthority(home, this.#plan.lock);
      for (const { id, state } of await authority.approvals()) if (state === 'waiting') await authority.decide(id, 'approved');
    }
  }

  async #start(home: string): Promise<void> {
    const { lock } = this.#plan;
    assert('passphrase' in lock, 'the demo must use a passphrase');
    const child = spawnService('pkg', [home], lock.passphrase);
    this.#running.set(home, { stop: () => stopService(child) });
    createInterface(child.stdout as Readable).on('line', (line) => this.#log.push(line));
    await ready(child, 'authority');
  }

  /** Starts a service in this process instead of a child process, so the demo can control the validators' clocks. */
  async #startHere(home: string, clock: Clock): Promise<void> {
    const store = await HomeStore.open(home, this.#plan.lock);
    this.#running.set(home, await startOpened(store, () => undefined, this.#failed.reject, { ...systemWorld, clock }));
  }

  async #stop(home: string): Promise<void> {
    await this.#running.get(home)?.stop();
    this.#running.delete(home);
  }
}

/** Awaits `work`, which proposes an action. Returns whether that action still needs the signatures of other companies. */
export function isWaiting(work: Promise<unknown>): Promise<boolean> {
  return work.then(() => false, fallBackTo(true, 'AUTHORITIES_WAITING'));
}

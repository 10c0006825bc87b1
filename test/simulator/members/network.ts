/** The companies' network, and the steps that need several operators. */
import { cp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { isAppError } from '../../../core/base/app-error.ts';
import { type Hex, toHex } from '../../../core/base/bytes.ts';
import { proposeFounding, waitUntilFounded } from '../../../core/network/node/founding.ts';
import { plansAt } from '../../../core/network/node/plans.ts';
import type { PlanProgress } from '../../../core/network/rules/nodes/plan-progress.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { ChainIndex } from '../../../core/platform/chain/index/chain-index.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { changeProxies } from '../../../core/program/operator/changes/proxies.ts';
import { openNetworkOperator } from '../../../core/program/operator/operator.ts';
import type { Ask } from '../../kit/ledger/lying-node.ts';
import { Company, lock } from './company.ts';
import { routeChainCalls } from './link.ts';
import type { Story } from './story.ts';
import { happensSoon, pause, type VirtualTime } from './time.ts';

export const COIN = 10n ** 18n;
const FOUNDERS = 4;
/** Longer than the longest view timeout. */
const BLOCK_MS_MAX = 40_000;
/** Each step makes all servers poll. So it waits for their running tasks, but not for ever, because one may wait for a timer. */
const FLOW = { stepMs: 2500, ticksMin: 6, ticksMax: 40 };
/** Stands for any running validator. No call leaves the process. */
const CHECKS_URL = 'http://checks.invalid';

export class SimulatedNetwork {
  /** Includes a company that is joining, or that has left and still runs. */
  companies: Company[] = [];
  /** The newest network file. */
  held!: Awaited<ReturnType<typeof networkIn>>;
  /** The checks read the chain through this index, which no fault touches. */
  index!: ChainIndex;
  readonly #folder: string;
  readonly #time: VirtualTime;
  readonly #story: Story;
  #created = 0;

  constructor(folder: string, time: VirtualTime, story: Story) {
    this.#folder = folder;
    this.#time = time;
    this.#story = story;
    routeChainCalls((origin) => this.#endpointAt(origin));
  }

  get running(): Company[] {
    return this.companies.filter(({ isRunning }) => isRunning);
  }

  get faults(): string[] {
    return this.companies.flatMap(({ faults }) => faults);
  }

  /** Founds the network, unless VOUCHSAFE_SIMULATED_NETWORK names a folder that `saveTo` has written. */
  async start(): Promise<void> {
    const original = process.env.VOUCHSAFE_SIMULATED_NETWORK;
    await (original === undefined ? this.#found() : this.#copyFrom(original));
    this.#story.add('the companies have founded the network');
    await this.readAgain();
  }

  /** Stops the network, and saves its companies and its time. */
  async saveTo(original: string): Promise<void> {
    await this.stop();
    const partial = `${original}.partial`;
    for (const { name, home } of this.companies) await cp(home, join(partial, name), { recursive: true });
    await writeFile(join(partial, 'time'), String(Date.now()));
    await rename(partial, original);
  }

  /** The copy keeps the original's ports, because the genesis and the nodes' signed cards list them. */
  async #copyFrom(original: string): Promise<void> {
    this.#time.skip(Number(await readFile(join(original, 'time'), 'utf8')) - Date.now());
    while (this.companies.length < FOUNDERS) {
      const company = this.#newCompany();
      await cp(join(original, company.name), company.home, { recursive: true });
      await company.open();
    }
    await this.flowDuring(() => this.awaitConnections());
  }

  async #found(): Promise<void> {
    const founder = await this.addCompany();
    while (this.companies.length < FOUNDERS) await this.addCompany();
    const addresses = await Promise.all(this.companies.map((company) => company.address()));
    await this.flowDuring(async () => {
      await this.#approve((await proposeFounding({ home: founder.home, lock, addresses })).id);
      for (const { home } of this.companies) await waitUntilFounded({ home, lock });
    });
  }

  async addCompany(): Promise<Company> {
    const company = this.#newCompany();
    await company.create();
    return company;
  }

  #newCompany(): Company {
    const company = new Company(`company-${String(++this.#created).padStart(2, '0')}`, this.#folder, this.#time, this.#story);
    this.companies.push(company);
    return company;
  }

  async idle(): Promise<void> {
    for (const { scheduler } of this.running) await scheduler.idle();
  }

  /** Lets the servers' time pass by itself, for work in which the roles wait for each other. */
  async flowDuring<Result>(work: () => Promise<Result>): Promise<Result> {
    const working = work();
    const ended = working.then(() => 'ended');
    const nextStep = () => Promise.race([this.idle(), pause(FLOW.ticksMax)]).then(() => pause(FLOW.ticksMin));
    while ((await Promise.race([ended, nextStep()])) !== 'ended') this.#time.advanceServers(FLOW.stepMs);
    return working;
  }

  /** Has all operators approve the plan, and waits until their nodes have carried it out. */
  async carryOut(propose: () => Promise<PlanProgress | null>): Promise<void> {
    await this.flowDuring(async () => {
      const plan = await propose();
      if (plan === null) throw new Error('the plan changes nothing');
      await this.#approve(plan.id);
      for (const company of this.running) {
        const authority = await company.authority();
        const isDone = async () => (await plansAt(authority)).some(({ id, state }) => id === plan.id && state === 'done');
        await this.#until(`${company.name} finishes the plan`, isDone);
      }
    });
    await this.readAgain();
  }

  /** The authorities pay the coins once the member has enrolled. */
  async admit(applicationId: Hex, wei: bigint): Promise<void> {
    for (const { home } of this.companies) {
      const operator = await openNetworkOperator(home, this.held.network, lock);
      try {
        await operator.startingCoins.promise(applicationId, wei);
        await operator.decide(applicationId, 'approve', '');
      } finally {
        await operator.close();
      }
    }
  }

  awaitCoins(account: Hex): Promise<void> {
    const isPaid = async () => (await this.index.provider.getBalance(account)) > 0n;
    return this.flowDuring(() => this.#until('the starting coins arrive', isPaid));
  }

  async confirmName(applicationId: Hex, name: string): Promise<void> {
    for (const company of this.companies) {
      const authority = await company.authority();
      const isAsked = (await authority.names()).some((asked) => asked.applicationId === applicationId);
      if (isAsked) await authority.decideName({ applicationId, name, outcome: 'confirm', reason: '' });
    }
  }

  /** Changes the threshold of the storage nodes, which needs a new market. */
  async addMarket(threshold: number): Promise<void> {
    const change = () => changeProxies(this.#witness.home, lock, { join: [], retire: [], threshold });
    await this.flowDuring(() =>
      change().catch(async (error: unknown) => {
        if (!isAppError(error, 'AUTHORITIES_WAITING')) throw error;
        await this.#approve(error.data.proposal as Hex);
        await change();
      }),
    );
    await this.readAgain();
  }

  /** Forgets what the checks have read, after a change or a restore. */
  async readAgain(): Promise<void> {
    this.#closeIndex();
    const files = await Promise.all(this.running.map(({ home }) => networkIn(join(home, 'pkg'))));
    this.held = files.reduce((newest, file) => (file.network.serial > newest.network.serial ? file : newest));
    this.index = new ChainIndex(new ChainProvider([CHECKS_URL], this.held.network.chain.chainId), this.held, null);
  }

  /** Waits until the running companies have the same blocks. Returns their number. */
  async height(): Promise<number> {
    let heights: number[] = [];
    const areEqual = async () => {
      const replies = await Promise.allSettled(this.running.map(({ ask }) => ask({ method: 'eth_blockNumber', params: [] })));
      heights = replies.map((reply) => (reply.status === 'fulfilled' ? Number(reply.value) : Number.NaN));
      return heights.every((height) => height === heights[0]);
    };
    if (!(await happensSoon(areEqual, BLOCK_MS_MAX))) throw new Error(`the chain endpoints stay at the heights ${heights}`);
    return heights[0] as number;
  }

  /** Waits until the validators have noticed who has started or stopped. */
  async awaitConnections(): Promise<void> {
    await this.#until('the validators connect', async () => {
      const validators = this.running.flatMap((company) => company.validators);
      const keys = validators.map(({ key }) => key);
      return validators.every(({ peers }) => peers.every(({ name, isCaughtUp }) => isCaughtUp === keys.includes(name)));
    });
  }

  /** Sends a free transfer, and returns whether the chain records it. */
  async makesBlocks(withinMs = BLOCK_MS_MAX): Promise<boolean> {
    const { provider } = this.index;
    const wallet = new Wallet(toHex(systemRandom.bytes(32)));
    const transfer = { type: 0, chainId: this.held.network.chain.chainId, to: wallet.address, gasLimit: 21_000, gasPrice: 0 };
    await provider.send('eth_sendRawTransaction', [await wallet.signTransaction(transfer)]);
    return happensSoon(async () => (await provider.getTransactionCount(wallet.address)) > 0, withinMs);
  }

  async stop(): Promise<void> {
    this.#closeIndex();
    await Promise.all(this.companies.map((company) => company.stop()));
  }

  get #witness(): Company {
    return this.running[0] as Company;
  }

  #endpointAt(origin: string): Ask | undefined {
    if (origin === CHECKS_URL) return this.#witness.ask;
    const company = this.running.find(({ origins, isReachable }) => isReachable && origins.has(origin));
    return company && (async (call) => company.lie(call, company.ask));
  }

  async #approve(id: Hex): Promise<void> {
    for (const company of this.running) {
      const authority = await company.authority();
      await this.#until(`${company.name} approves`, async () => {
        const proposal = (await authority.history()).find((each) => each.id === id);
        if (proposal?.state === 'waiting') await authority.decide(id, 'approved');
        return proposal !== undefined;
      });
    }
  }

  /** A failed attempt is repeated, because services restart during a change. */
  async #until(what: string, attempt: () => Promise<boolean>): Promise<void> {
    let cause: unknown;
    const tolerate = (error: unknown) => {
      if (!isAppError(error)) throw error;
      cause = error;
      return false;
    };
    if (!(await happensSoon(() => attempt().catch(tolerate)))) throw new Error(`it never happens that ${what}`, { cause });
  }

  #closeIndex(): void {
    this.index?.close();
    this.index?.provider.destroy();
  }
}

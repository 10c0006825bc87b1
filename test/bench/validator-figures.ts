/**
 * Measures twelve complete validators (with EVM, vote logs and disks) from a client's point of view.
 * Measures the rate and latency of transfers, and the time to recover after a leader or a group is killed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { keccak256 } from 'ethers';
import type { Hex } from '../../core/base/bytes.ts';
import { makeValidators } from '../kit/consensus/validators.ts';
import { testWallet } from '../kit/ledger/ledger-network.ts';
import { ask, type SoakValidator, statusOf, type ValidatorProcess, ValidatorProcesses } from '../soak/validator-processes.ts';
import { type Spread, spreadOf } from './spread.ts';

const groups = [3, 3, 3, 3];
export const chainId = 7331;
export const accounts = 40;
const passphrase = 'correct horse battery staple';
/** These settings make the passphrase hash cheap, because the benchmark does not measure start-up. */
const cost = { memoryKibibytes: 64, passes: 1, lanes: 1 };
const batchCalls = 50;
const pollMs = 10;
const patienceMs = 600_000;
/** The measurement fails if no block becomes final for this long. */
const silenceMsMax = 120_000;

interface SignedTransfer {
  readonly account: number;
  readonly raw: string;
  readonly hash: Hex;
}

/** Signs transfers from each test account in turn. */
export class SignedTransfers {
  readonly #nonces = Array.from({ length: accounts }, () => 0);
  #next = 0;

  async sign(count: number): Promise<SignedTransfer[]> {
    const made: SignedTransfer[] = [];
    for (let index = 0; index < count; index++) {
      const account = this.#next++ % accounts;
      const nonce = this.#nonces[account] ?? 0;
      this.#nonces[account] = nonce + 1;
      const to = testWallet(accounts + 1).address;
      const fields = { type: 0, to, value: 1n, gasLimit: 21_000n, gasPrice: 0n, chainId, nonce };
      const raw = await testWallet(account).signTransaction(fields);
      made.push({ account, raw, hash: keccak256(raw) as Hex });
    }
    return made;
  }
}

/** A network of running validators, with clients that send transfers to those validators. */
export class MeasuredNetwork {
  readonly processes: ValidatorProcesses;
  readonly #folder: string;
  readonly #transfers = new SignedTransfers();

  private constructor(folder: string, processes: ValidatorProcesses) {
    this.#folder = folder;
    this.processes = processes;
  }

  static async start(perProcess: 'member' | 'group'): Promise<MeasuredNetwork> {
    const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-'));
    const wallets = Array.from({ length: accounts }, (_, index) => testWallet(index));
    const network = await makeValidators({ folder, groups, lock: { passphrase, cost }, wallets });
    const processes = new ValidatorProcesses({
      network,
      passphrase,
      perProcess,
      onLine: () => undefined,
      onEnd: (what) => {
        throw new Error(what);
      },
    });
    for (const process of processes.processes) processes.start(process);
    await processes.untilReady();
    return new MeasuredNetwork(folder, processes);
  }

  async stop(): Promise<void> {
    await this.processes.stopAll();
    rmSync(this.#folder, { recursive: true });
  }

  /**
   * Returns the number of transfers per second, measured from the first request until the last transfer is final. Each validator gets its
   * transfers from a separate client with separate accounts. A single client would wait for each response, which would limit the rate.
   */
  async throughput(count: number): Promise<number> {
    const made = await this.#transfers.sign(count);
    const left = new Set(made.map(({ hash }) => hash));
    const begunMs = performance.now();
    const following = await this.#follow((hashes) => {
      for (const hash of hashes) left.delete(hash);
      return left.size > 0;
    });
    const { members } = this.processes;
    const clients = members.map(async ({ rpcUrl }, client) => {
      const own = made.filter(({ account }) => account % members.length === client);
      for (let start = 0; start < own.length; start += batchCalls) await post(rpcUrl, own.slice(start, start + batchCalls));
    });
    await Promise.all(clients);
    return (1_000 * count) / ((await following.over) - begunMs);
  }

  /** Sends transfers at a fixed rate. Returns statistics of how many milliseconds a transfer took to become final. */
  async finality(perSecond: number, seconds: number): Promise<Spread> {
    const made = await this.#transfers.sign(Math.round(perSecond * seconds));
    const sentMs = new Map<Hex, number>();
    const taken: number[] = [];
    const following = await this.#follow((hashes) => {
      for (const hash of hashes) {
        const sent = sentMs.get(hash);
        if (sent !== undefined) taken.push(performance.now() - sent);
      }
      return taken.length < made.length;
    });
    const { members } = this.processes;
    const begunMs = performance.now();
    const sending: Promise<void>[] = [];
    for (const [index, transfer] of made.entries()) {
      await delay(Math.max(0, begunMs + (1_000 * index) / perSecond - performance.now()));
      sentMs.set(transfer.hash, performance.now());
      sending.push(post((members[index % members.length] as SoakValidator).rpcUrl, [transfer]));
    }
    await Promise.all(sending);
    await following.over;
    return spreadOf(taken);
  }

  /**
   * While the network is idle, kills the leader that would propose the next block, or that leader's whole group. Then sends one transfer,
   * and measures the milliseconds from the kill until that transfer is final. Finally restarts the killed validators.
   */
  async recovery(who: 'leader' | 'group', times: number): Promise<Spread> {
    const taken: number[] = [];
    for (let time = 0; time < times; time++) {
      const victims = await this.#victims(who);
      await Promise.all(victims.map((process) => this.processes.kill(process)));
      const begunMs = performance.now();
      const others = this.processes.members.filter(({ process }) => process.isReady);
      const [transfer] = (await this.#transfers.sign(1)) as [SignedTransfer];
      const following = await this.#follow((hashes) => !hashes.includes(transfer.hash), others[others.length - 1]);
      for (const { rpcUrl } of others.slice(0, 2)) await post(rpcUrl, [transfer]);
      taken.push((await following.over) - begunMs);
      for (const process of victims) this.processes.start(process);
      await this.processes.untilReady(victims);
      await this.#untilLevel();
    }
    return spreadOf(taken);
  }

  async #victims(who: 'leader' | 'group'): Promise<ValidatorProcess[]> {
    for (;;) {
      const statuses = await Promise.all(this.processes.members.map(async (member) => ({ member, status: await statusOf(member) })));
      const view = Math.max(...statuses.map(({ status }) => (status?.isViewEntered ? status.view : 0)));
      const group = statuses.filter(({ member }) => member.group === view % groups.length);
      if (who === 'group') return [...new Set(group.map(({ member }) => member.process))];
      const leader = group.find(({ status }) => status?.leader === status?.key);
      if (leader !== undefined) return [leader.member.process];
      await delay(pollMs);
    }
  }

  /** Waits until all validators have the same block height. */
  async #untilLevel(): Promise<void> {
    for (;;) {
      const statuses = await Promise.all(this.processes.members.map(statusOf));
      const heights = new Set(statuses.map((status) => status?.height));
      if (heights.size === 1 && !heights.has(undefined)) return;
      await delay(100);
    }
  }

  /**
   * Calls `onBlock` with the transactions of each new final block, until `onBlock` returns false.
   * The result's field `over` is a promise for the time of that last call.
   * By default, this method reads the blocks from the last validator in `processes.members`.
   * That validator's group proposes blocks only after a view change.
   */
  async #follow(
    onBlock: (hashes: readonly Hex[]) => boolean,
    { rpcUrl } = this.processes.members.at(-1) as SoakValidator,
  ): Promise<{ readonly over: Promise<number> }> {
    const first = Number(await ask<Hex>(rpcUrl, 'eth_blockNumber', [], patienceMs)) + 1;
    const follow = async (): Promise<number> => {
      let newsMs = performance.now();
      for (let height = first; ;) {
        const at = `0x${height.toString(16)}`;
        const block = await ask<{ transactions: Hex[] } | null>(rpcUrl, 'eth_getBlockByNumber', [at, false], patienceMs);
        if (block === null) {
          if (performance.now() - newsMs > silenceMsMax) throw new Error(`no block became final for ${silenceMsMax / 1_000} s`);
          await delay(pollMs);
          continue;
        }
        newsMs = performance.now();
        height++;
        if (!onBlock(block.transactions)) return newsMs;
      }
    };
    return { over: follow() };
  }
}

async function post(url: string, transfers: readonly { readonly raw: string }[]): Promise<void> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(transfers.map(({ raw }, id) => ({ jsonrpc: '2.0', id, method: 'eth_sendRawTransaction', params: [raw] }))),
    signal: AbortSignal.timeout(patienceMs),
  });
  for (const { error } of (await response.json()) as { error?: { message: string } }[])
    if (error !== undefined) throw new Error(error.message);
}

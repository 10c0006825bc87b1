/** Measures what a step costs each party: processor time, traffic, transactions and the node's disk. */
import { copyFileSync, existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Scene, Way } from './scene.ts';

type Counter = `${Way | 'node' | 'maker'}Seconds` | `${Way | 'disk'}Bytes` | 'clockSeconds' | 'transactions' | 'blocks';
export type Costs = Readonly<Record<Counter, number>>;
export type Meter = (step: () => Promise<unknown>) => Promise<Costs>;

function mapCosts(costs: Costs, change: (value: number, counter: Counter) => number): Costs {
  return Object.fromEntries(Object.entries(costs).map(([counter, value]) => [counter, change(value, counter as Counter)])) as Costs;
}

/** Returns the costs of one of `count` equal steps, without what the same time costs at rest. Counts of the chain stay whole. */
export function netCosts(costs: Costs, rest: Costs, count: number): Costs {
  const atRest = { ...rest, transactions: 0, blocks: 0, diskBytes: 0 };
  return mapCosts(costs, (value, counter) => (value - (atRest[counter] * costs.clockSeconds) / rest.clockSeconds) / count);
}

/** `observer` is a further member, through which the meter reads the chain between the steps. */
export async function createMeter({ programs, node, maker, sales, channel }: Scene, observer: OpenHome): Promise<Meter> {
  const identities = await Promise.all([maker, sales.run, channel.run].map(({ call }) => call('identity.get', {})));
  const accounts = identities.flatMap(({ pseudonyms }) => pseudonyms.map(({ address }) => address));
  const readStored = async () => {
    const chain = providerOf(observer.network, { access: observer.access });
    try {
      const nonces = await Promise.all(accounts.map((account) => chain.getTransactionCount(account)));
      const transactions = nonces.reduce((sum, nonce) => sum + nonce);
      return { transactions, blocks: await chain.getBlockNumber(), diskBytes: storedBytes(programs.at('node')) };
    } finally {
      chain.destroy();
    }
  };
  const readRunning = () => ({
    clockSeconds: performance.now() / 1000,
    nodeSeconds: node.usage().seconds,
    makerSeconds: maker.usage().seconds,
    salesSeconds: sales.run.usage().seconds,
    channelSeconds: channel.run.usage().seconds,
    salesBytes: sales.site.bytes(),
    channelBytes: channel.site.bytes(),
  });
  return async (step) => {
    // In this order, reading the chain does not count as the node's work.
    const before = { ...(await readStored()), ...readRunning() };
    await step();
    return mapCosts({ ...readRunning(), ...(await readStored()) }, (value, counter) => value - before[counter]);
  };
}

/** Adds up what lasts in a node's folder: its ledgers, its encrypted files and documents, and the rows of its databases. */
function storedBytes(folder: string): number {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return files.reduce((sum, { parentPath, name }) => {
    const path = join(parentPath, name);
    if (name === 'chain-index.sqlite') return sum + rowBytesOfCopy(path);
    if (name.endsWith('.sqlite')) return sum + rowBytes(path);
    return /\/(ledger|ciphertexts|documents)$/.test(parentPath) ? sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0) : sum;
  }, 0);
}

/** A service locks its index of the chain, so this reads a copy. */
function rowBytesOfCopy(path: string): number {
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-index-copy-'));
  try {
    for (const ending of ['', '-wal']) if (existsSync(path + ending)) copyFileSync(path + ending, join(folder, `copy${ending}`));
    return rowBytes(join(folder, 'copy'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A file grows by whole pages, which would distort a projection from a few steps. Nonces are left out, because they expire in minutes. */
function rowBytes(path: string): number {
  const database = new DatabaseSync(path, { readOnly: true, timeout: 5000 });
  try {
    return Number(database.prepare("SELECT TOTAL(payload) AS bytes FROM dbstat WHERE name NOT LIKE 'request_nonce%'").get()?.bytes);
  } finally {
    database.close();
  }
}

/** Measures the size of the index, a statement from it, and building it from a verified chain. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { providerOf } from '../../../core/adapters/chain/connect.ts';
import { ChainIndex } from '../../../core/adapters/chain/index/chain-index.ts';
import { IndexStore } from '../../../core/adapters/chain/index/index-store.ts';
import { readNetworkFile } from '../../../core/sharing/network-file.ts';
import { monthlyStatements, spanOfMonth } from '../../../core/sharing/settlement.ts';
import { feedEvents, feedNetwork } from '../../kit/feed-events.ts';
import { withFolder } from '../../kit/ledger-network.ts';
import { report } from '../figures.ts';
import { costOf } from './meter.ts';
import { foldersOf, withLedger } from './network.ts';

const FEEDS = 2;
const SALE_BYTES_MAX = 2500;

/** Returns whether the size meets its goal. `folder` has a filled network. */
export async function measureIndex(folder: string): Promise<boolean> {
  const year = await withFolder((home) => store(home, 365));
  const month = await withFolder((home) => store(home, 31));
  report('The index for one sale of a feed with four series', `${year.saleBytes.toFixed(0)} bytes`);
  const statements = `${month.statementMs.toFixed(0)} / ${year.statementMs.toFixed(0)} ms`;
  report("Processor time for one month's statement, in an index of 1 / 12 months", statements);
  const built = await withLedger(folder, 'http', () => withFolder((home) => build(home, foldersOf(folder).networkFile)));
  const costs = `${built.cpuMs.toFixed(0)} ms of processor time, ${(built.bytes / 1000).toFixed(0)} kB fetched`;
  report(`Building a verified index of ${built.blocks} blocks`, costs);
  return year.saleBytes <= SALE_BYTES_MAX;
}

async function build(home: string, file: string) {
  const { network } = readNetworkFile(readFileSync(file, 'utf8'));
  const provider = providerOf(network);
  const index = new ChainIndex(provider, { network }, home);
  const cost = await costOf(() => index.catchUp());
  const blocks = index.status().block;
  index.close();
  provider.destroy();
  return { ...cost, blocks };
}

async function store(home: string, days: number) {
  const path = join(home, 'index');
  const opened = IndexStore.open(path, feedNetwork);
  const hourly = feedEvents(FEEDS, 24 * days);
  for (let day = 0; day < days; day++) {
    const events = Array.from({ length: 24 }, () => hourly.next().value).flat();
    opened.append(events, events.at(-1).block, feedNetwork);
  }
  const statement = async () => monthlyStatements(opened.tables.payments(spanOfMonth('2026-01')).items, [], [], 0);
  let statementMs = Infinity;
  for (let run = 0; run < 10; run++) statementMs = Math.min(statementMs, (await costOf(statement)).cpuMs);
  opened.tables.file.close();
  return { saleBytes: statSync(path).size / (FEEDS * 24 * days), statementMs };
}

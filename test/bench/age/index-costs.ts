/** Measures the size of an index with a year of generated events, and one month's statement from it. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { monthlyStatements, spanOfMonth } from '../../../core/network/rules/settlement.ts';
import { IndexStore } from '../../../core/platform/chain/index/index-store.ts';
import { feedEvents, feedNetwork } from '../../kit/feeds/feed-events.ts';
import { withFolder } from '../../kit/ledger/ledger-network.ts';

const FEEDS = 2;
const SALE_BYTES_MAX = 2500;

/** Returns whether the size meets its goal. */
export async function measureIndex(): Promise<boolean> {
  const year = await withFolder((home) => store(home, 365));
  const month = await withFolder((home) => store(home, 31));
  console.log(`The index for one sale of a feed with four series: ${year.saleBytes.toFixed(0)} bytes. Goal: ${SALE_BYTES_MAX}`);
  const statements = `${month.statementMs.toFixed(0)} / ${year.statementMs.toFixed(0)} ms`;
  console.log(`Processor time for one month's statement, in an index of 1 / 12 months: ${statements}`);
  return year.saleBytes <= SALE_BYTES_MAX;
}

async function store(home: string, days: number) {
  const path = join(home, 'index');
  const opened = IndexStore.open(path, feedNetwork);
  const hourly = feedEvents(FEEDS, 24 * days);
  for (let day = 0; day < days; day++) {
    const events = Array.from({ length: 24 }, () => hourly.next().value).flat();
    opened.append(events, events.at(-1).block, feedNetwork);
  }
  let statementMs = Infinity;
  for (let run = 0; run < 10; run++) {
    const before = process.cpuUsage();
    monthlyStatements(opened.tables.payments(spanOfMonth('2026-01')).items, [], [], 0);
    const { user, system } = process.cpuUsage(before);
    statementMs = Math.min(statementMs, (user + system) / 1000);
  }
  opened.tables.file.close();
  return { saleBytes: statSync(path).size / (FEEDS * 24 * days), statementMs };
}

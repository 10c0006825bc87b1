/**
 * Measures the index of one checkout, which can be a released one, and prints the result as JSON.
 * Usage: index-costs.ts <checkout> [<network file> [no-gzip]]. Without a network file, it stores a year of generated sales.
 */
import { subscribe } from 'node:diagnostics_channel';
import { readFileSync, statSync } from 'node:fs';
import type { ClientRequest } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { readNetworkFile } from '../../../core/sharing/network-file.ts';
import { monthlyStatements, spanOfMonth } from '../../../core/sharing/settlement.ts';
import { feedEvents, feedNetwork } from '../../kit/feed-events.ts';
import { withFolder } from '../../kit/ledger-network.ts';
import { projectRoot } from '../../tidy/project.ts';
import { costOf } from './meter.ts';

const FEEDS = 2;
const HOURS = { month: 31 * 24, year: 365 * 24 };

const [checkout, networkFile, transport] = process.argv.slice(2) as [string, string?, string?];
if (transport === 'no-gzip')
  subscribe('http.client.request.created', (message) => (message as { request: ClientRequest }).request.removeHeader('accept-encoding'));
const isReleased = checkout !== projectRoot;
const load = (file: string) => import(pathToFileURL(join(checkout, 'core/adapters/chain', file)).href);

export type BuildCosts = Awaited<ReturnType<typeof build>>;
export type StoreCosts = Record<keyof typeof HOURS, Awaited<ReturnType<typeof store>>>;

const storeFor = (hours: number) => withFolder((home) => store(home, hours));
if (networkFile === undefined) console.log(JSON.stringify({ year: await storeFor(HOURS.year), month: await storeFor(HOURS.month) }));
else console.log(JSON.stringify(await withFolder((home) => build(home, networkFile))));

async function build(home: string, file: string) {
  const { network } = readNetworkFile(readFileSync(file, 'utf8'));
  const provider = (await load(isReleased ? 'ethers-provider.ts' : 'connect.ts')).providerOf(network);
  const index = new (await load('index/chain-index.ts')).ChainIndex(provider, { network }, home);
  const cost = await costOf(() => index.catchUp());
  const blocks: number = index.status().block;
  index.close();
  provider.destroy();
  return { ...cost, blocks };
}

async function store(home: string, hours: number) {
  const path = join(home, 'index');
  const opened = (await load('index/index-store.ts')).IndexStore.open(path, isReleased ? '' : feedNetwork);
  const hourly = feedEvents(FEEDS, hours);
  for (let day = 0; day < hours / 24; day++) {
    const events = Array.from({ length: 24 }, () => hourly.next().value).flat();
    opened.append(isReleased ? events.map(({ position: _, ...event }) => event) : events, events.at(-1).block, feedNetwork);
  }
  // The released program makes the statements of all months, and then picks one.
  const statement = async () => monthlyStatements(opened.tables.payments(isReleased ? {} : spanOfMonth('2026-01')).items, [], [], 0);
  let statementMs = Infinity;
  for (let run = 0; run < 10; run++) statementMs = Math.min(statementMs, (await costOf(statement)).cpuMs);
  opened.tables.file.close();
  return { saleBytes: statSync(path).size / (FEEDS * hours), statementMs };
}

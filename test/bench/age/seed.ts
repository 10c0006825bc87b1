/** Makes the real network from which all sales are copied: two companies, an owner, and three buyers with one delivery of each feed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createNode } from '../../../core/network/node/creation.ts';
import { HOUR_MS, hourOfLines } from '../../kit/feeds/feed-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { lock, type Programs } from './programs.ts';
import { paidSales } from './scene.ts';

export const companies = ['Alder', 'Birch'] as const;
export const buyers = ['buyer', 'second', 'third'] as const;
/** Feeds and subscriptions begin this many hours before the real delivery. The default retention keeps them all. */
const KEPT_HOURS = 2000;
/** The owner keeps a quarter of the generated periods. */
export const HOURS_MAX = 4 * KEPT_HOURS;
const SERIES = ['temperature', 'pressure', 'flow', 'power'];

interface Seed {
  readonly madeAtMs: number;
  readonly ownerPhrase: string;
}

export function seedIn(folder: string): Seed {
  return JSON.parse(readFileSync(join(folder, 'seed.json'), 'utf8'));
}

export function saveSeed(folder: string, seed: Seed): void {
  writeFileSync(join(folder, 'seed.json'), JSON.stringify(seed));
}

export async function makeSeed(programs: Programs, feeds: number): Promise<void> {
  await newNode(programs, 'Alder');
  const { address } = await newNode(programs, 'Birch');
  const { id } = await programs.run('Alder', 'node', 'found', address, '--no-wait');
  await approve(programs, 'Birch', id);
  await programs.run('Alder', 'node', 'found', address);
  const ownerPhrase = await admit(programs, 'owner');
  for (const name of buyers) await admit(programs, name);
  await sellOneHour(programs, feeds);
  await programs.stop();
  saveSeed(programs.folder, { madeAtMs: Date.now(), ownerPhrase });
}

export async function newNode(programs: Programs, name: string) {
  const { address } = await createNode({ lock, host: '127.0.0.1', port: 0, validatorPort: 0, home: programs.at(name), name });
  const program = programs.start(name, ['node', 'up']);
  await program.says(address);
  await program.says('"service":"pkg"');
  return { address, program };
}

export async function approve(programs: Programs, company: string, id: string): Promise<void> {
  while (!JSON.stringify(await programs.run(company, 'authorities', 'approve')).includes(id)) await delay(2000);
  await programs.run(company, 'authorities', 'approve', id);
}

/** Returns the member's recovery phrase. */
async function admit(programs: Programs, name: string): Promise<string> {
  const { applicationId, phrase } = await programs.run(name, 'join', '--network', programs.at('Alder/network.json'), '--name', name);
  await makeOpeningCheap(programs.at(name), lock.passphrase);
  for (const company of companies) await programs.run(company, 'member', 'approve', applicationId, '--coins', '500');
  await programs.run(name, 'identity', 'enrol', '--count', '1');
  return phrase;
}

async function sellOneHour(programs: Programs, feeds: number): Promise<void> {
  const members = ['owner', ...buyers].map((name) => programs.start(name, ['run']));
  for (const member of members) await member.says('ready: ');
  const port = await freePortsInARow(1);
  const { token } = await programs.run('owner', 'source', 'add', 'plant', `influx://127.0.0.1:${port}`);
  const hour = Math.floor(Date.now() / HOUR_MS) - 2;
  const timeAt = (hours: number) => new Date((hour + hours) * HOUR_MS).toISOString();
  for (let feed = 0; feed < feeds; feed++) {
    const write = (at: number) => sendLines({ port, token }, hourOfLines(at * HOUR_MS, 60).replaceAll('press ', `m${feed} `));
    await write(hour);
    const columns = ['--columns', ...SERIES.map((title) => `m${feed}.${title}=${title}`), '--between', 'temperature=0..100'];
    const periods = ['--period', '1h', '--from', timeAt(-KEPT_HOURS), '--grace', '1s', '--wait', '24h'];
    const terms = ['--price', '0.001', '--check-on-delivery'];
    const { link } = await programs.run('owner', 'feed', 'add', `m${feed}`, '--source', 'plant', ...columns, ...periods, ...terms);
    const wanted = ['--budget', '9', '--from', timeAt(-KEPT_HOURS), '--until', timeAt(240)];
    for (const buyer of buyers) await programs.run(buyer, 'subscription', 'add', link, ...wanted);
    await write(hour + 1);
    console.error(`Subscribed to ${feed + 1} of ${feeds} feeds.`);
  }
  while ((await paidSales(programs, 'owner')) < feeds * buyers.length) await delay(5000);
  await Promise.all(members.map((member) => member.rests().then(member.stop)));
}

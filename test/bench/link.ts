/**
 * Measures an owner and a buyer, each behind a link of 1 Mbit/s with a round trip of 600 ms, without loss. One company hosts the network.
 * Traffic counts whole IP packets in both directions. The timed commands have their keys, and the request is checked on delivery.
 * `--only` chooses one part: `keys`, `commands`, `upload` or `year`. The traffic for a key includes the command that needs it.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  fibre,
  type RemoteMember,
  RemoteNetwork,
  requestForTable,
  satellite,
  writeNoisyTable,
  writePlantYear,
} from '../kit/nodes/poor-link.ts';
import { figure } from './figures.ts';

const { only } = parseArgs({ options: { only: { type: 'string' } } }).values;
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-link-'));
const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;

/** Runs a command over the poor link. All other commands have a fast one. */
async function measure(member: RemoteMember, ...args: string[]) {
  member.setLink(satellite);
  const before = { ms: performance.now(), bytes: member.traffic() };
  const result = await member.cli(...args);
  const seconds = Math.round((performance.now() - before.ms) / 1000);
  const bytes = member.traffic() - before.bytes;
  member.setLink(fibre);
  console.log(`${args.slice(0, 2).join(' ')}: ${seconds} s, ${Math.round(bytes / 1000)} kB`);
  return result;
}

async function importTable(owner: RemoteMember, rows: number): Promise<string> {
  const file = join(folder, `table-${rows}.csv`);
  writeNoisyTable(file, rows);
  return (await owner.cli('dataset', 'import', file)).datasetId;
}

async function measureCommands(network: RemoteNetwork, owner: RemoteMember): Promise<void> {
  const buyer = await network.addComputer('buyer', fibre);
  await measure(buyer, ...(await network.invite(buyer)));
  const prepare = async (rows: number) => {
    const datasetId = await importTable(owner, rows);
    await owner.cli('dataset', 'publish', datasetId, '--no-proofs');
    return ['offer', 'make', (await buyer.cli(...requestForTable)).requestId, datasetId, '--whole'];
  };
  // A first offer fetches the keys.
  await owner.cli(...(await prepare(200)));
  const offer = await measure(owner, ...(await prepare(300)));
  await measure(buyer, 'purchase', 'accept', offer.offerId);
  await measure(buyer, 'purchase', 'confirm', offer.offerId);
}

async function measureKeys(network: RemoteNetwork, owner: RemoteMember): Promise<void> {
  const buyer = await network.addComputer('analyst', fibre);
  await buyer.cli(...(await network.invite(buyer)));
  const datasetId = await importTable(owner, 150);
  await owner.cli('dataset', 'publish', datasetId, '--no-proofs');
  const plain = requestForTable.filter((word) => word !== '--check-on-delivery');
  const requestsByKey = { requirement: requestForTable, readings: plain, quality: [...plain, '--max-flat', '5'] };
  owner.hasOwnCache = true;
  for (const [key, request] of Object.entries(requestsByKey)) {
    console.log(`The first offer that needs the key ${key}`);
    await measure(owner, 'offer', 'make', (await buyer.cli(...request)).requestId, datasetId, '--whole');
  }
}

async function measureUpload(owner: RemoteMember): Promise<void> {
  await measure(owner, 'dataset', 'publish', await importTable(owner, 94_000), '--no-proofs');
  console.log(`  The encrypted file has ${/Uploaded [\d.]+ of ([\d.]+ MB)/.exec(owner.errors)?.[1]}.`);
}

/** A new owner sells a year of 20 healthy sensors to a buyer with a fast link. The commands take the way of the app's defaults. */
async function measureYear(network: RemoteNetwork): Promise<void> {
  const file = join(folder, 'year.csv');
  const columns = writePlantYear(file).flatMap((name) => ['--column', name]);
  const buyer = await network.addComputer('insurer', fibre);
  await buyer.cli(...(await network.invite(buyer)));
  const { requestId } = await buyer.cli('request', 'publish', ...columns, '--healthy', '--min-days', '365', '--price', '5');
  const owner = await network.addComputer('plant', satellite);
  owner.hasOwnCache = true;

  const joining = await network.invite(owner);
  const begunMs = performance.now();
  await measure(owner, ...joining);
  const { datasetId } = await measure(owner, 'dataset', 'import', file);
  const { offerId } = await measure(owner, 'offer', 'make', requestId, datasetId);
  await buyer.cli('purchase', 'accept', offerId);
  await buyer.cli('purchase', 'confirm', offerId);
  const seconds = Math.round((performance.now() - begunMs) / 1000);
  console.log(`From the invitation to the payment: ${seconds} s. Goal: 360 s`);
  figure('A year of 20 healthy sensors, from the invitation to the payment', `${seconds} s, ${megabytes(owner.traffic())} of traffic`);
}

try {
  const network = await RemoteNetwork.start(folder);
  const owner = await network.addComputer('owner', fibre);
  await owner.cli(...(await network.invite(owner)));
  if (only === undefined || only === 'keys') await measureKeys(network, owner);
  if (only === undefined || only === 'commands') await measureCommands(network, owner);
  if (only === undefined || only === 'upload') await measureUpload(owner);
  if (only === undefined || only === 'year') await measureYear(network);
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}
process.exit(0);

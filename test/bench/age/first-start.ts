/** The first start of the programs on the generated sales. */
import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { validatorHomes } from '../../../core/network/company/node-folder.ts';
import { openLevelLedgerStore } from '../../../core/platform/ledger/level-ledger-store.ts';
import { removeSpare } from '../../../core/platform/ledger/spare-ledgers.ts';
import { usageOf } from '../feeds/usage.ts';
import type { Program, Programs } from './programs.ts';
import type { Note } from './results.ts';
import { copyIndex, INDEX, nodeIsReady, paidSales, serviceHomes, settleServices, startMember } from './scene.ts';
import { companies } from './seed.ts';

/** A buyer archives its deliveries if this many are waiting. */
const ARCHIVE_BATCH = 200;

export async function startFirst(programs: Programs, note: Note): Promise<void> {
  const nodes = await programs.holdingServices(() => buildIndexes(programs, note));
  await Promise.all(nodes.map(nodeIsReady));
  await Promise.all(['owner', 'buyer'].map((role) => startMemberFirst(programs, role, note)));
  const [{ seconds }] = await Promise.all([settleServices(nodes[0]), settleServices(nodes[1])]);
  note("The first start of a node's other services", seconds, 's');
  await programs.stop();
  await checkLedger(programs, note);
}

/** Runs a node's check without its pauses, and deletes the spares. All ledgers were equally long, so each node has chosen its first. */
async function checkLedger(programs: Programs, note: Note): Promise<void> {
  const [first = '', ...others] = validatorHomes;
  const store = await openLevelLedgerStore(programs.at('Alder', first, 'ledger'));
  const before = process.cpuUsage();
  assert(await store.check({}).finally(() => store.close()));
  const { user, system } = process.cpuUsage(before);
  note("The background check of a node's ledger", (user + system) / 1e6, 's');
  for (const company of companies) for (const home of others) await removeSpare(programs.at(company, home, 'ledger'));
}

/** The owner's program verifies the generated blocks on the way. Returns the nodes. */
async function buildIndexes(programs: Programs, note: Note): Promise<[Program, Program]> {
  const alder = programs.start('Alder', ['node', 'up']);
  const birch = programs.start('Birch', ['node', 'up']);
  await alder.says('"role":"validators"');
  await alder.says('"service":"validator"', 6);
  note("The first start of a node's validators", usageOf({ pid: alder.role('validators') }).seconds, 's');
  await birch.says('"service":"validator"', 6);
  rmSync(programs.at('owner', INDEX));
  const { seconds, bytes } = await programs.start('owner', ['request', 'browse']).cost();
  note('The index of a restored member', seconds, 's');
  note('The index of a restored member', bytes / 1e6, 'MB fetched', { order: 'linear' });
  for (const company of companies) for (const home of serviceHomes) copyIndex(programs, join(company, home));
  copyIndex(programs, 'buyer');
  return [alder, birch];
}

async function startMemberFirst(programs: Programs, role: string, note: Note): Promise<void> {
  const member = await startMember(programs, role);
  const purchases = () => readdirSync(programs.at(role)).filter((name) => name.startsWith('bought-')).length;
  await member.rests();
  await member.until(() => purchases() < ARCHIVE_BATCH, 10_000);
  await paidSales(programs, role);
  await member.rests();
  const { seconds, megabytes } = member.usage();
  note(`The ${role}'s first start`, seconds, 's');
  note(`The ${role}'s first start`, megabytes, 'MB of memory');
  await member.stop();
}

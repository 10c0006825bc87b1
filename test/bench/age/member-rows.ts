/** What age costs owners and buyers. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { reachRunning } from '../../../core/program/member/run/client.ts';
import { monthOf } from '../../../core/trade/operations/offer-states.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { weigh } from './folders.ts';
import { lock, type Program } from './programs.ts';
import { backUp, copyIndex, paidSales, type Scene, startMember, timed } from './scene.ts';
import { type Query, screensIn } from './screens.ts';
import { buyers, seedIn } from './seed.ts';

type Role = 'owner' | 'buyer';

const SAMPLES = 3;
const CROWD = 20;
const LATER_DATASETS = 20;
const constant = { times: 1.5 };
const fewCalls = { most: 10 };
const lists = {
  owner: ['status', 'statement', 'request browse', 'offer list', 'dataset list', 'catalogue list', 'feed list'],
  buyer: ['status', 'statement', 'request list', 'purchase list', 'subscription list'],
};

export async function home(scene: Scene, role: Role): Promise<void> {
  const { programs, note, sales } = scene;
  // This also checks the index, as after every copy.
  assert.equal(await paidSales(programs, role), role === 'owner' ? sales : sales / buyers.length);
  const { files, bytes } = weigh(programs.at(role));
  note(`The ${role}'s home`, files, 'files', role === 'buyer' ? { perSale: 0.1 } : undefined);
  note(`The ${role}'s home`, bytes / 1e6, 'MB');
  const member = await start(scene, role, `Starting the ${role}`);
  await showScreens(scene, role, member);
  await member.crash();
  await (await start(scene, role, `Starting the ${role} after a crash`)).stop();
}

async function start({ programs, note }: Scene, role: Role, what: string): Promise<Program> {
  const member = await startMember(programs, role);
  await member.rests();
  const { seconds, megabytes } = member.usage();
  note(what, seconds, 's', constant);
  note(what, megabytes, 'MB of memory', constant);
  return member;
}

async function showScreens({ programs, note }: Scene, role: Role, member: Program): Promise<void> {
  const running = await reachRunning(programs.at(role), lock, console.error);
  assert(running !== null);
  const screens = screensIn(monthOf(seedIn(programs.folder).madeAtMs / 1000));
  try {
    for (const [screen, queries] of Object.entries<readonly Query[]>(screens[role])) {
      const show = () => Promise.all(queries.map(([name, request]) => running.call(name, request)));
      await show();
      const before = await member.costSoFar();
      for (let sample = 0; sample < SAMPLES; sample++) await show();
      const after = await member.costSoFar();
      note(`The ${role}'s screen ${screen}`, (1000 * (after.seconds - before.seconds)) / SAMPLES, 'ms');
      note(`The ${role}'s screen ${screen}`, (after.calls - before.calls) / SAMPLES, 'calls', fewCalls);
    }
  } finally {
    await running.close();
  }
}

export async function commands({ programs, note }: Scene): Promise<void> {
  for (const [role, lines] of Object.entries(lists)) {
    // This brings the index up to date.
    await paidSales(programs, role);
    for (const line of lines) {
      const { seconds, calls } = await programs.start(role, line.split(' ')).cost();
      note(`The ${role}'s \`${line}\``, seconds, 's');
      note(`The ${role}'s \`${line}\``, calls, 'calls', fewCalls);
    }
  }
}

export async function backups(scene: Scene): Promise<void> {
  for (const role of ['owner', 'buyer']) await backUp(scene, role, `The ${role}'s backup`);
}

async function join({ programs }: Scene, name: string): Promise<void> {
  await programs.run(name, 'join', '--network', programs.at('Alder/network.json'), '--name', name);
  await makeOpeningCheap(programs.at(name), lock.passphrase);
}

export async function newMember(scene: Scene): Promise<void> {
  const { programs, note } = scene;
  await timed(scene, "A new member's application", () => join(scene, 'new'));
  const what = "A new member's first index";
  const { seconds, bytes } = await timed(scene, what, () => programs.start('new', ['request', 'browse']).cost());
  note(what, seconds, 's', { perSale: 0.0009 });
  note(what, bytes / 1e6, 'MB fetched', { order: 'linear' });
  note(what, weigh(programs.at('new')).bytes / 1e6, 'MB', { perSale: 0.00108 });
}

/** The members share one IP address, and therefore one budget at the nodes. */
export async function crowd(scene: Scene): Promise<void> {
  const names = Array.from({ length: CROWD }, (_, number) => `crowd-${number}`);
  for (const name of names) await join(scene, name);
  await timed(scene, `${CROWD} new members at once`, () => Promise.all(names.map((name) => scene.programs.run(name, 'request', 'browse'))));
}

export async function restore(scene: Scene): Promise<void> {
  const { programs, note, sales } = scene;
  const args = ['join', '--network', programs.at('Alder/network.json'), '--restore', '--phrase-fd', '0'];
  await programs.start('restored', args, `${seedIn(programs.folder).ownerPhrase}\n`).output();
  await makeOpeningCheap(programs.at('restored'), lock.passphrase);
  copyIndex(programs, 'restored');
  // This checks the copied index.
  await programs.run('restored', 'request', 'browse');
  const what = 'Restoring the owner from the phrase, after its index';
  const command = programs.start('restored', ['identity', 'restore', '--json', '--background']);
  note(what, (await timed(scene, what, command.cost)).seconds, 's', { order: 'constant' });
  assert.deepEqual(JSON.parse(await command.output()).missing.slice(0, 3), []);
  assert.equal(await paidSales(programs, 'restored'), sales);
  if (scene.size === 0) return;
  const datasets = () => readdirSync(programs.at('restored/datasets')).length;
  const before = datasets();
  const member = await startMember(programs, 'restored');
  await member.until(() => datasets() >= before + LATER_DATASETS);
  note(`The restored owner's start, until ${LATER_DATASETS} more datasets have followed`, member.usage().seconds, 's');
  await member.stop();
}

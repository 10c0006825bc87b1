/** What age costs a company. */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { usageOf } from '../feeds/usage.ts';
import { weigh } from './folders.ts';
import { backUp, copyIndex, type Scene, serviceHomes, settleServices, startNode, timed } from './scene.ts';
import { approve, newNode } from './seed.ts';

/** Storage nodes read each other's inventories within this time. */
const COPY_ROUND_MS = 15_000;

async function restart(scene: Scene, what: string): Promise<void> {
  scene.nodes.alder = await timed(scene, what, () => startNode(scene.programs, 'Alder'));
  scene.note(what, scene.nodes.alder.usage().seconds, 's', { times: 2 });
  const { seconds, calls } = await settleServices(scene.nodes.alder);
  scene.note(what, scene.nodes.alder.usage().megabytes, 'MB of memory');
  scene.note(`${what}: its authority and storage nodes until they rest`, seconds, 's', { times: 1.5 });
  scene.note(`${what}: its authority and storage nodes until they rest`, calls, 'calls');
}

export async function node(scene: Scene): Promise<void> {
  await scene.nodes.alder.stop();
  const megabytes = (pattern: RegExp) => weigh(scene.programs.at('Alder'), pattern).bytes / 1e6;
  scene.note("A node's ledgers", megabytes(/^validators\/.*ledger/), 'MB', { perSale: 0.01 });
  scene.note("The databases of a node's two storage nodes", megabytes(/^proxy-\d+\/proxy\.sqlite/), 'MB');
  scene.note("A node's indexes", megabytes(/index/), 'MB');
  await restart(scene, 'Restarting a node');
}

export async function nodeCrash(scene: Scene): Promise<void> {
  const before = await settleServices(scene.nodes.birch);
  await scene.nodes.alder.crash();
  await restart(scene, 'Restarting a node after a crash');
  await delay(COPY_ROUND_MS);
  const after = await settleServices(scene.nodes.birch);
  scene.note("The other company's authority and storage nodes after that crash", after.seconds - before.seconds, 's', { times: 1.5 });
}

export function nodeBackup(scene: Scene): Promise<void> {
  return backUp(scene, 'Alder', "A node's backup");
}

/** Changes the network, so it must be the last row. It ends when the new node has the ledger. */
export async function company(scene: Scene): Promise<void> {
  const { programs, note, size } = scene;
  // A short ledger is executed instead of copied.
  if (size === 0) return;
  const { address, program } = await newNode(programs, 'Cedar');
  for (const home of serviceHomes) copyIndex(programs, join('Cedar', home));
  const { id } = await programs.run('Alder', 'node', 'add', address, '--no-wait');
  for (const name of ['Birch', 'Cedar']) await approve(programs, name, id);
  await program.says('The ledger is far behind');
  const seconds = () => usageOf({ pid: program.role('validators') }).seconds;
  const before = seconds();
  const what = "A new company's copy of the ledger";
  await timed(scene, what, () => program.until(() => program.transcript().includes('The copy of the ledger is complete')));
  note(what, seconds() - before, 's', { perSale: 0.0025 });
}

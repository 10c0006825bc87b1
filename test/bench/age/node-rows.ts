/** What age costs a company. */
import assert from 'node:assert/strict';
import { usageOf } from '../feeds/usage.ts';
import { weigh } from './folders.ts';
import { backUp, type Scene, settleNode, startNode, timed } from './scene.ts';
import { approve, newNode } from './seed.ts';

async function restart(scene: Scene, what: string): Promise<void> {
  scene.node = await timed(scene, what, () => startNode(scene.programs, 'Alder'));
  scene.note(what, scene.node.usage().seconds, 's', { times: 2 });
  await settleNode(scene.programs, scene.node);
  const { seconds, megabytes } = scene.node.usage();
  scene.note(`${what}, with its background work`, seconds, 's');
  scene.note(`${what}, with its background work`, megabytes, 'MB of memory');
}

export async function node(scene: Scene): Promise<void> {
  await scene.node.stop();
  const megabytes = (pattern: RegExp) => weigh(scene.programs.at('Alder'), pattern).bytes / 1e6;
  scene.note("A node's ledgers", megabytes(/^validators\/.*ledger/), 'MB', { perSale: 0.01 });
  scene.note("The databases of a node's two storage nodes", megabytes(/^proxy-\d+\/proxy\.sqlite/), 'MB');
  scene.note("A node's indexes", megabytes(/index/), 'MB');
  await restart(scene, 'Restarting a node');
}

export async function nodeCrash(scene: Scene): Promise<void> {
  await scene.node.crash();
  const before = scene.peer.usage().seconds;
  await restart(scene, 'Restarting a node after a crash');
  await scene.peer.rests();
  scene.note("The other company's node meanwhile", scene.peer.usage().seconds - before, 's', { times: 1.5 });
}

export function nodeBackup(scene: Scene): Promise<void> {
  return backUp(scene, 'Alder', "A node's backup");
}

/** Changes the network, so it must be the last row. */
export async function company(scene: Scene): Promise<void> {
  const { programs, note } = scene;
  const { address, program } = await newNode(programs, 'Cedar');
  const { id } = await programs.run('Alder', 'node', 'add', address, '--no-wait');
  await timed(scene, 'A new company', async () => {
    for (const name of ['Birch', 'Cedar']) await approve(programs, name, id);
    assert.equal((await programs.run('Alder', 'node', 'add', address)).state, 'done');
    await program.says('caught-up');
  });
  note('A new company', program.usage().seconds, 's');
  const pid = Number(/"role":"validators","process":(\d+)/.exec(program.transcript())?.[1]);
  note("A new company's validators", usageOf({ pid }).seconds, 's', { perSale: 0.0025 });
}

/** A running network of one size. */
import { copyFileSync, rmSync } from 'node:fs';
import type { Program, Programs } from './programs.ts';
import type { Note } from './results.ts';

export interface Scene {
  readonly programs: Programs;
  /** The generated sales. */
  readonly size: number;
  /** The paid sales, generated and real. */
  readonly sales: number;
  /** The rows restart Alder's node. */
  readonly nodes: { alder: Program; readonly birch: Program };
  readonly note: Note;
}

/** A node of two companies has a front, an authority, two storage nodes and six validators. */
const SERVICES = 10;
export const INDEX = 'chain-index.sqlite';
export const serviceHomes = ['pkg', 'proxy-1', 'proxy-2'];

export async function startNode(programs: Programs, company: string): Promise<Program> {
  const node = programs.start(company, ['node', 'up']);
  await nodeIsReady(node);
  return node;
}

export async function nodeIsReady(node: Program): Promise<void> {
  await node.says(' ready {', SERVICES);
  await node.says('"role":"storage"');
}

export async function startMember(programs: Programs, name: string): Promise<Program> {
  const member = programs.start(name, ['run']);
  await member.says('ready: ');
  return member;
}

/** Waits until a node's authority and storage nodes rest, and returns their cost. The validators may still check their ledger. */
export async function settleServices(node: Program): Promise<{ seconds: number; calls: number }> {
  const ids = ['authority', 'storage'].map(node.role);
  await Promise.all(ids.map((id) => node.rests(id)));
  const costs = await Promise.all(ids.map((id) => node.costSoFar(id)));
  const total = (field: 'seconds' | 'calls') => costs.reduce((sum, cost) => sum + cost[field], 0);
  return { seconds: total('seconds'), calls: total('calls') };
}

/** Gives a closed home the owner's index. All homes have the same one, and building it is slow. */
export function copyIndex(programs: Programs, home: string): void {
  for (const ending of ['-wal', '-shm']) rmSync(programs.at(home, INDEX + ending), { force: true });
  copyFileSync(programs.at('owner', INDEX), programs.at(home, INDEX));
}

export async function paidSales(programs: Programs, name: string): Promise<number> {
  const months: { trades: number }[] = await programs.run(name, 'statement');
  return months.reduce((sum, { trades }) => sum + trades, 0);
}

/** Notes how long `work` takes by the clock. */
export async function timed<Result>({ note }: Scene, what: string, work: () => Promise<Result>): Promise<Result> {
  const begunMs = performance.now();
  const result = await work();
  note(what, (performance.now() - begunMs) / 1000, 's by the clock');
  return result;
}

export async function saveBackup(programs: Programs, home: string): Promise<{ seconds: number; megabytes: number }> {
  const file = programs.at(`${home}.backup`);
  rmSync(file, { force: true });
  const command = programs.start(home, ['backup', 'save', file, '--backup-passphrase-file', programs.at('passphrase'), '--json']);
  return { seconds: (await command.cost()).seconds, megabytes: JSON.parse(await command.output()).bytes / 1e6 };
}

/** Saves a backup, and notes its cost and size. */
export async function backUp({ programs, note }: Scene, home: string, what: string): Promise<void> {
  const { seconds, megabytes } = await saveBackup(programs, home);
  note(what, seconds, 's');
  note(what, megabytes, 'MB');
}

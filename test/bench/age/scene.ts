/** A running network of one size, with the programs of one checkout. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Program, Programs } from './programs.ts';
import type { Goal, Unit } from './results.ts';

export interface Scene {
  readonly programs: Programs;
  /** The paid sales, generated and real. */
  readonly sales: number;
  /** Alder's node. */
  node: Program;
  /** Birch's node. */
  readonly peer: Program;
  note(what: string, value: number, unit: Unit, goal?: Goal): void;
}

/** A node of two companies has a front, an authority, two storage nodes and six validators. */
const SERVICES = 10;
/** Background work after a start begins within this time. */
const BACKGROUND_MS = 12_000;

export async function startNode(programs: Programs, company: string): Promise<Program> {
  const node = programs.start(company, ['node', 'up']);
  await node.says(' ready {', SERVICES);
  return node;
}

export async function startMember(programs: Programs, name: string): Promise<Program> {
  const member = programs.start(name, ['run']);
  await member.says('ready: ');
  return member;
}

/** Waits for the end of a node's background work. The check of a ledger pauses often, so it can look like rest. */
export async function settleNode({ checkout }: Programs, node: Program): Promise<void> {
  await delay(BACKGROUND_MS);
  const checksInBackground = existsSync(join(checkout, 'core/services/validator/ledger-check.ts'));
  if (checksInBackground) await node.says('ledger-checked');
  await node.rests();
}

/** Runs a member until its index is complete, and its files no longer change in number. Returns its processor seconds. */
export async function settleMember(programs: Programs, name: string): Promise<number> {
  const member = await startMember(programs, name);
  await paidSales(programs, name);
  const files = () => readdirSync(programs.at(name)).length;
  for (let before = 0; files() !== before; await member.rests()) {
    before = files();
    await delay(BACKGROUND_MS);
  }
  const { seconds } = member.usage();
  await member.stop();
  return seconds;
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

/** Saves a backup, and notes its cost and size. */
export async function backUp({ programs, note }: Scene, home: string, what: string): Promise<void> {
  const words = ['backup', 'save', programs.at(`${home}.backup`), '--backup-passphrase-file', programs.at('passphrase'), '--json'];
  const command = programs.start(home, words);
  note(what, (await command.cost()).seconds, 's');
  note(what, JSON.parse(await command.output()).bytes / 1e6, 'MB');
}

/** Runs the model checker Spin on the models in ./model. It needs the programs `spin` and `gcc`. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import type { TraceEvent } from './vote-log-events.ts';

const run = promisify(execFile);
const locateModel = (name: string) => path.join(import.meta.dirname, 'model', `${name}.pml`);

/** Spin prints the assertion that has failed. The first of these variables that occurs in it gives the verdict. */
const violations = [
  ['hasReported', 'witness'],
  ['finalBlocks', 'fork'],
  ['freeView', 'signs again'],
  ['commitVoters', 'omits a vote'],
  ['requested', 'stall'],
] as const;

export interface Search {
  /** `safe` means that the search has visited every state. */
  readonly verdict: 'safe' | (typeof violations)[number][1];
  readonly states: number;
}

/** Searches all states of a model, or stops at the first violation. `defines` are like `UNSAFE=2`. Throws if the search is incomplete. */
export async function searchModel(name: 'view-change' | 'recovery' | 'progress', defines: readonly string[]): Promise<Search> {
  const cwd = mkdtempSync(path.join(tmpdir(), 'vouchsafe-spin-'));
  try {
    await run('spin', [...defines.map((define) => `-D${define}`), '-a', locateModel(name)], { cwd });
    await run('gcc', ['-w', '-O1', '-DSAFETY', '-DNOREDUCE', '-DMEMLIM=6000', '-o', 'pan', 'pan.c'], { cwd });
    // A group that has nothing left to do is no error, so -E ignores end states.
    const { stdout } = await run('./pan', ['-E', '-n', '-m10000', '-w24'], { cwd });
    const states = Number(/(\S+) states, stored/.exec(stdout)?.[1]);
    const assertion = /assertion violated.*/.exec(stdout)?.[0];
    const violation = violations.find(([variable]) => assertion?.includes(variable));
    if (violation !== undefined) return { verdict: violation[1], states };
    if (!stdout.includes('errors: 0') || /not completed|too small|MEMLIM bound/.test(stdout)) throw new Error(`no verdict:\n${stdout}`);
    return { verdict: 'safe', states };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** Returns "accepted N events", or "refused event N". */
export function replayEvents(events: readonly TraceEvent[]): string {
  // Spin takes some control characters for commands, so each value is shifted beyond them.
  const values = [...events, ['.', 0, 0, 0] as const].flatMap(([kind, ...rest]) => [
    kind.charCodeAt(0),
    ...rest.map((value) => value + 32),
  ]);
  if (values.some((value) => value < 32 || value > 254)) throw new Error('a value of the trace does not fit into a byte');
  const cwd = mkdtempSync(path.join(tmpdir(), 'vouchsafe-spin-'));
  const { stdout, error } = spawnSync('spin', [locateModel('trace')], { cwd, input: Uint8Array.from(values), encoding: 'utf8' });
  rmSync(cwd, { recursive: true });
  const output = stdout || String(error);
  return /accepted \d+ events|refused event \d+/.exec(output)?.[0] ?? output;
}

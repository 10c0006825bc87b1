/**
 * Tests that only one process at a time holds the set-up lock, even after a process is killed. The processes run in a copy of
 * scripts/setup. That copy has its own lock, so the tests never take the lock of the real checkout.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const scripts = path.resolve(import.meta.dirname, '../../../scripts');

/** A script that holds the lock briefly, and writes `enter` and `leave` to a journal. */
const visitor = `
import { appendFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { whileAlone } from './scripts/setup/set-up-lock.mjs';
await whileAlone(async () => {
  appendFileSync('journal', 'enter ' + process.pid + '\\n');
  await wait(20);
  appendFileSync('journal', 'leave ' + process.pid + '\\n');
});
`;

/**
 * A script that takes the lock, notifies the test and keeps running. With the argument `lend`, the script also shares the lock with a child
 * process.
 */
const squatter = `
import { spawn } from 'node:child_process';
import { whileAlone } from './scripts/setup/set-up-lock.mjs';
await whileAlone(async (lend) => {
  let child;
  if (process.argv[2] === 'lend') {
    // On Windows, only a detached child outlives its parent.
    child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { stdio: 'ignore', detached: true });
    lend(child.pid);
  }
  process.send(child?.pid ?? 0);
  await new Promise(() => setInterval(() => {}, 1000));
});
`;

let folder: string;
const started: ChildProcess[] = [];

function start(program: string, ...args: string[]): ChildProcess {
  const child = spawn(process.execPath, [path.join(folder, program), ...args], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  started.push(child);
  return child;
}

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-lock-'));
  cpSync(path.join(scripts, 'setup'), path.join(folder, 'scripts/setup'), { recursive: true });
  writeFileSync(path.join(folder, 'visitor.mjs'), visitor);
  writeFileSync(path.join(folder, 'squatter.mjs'), squatter);
});

afterEach(() => {
  for (const child of started.splice(0)) child.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

/** In the journal, each `enter` must be followed by the `leave` of the same process. */
function expectOneAtATime(visits: number) {
  const lines = readFileSync(path.join(folder, 'journal'), 'utf8').trim().split('\n');
  expect(lines).toHaveLength(2 * visits);
  for (let index = 0; index < lines.length; index += 2) {
    expect(lines[index]).toMatch(/^enter /);
    expect(lines[index + 1]).toBe(lines[index]!.replace('enter', 'leave'));
  }
}

test('processes that start together take the lock in turn', async () => {
  const codes = await Promise.all(Array.from({ length: 5 }, async () => (await once(start('visitor.mjs'), 'exit'))[0]));
  expect(codes).toEqual([0, 0, 0, 0, 0]);
  expectOneAtATime(5);
  expect(readdirSync(path.join(folder, 'build/setup/owners'))).toEqual([]);
});

test('a process that is killed while holding the lock does not block the next process', async () => {
  const owner = start('squatter.mjs');
  await once(owner, 'message');
  owner.kill('SIGKILL');
  await once(owner, 'exit');
  expect((await once(start('visitor.mjs'), 'exit'))[0]).toBe(0);
  expectOneAtATime(1);
});

test('a child process keeps the lock after its parent is killed', async () => {
  const owner = start('squatter.mjs', 'lend');
  const [orphan] = (await once(owner, 'message')) as [number];
  owner.kill('SIGKILL');
  await once(owner, 'exit');
  const next = start('visitor.mjs');
  const [announcement] = (await once(next.stdout!, 'data')) as [Buffer];
  expect(announcement.toString()).toContain(`waiting for another set-up of this checkout (process ${orphan})`);
  expect(existsSync(path.join(folder, 'journal'))).toBe(false);
  process.kill(orphan, 'SIGKILL');
  expect((await once(next, 'exit'))[0]).toBe(0);
  expectOneAtATime(1);
});

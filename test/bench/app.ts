/**
 * Compares our app with an empty Electron app. Goals: at most 1.3 times the empty app's start time, and 1.4 times its memory.
 * Measures the times of Chromium's first and largest contentful paint, and the memory (proportional set size) of all processes when idle.
 * The benchmark starts both apps as a user would. It connects a debugger only after an app has become idle.
 * Both apps run from source. If `npm run package` has built a package of our app, that package is measured too.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from '@playwright/test';
import { figure } from './figures.ts';

const ROUNDS = Number(process.argv[2] ?? 7);
const REST_MS = 10_000;
const project = fileURLToPath(new URL('../..', import.meta.url));
const packaged = join(project, 'build', 'package', 'linux-unpacked', 'vouchsafe');
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-app-'));

/** Creates the smallest app that opens a window. */
function emptyApp(): string {
  const place = join(folder, 'empty');
  mkdirSync(place);
  writeFileSync(join(place, 'package.json'), JSON.stringify({ name: 'empty', main: 'main.js' }));
  writeFileSync(join(place, 'index.html'), '<!doctype html><title>Empty</title><p>Empty</p>');
  writeFileSync(
    join(place, 'main.js'),
    `const { app, BrowserWindow } = require('electron');
     app.whenReady().then(() => new BrowserWindow({ width: 1280, height: 820 }).loadFile('index.html'));`,
  );
  return place;
}

interface Figures {
  readonly firstFrameMs: number;
  readonly wholeScreenMs: number;
  readonly memoryMiB: number;
}

/** Starts the program, waits until it is idle, measures it and stops it. Returns null if it did not become idle. */
async function measure([executable, ...args]: readonly string[], userData: string): Promise<Figures | null> {
  const { ELECTRON_RUN_AS_NODE: _, ...env } = process.env;
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : []; // Chromium's sandbox does not work for root.
  const begunMs = Date.now();
  const switches = [`--user-data-dir=${userData}`, '--password-store=basic', '--remote-debugging-port=0', ...sandbox];
  const child = spawn(executable as string, [...args, ...switches], {
    env,
    stdio: 'ignore',
  });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  try {
    await wait(REST_MS);
    const memoryMiB = processesBelow(child.pid as number).reduce((sum, pid) => sum + proportionalKibibytes(pid), 0) / 1024;
    const port = readFileSync(join(userData, 'DevToolsActivePort'), 'utf8').split('\n')[0];
    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`);
    // The debugger connects after the first paint, so read the paint times that Chromium recorded.
    const painted = await browser
      .contexts()[0]
      ?.pages()[0]
      ?.evaluate(async () => {
        const largest = await new Promise<number>((resolve) =>
          new PerformanceObserver((list) => resolve(list.getEntries().at(-1)?.startTime ?? Number.NaN)).observe({
            // The cast is needed because Node's types lack this Chromium entry type.
            type: 'largest-contentful-paint' as 'mark',
            buffered: true,
          }),
        );
        const first = performance.getEntriesByName('first-contentful-paint')[0]?.startTime ?? Number.NaN;
        return { firstMs: performance.timeOrigin + first, largestMs: performance.timeOrigin + largest };
      });
    await browser.close();
    // On a busy machine the app may have painted nothing yet. The app is then still starting, so the measurement is discarded.
    if (painted === undefined || !Number.isFinite(painted.firstMs)) return null;
    return { firstFrameMs: painted.firstMs - begunMs, wholeScreenMs: painted.largestMs - begunMs, memoryMiB };
  } finally {
    child.kill('SIGTERM');
    await ended;
  }
}

/** Returns the ids of the process and its descendants, from /proc. */
function processesBelow(pid: number): number[] {
  const parents = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        const fields = readFileSync(`/proc/${name}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
        return [[Number(name), Number(fields[1])] as const];
      } catch {
        return []; // The process has exited.
      }
    });
  const below = (parent: number): number[] => [
    parent,
    ...parents.filter(([, parentId]) => parentId === parent).flatMap(([child]) => below(child)),
  ];
  return below(pid);
}

/** Returns the memory that a process uses, in KiB. If n processes share a page, each process is charged 1/n of that page. */
function proportionalKibibytes(pid: number): number {
  try {
    return Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1] ?? Number.NaN);
  } catch (error) {
    // These errors mean that the process has exited.
    if ((error as NodeJS.ErrnoException).code === 'ESRCH' || (error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
}

function median(values: readonly number[]): number {
  return [...values].sort((left, right) => left - right)[Math.floor(values.length / 2)] ?? Number.NaN;
}

try {
  const candidates: Record<string, readonly string[]> = {
    empty: [process.execPath, emptyApp()],
    vouchsafe: [process.execPath, project],
    ...(existsSync(packaged) ? { 'vouchsafe, packaged': [packaged] } : {}),
  };
  const names = Object.keys(candidates);
  const figures = new Map<string, Figures[]>(names.map((name) => [name, []]));
  const userData = new Map(names.map((name) => [name, mkdtempSync(join(folder, 'user-data-'))]));
  // Round -1 is not counted. It only fills the disk cache and lets the apps do their first-run set-up.
  // The order of the apps is reversed in every second round.
  for (let round = -1; round < ROUNDS; round++) {
    for (const name of round % 2 === 0 ? names : names.toReversed()) {
      const found = await measure(candidates[name] as readonly string[], userData.get(name) as string);
      if (found === null) process.stderr.write(`${name} was not idle after ${REST_MS} ms; this start is left out\n`);
      else if (round >= 0) figures.get(name)?.push(found);
    }
  }
  const middle = (name: string, of: keyof Figures) => median((figures.get(name) ?? []).map((entry) => entry[of]));
  const row = (name: string, ...cells: readonly string[]) =>
    process.stdout.write(`${name.padEnd(22)}${cells.map((cell) => cell.padStart(23)).join('')}\n`);
  row(`medians of ${ROUNDS} starts`, 'first frame', 'whole screen', 'memory at rest');
  for (const name of names) {
    const cell = (of: keyof Figures, unit: string) => {
      const ratio = (middle(name, of) / middle('empty', of)).toFixed(2);
      return `${middle(name, of).toFixed(0)} ${unit}, ${ratio} times`;
    };
    row(name, cell('firstFrameMs', 'ms'), cell('wholeScreenMs', 'ms'), cell('memoryMiB', 'MiB'));
  }
  const summary = (name: string) => {
    const rounded = (of: keyof Figures) => middle(name, of).toFixed(0);
    return `first frame ${rounded('firstFrameMs')} ms, whole screen ${rounded('wholeScreenMs')} ms, ${rounded('memoryMiB')} MiB`;
  };
  figure('Starting the app', summary('vouchsafe'), `an empty Electron app: ${summary('empty')}`);
  row('goal', '1.30 times', '', '1.40 times');
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
}

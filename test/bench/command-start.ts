/**
 * Measures the processor time of commands that read the chain, beside the released program. It needs Linux.
 * The programs take turns. Each has its own copy of one home with the real passphrase hash, because their indexes differ.
 * `--no-package` leaves out the packaged apps.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { serve } from '../kit/command-line.ts';
import { releasedCheckout } from '../kit/released-program.ts';
import { storyServices } from '../kit/story-network.ts';
import { projectRoot } from '../tidy/project.ts';
import { figure } from './figures.ts';
import { processorSeconds } from './trade/meter.ts';

const ROUNDS = 15;
const release = 'c9ea441';
const passphrase = 'the passphrase of the benchmark';
const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-'));
/** A user's shell has neither of the first two variables. The third keeps Chromium's files out of the user's profile. */
const userEnvironment = { ...process.env, ELECTRON_RUN_AS_NODE: undefined, NODE_COMPILE_CACHE: undefined, XDG_CONFIG_HOME: folder };

type Program = readonly [file: string, ...args: string[]];

const launcherOf = (checkout: string): Program => ['node', join(checkout, 'scripts/vouchsafe.mjs')];

/** Runs the steps of `npm run package` that make the unpacked app. */
async function packagedApp(checkout: string): Promise<Program> {
  const output = mkdtempSync(join(folder, 'package-'));
  await run(process.execPath, ['electron/build.ts', '--package'], { cwd: checkout });
  await run(process.execPath, ['scripts/package/collect-artifacts.ts'], { cwd: checkout });
  const settings = [`-c.directories.output=${output}`, `-c.electronDist=${dirname(process.execPath)}`];
  await run('node', ['node_modules/electron-builder/cli.js', '--linux', 'dir', '--publish=never', ...settings], { cwd: checkout });
  const unpacked = process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`;
  return [join(output, unpacked, 'vouchsafe'), '--no-sandbox', '--headless'];
}

async function outputOf([file, ...args]: Program, line: string): Promise<string> {
  const env = { ...userEnvironment, ELECTRON_OVERRIDE_DIST_PATH: dirname(process.execPath) };
  const running = run(file, [...args, ...line.split(' '), '--json', '--passphrase-fd', '0'], { cwd: folder, env });
  running.child.stdin?.end(`${passphrase}\n`);
  return (await running).stdout;
}

async function secondsOf(program: Program, line: string): Promise<number> {
  const before = processorSeconds();
  await outputOf(program, line);
  return processorSeconds() - before;
}

async function compare(place: string, current: Program, released: Program): Promise<void> {
  for (const command of ['identity show', 'offer list']) {
    const line = `${command} --home copy`;
    const releasedLine = `${command} --home ada`;
    // This first call also fills the caches.
    assert.equal(await outputOf(current, line), await outputOf(released, releasedLine));
    const mean = { current: 0, released: 0 };
    for (let round = 0; round < ROUNDS; round++) {
      mean.current += (await secondsOf(current, line)) / ROUNDS;
      mean.released += (await secondsOf(released, releasedLine)) / ROUNDS;
    }
    const what = `\`${command}\` ${place}, processor time`;
    const ratio = (mean.current / mean.released).toFixed(2);
    const result = `${mean.current.toFixed(2)} s, ${release} ${mean.released.toFixed(2)} s, ratio ${ratio}`;
    process.stdout.write(`${what}: ${result}\n`);
    figure(what, result);
  }
}

try {
  const checkout = await releasedCheckout(release);
  const released = launcherOf(checkout);
  await outputOf(released, 'network create --home net --first-port 0');
  const network = await serve(['network', 'start', '--home', join(folder, 'net')], storyServices, { passphrase });
  try {
    const { applicationId } = JSON.parse(await outputOf(released, 'join --home ada --network net/network.json --name Ada'));
    await outputOf(released, `pkg approve ${applicationId} --network-home net`);
    await outputOf(released, 'identity enrol --home ada');
    cpSync(join(folder, 'ada'), join(folder, 'copy'), { recursive: true });
    await compare('in a checkout', launcherOf(projectRoot), released);
    if (!process.argv.includes('--no-package'))
      await compare('in the packaged app', await packagedApp(projectRoot), await packagedApp(checkout));
  } finally {
    await network.stop();
  }
} finally {
  rmSync(folder, { recursive: true });
}

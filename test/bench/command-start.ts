/**
 * Measures the processor time of commands that read the chain. It needs Linux.
 * The home has the real passphrase hash.
 * `--no-package` leaves out the packaged app.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { serve } from '../kit/commands/command-line.ts';
import { storyServices } from '../kit/networks/story-network.ts';
import { projectRoot } from '../tidy/project.ts';
import { figure } from './figures.ts';
import { processorSeconds } from './trade/meter.ts';

const ROUNDS = 15;
const passphrase = 'the passphrase of the benchmark';
const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-'));
/** A user's shell has neither of the first two variables. The third keeps Chromium's files out of the user's profile. */
const userEnvironment = { ...process.env, ELECTRON_RUN_AS_NODE: undefined, NODE_COMPILE_CACHE: undefined, XDG_CONFIG_HOME: folder };

type Program = readonly [file: string, ...args: string[]];

const launcher: Program = ['node', join(projectRoot, 'scripts/vouchsafe.mjs')];

/** Runs the steps of `npm run package` that make the unpacked app. */
async function packagedApp(): Promise<Program> {
  const output = mkdtempSync(join(folder, 'package-'));
  await run(process.execPath, ['electron/build.ts', '--package'], { cwd: projectRoot });
  await run(process.execPath, ['scripts/package/collect-artifacts.ts'], { cwd: projectRoot });
  const settings = [`-c.directories.output=${output}`, `-c.electronDist=${dirname(process.execPath)}`];
  await run('node', ['node_modules/electron-builder/cli.js', '--linux', 'dir', '--publish=never', ...settings], { cwd: projectRoot });
  const unpacked = process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`;
  return [join(output, unpacked, 'vouchsafe'), '--no-sandbox', '--headless'];
}

async function outputOf([file, ...args]: Program, line: string): Promise<string> {
  const running = run(file, [...args, ...line.split(' '), '--json', '--passphrase-fd', '0'], { cwd: folder, env: userEnvironment });
  running.child.stdin?.end(`${passphrase}\n`);
  return (await running).stdout;
}

async function measure(place: string, program: Program): Promise<void> {
  for (const command of ['identity show', 'offer list']) {
    const line = `${command} --home ada`;
    // This first call fills the caches.
    await outputOf(program, line);
    const before = processorSeconds();
    for (let round = 0; round < ROUNDS; round++) await outputOf(program, line);
    const result = `${((processorSeconds() - before) / ROUNDS).toFixed(2)} s of processor time`;
    console.log(`\`${command}\` ${place}: ${result}`);
    if (command === 'offer list' && program !== launcher) figure('One command, `offer list`', result);
  }
}

try {
  await outputOf(launcher, 'network create --home net --first-port 0');
  const network = await serve(['network', 'start', '--home', join(folder, 'net')], storyServices, { passphrase });
  try {
    const { applicationId } = JSON.parse(await outputOf(launcher, 'join --home ada --network net/network.json --name Ada'));
    await outputOf(launcher, `member approve ${applicationId} --network-home net`);
    await outputOf(launcher, 'identity enrol --home ada');
    await measure('in a checkout', launcher);
    if (!process.argv.includes('--no-package')) await measure('in the packaged app', await packagedApp());
  } finally {
    await network.stop();
  }
} finally {
  rmSync(folder, { recursive: true });
}

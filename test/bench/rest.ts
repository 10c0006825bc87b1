/**
 * Measures what a sole operator's network and a company's node cost while nobody trades.
 *
 * The node has six validators, an authority and two storage nodes.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { createNode } from '../../core/network/node/creation.ts';
import { jsonCli } from '../kit/commands/cli-member.ts';
import { begin } from '../kit/commands/command-line.ts';
import { usageOf } from './feeds/usage.ts';
import { figure } from './figures.ts';

const SERVICES = 17;
/** The compiler is still optimizing in the first minute. */
const WARM_UP_SECONDS = 90;
const SECONDS = 120;

const passphrase = 'the passphrase of a benchmark';
const cli = jsonCli({ passphrase });
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-rest-'));
const programs: ReturnType<typeof begin>[] = [];

function start(...args: string[]) {
  const program = begin(args, { passphrase });
  programs.push(program);
  return program;
}

async function startNetwork() {
  const home = join(folder, 'net');
  await cli('network', 'create', '--home', home, '--first-port', '0');
  const program = start('network', 'start', '--home', home);
  await program.says('ready: ', SERVICES);
  return program;
}

async function startNode(name: string) {
  const home = join(folder, name);
  const { address } = await createNode({ lock: { passphrase }, host: '127.0.0.1', port: 0, validatorPort: 0, home, name });
  const program = start('node', 'up', '--home', home);
  await program.says(address);
  await program.says('"service":"pkg"');
  return { home, address, program };
}

/** Two companies have the largest nodes. */
async function foundNodes() {
  const alder = await startNode('Alder');
  const birch = await startNode('Birch');
  const { id } = await cli('node', 'found', birch.address, '--no-wait', '--home', alder.home);
  while ((await cli('authorities', 'approve', '--home', birch.home)).length === 0) await delay(1000);
  await cli('authorities', 'approve', id, '--home', birch.home);
  await cli('node', 'found', birch.address, '--home', alder.home);
  return alder.program;
}

async function measure(what: string, program: { readonly pid: number }): Promise<string> {
  await delay(WARM_UP_SECONDS * 1000);
  const before = usageOf(program);
  await delay(SECONDS * 1000);
  const { seconds, megabytes } = usageOf(program);
  const percent = (100 * (seconds - before.seconds)) / SECONDS;
  const result = `${percent.toFixed(1)} % of a core, ${megabytes.reduce((sum, each) => sum + each)} MB`;
  console.log(`${what}: ${result}`);
  return result;
}

try {
  const network = await startNetwork();
  const node = await foundNodes();
  const [, ofNode] = await Promise.all([
    measure('A network at rest: 12 validators, an authority and 4 storage nodes', network),
    measure('A node at rest: 6 validators, an authority and 2 storage nodes', node),
  ]);
  figure('A node at rest', ofNode);
} finally {
  for (const program of programs) await program.end('SIGTERM');
  rmSync(folder, { recursive: true });
}

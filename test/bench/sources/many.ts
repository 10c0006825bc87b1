/** Measures the memory of the sources' processes when each machine has a source of its own. Needs Linux's /proc. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { admit, type CliMember, jsonCli } from '../../kit/commands/cli-member.ts';
import { begin, serve } from '../../kit/commands/command-line.ts';
import { HOUR_MS, hourOfLines } from '../../kit/feeds/feed-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { startOpcuaServer } from '../../kit/sources/opcua-server.ts';
import { usageOf } from '../feeds/usage.ts';
import { figure } from '../figures.ts';

/** In this time, a process returns the memory that its start has needed. */
const REST_MS = 45_000;
const SERVICES = 17;
const lock = { passphrase: 'the passphrase of a benchmark' };

/** The sources run under `vouchsafe run`, because only the bundled command line starts them from their bundle. */
export async function manySources(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-sources-'));
  const network = join(folder, 'net');
  try {
    await jsonCli(lock)('network', 'create', '--home', network, '--first-port', '0');
    const services = await serve(['network', 'start', '--home', network], SERVICES, lock);
    await measureKinds(network).finally(() => services.stop());
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureKinds(network: string): Promise<void> {
  const lastHourMs = (Math.floor(Date.now() / HOUR_MS) - 1) * HOUR_MS;
  const writeApi = await measure(network, 50, 'with the write API', async ({ cli }, name) => {
    const port = await freePortsInARow(1);
    const { token } = await cli('source', 'add', name, `influx://127.0.0.1:${port}`);
    await sendLines({ port, token }, hourOfLines(lastHourMs, 1));
  });
  const server = await startOpcuaServer();
  try {
    const { id } = server.add('Press/Heat', { value: 0 });
    const opcua = await measure(network, 8, 'for OPC UA', ({ cli }, name) =>
      cli('source', 'add', name, server.address, '--fingerprint', server.fingerprint, '--pick', id, '--no-test'),
    );
    figure('Memory of each source at rest', `${writeApi} MB with the write API; ${opcua} MB with OPC UA`);
  } finally {
    await server.stop();
  }
}

/** Returns the megabytes of one source. */
async function measure(
  network: string,
  count: number,
  kind: string,
  add: (owner: CliMember, name: string) => Promise<unknown>,
): Promise<number> {
  const owner = await admit(network, lock, `owner-${count}`, lock);
  const program = begin(['run', '--home', owner.home], lock);
  try {
    await program.says('ready: ');
    for (let machine = 0; machine < count; machine++) await add(owner, `m${machine}`);
    while ((await owner.cli('source', 'list')).some(({ readings }: { readings: number }) => readings === 0)) await delay(1000);
    await delay(REST_MS);
    const children = usageOf(program).megabytes.slice(1);
    const megabytes = children.reduce((sum, each) => sum + each);
    const perSource = Math.round(megabytes / count);
    console.log(`Memory of ${count} separate sources ${kind}, at rest: ${megabytes} MB, or ${perSource} MB each`);
    return perSource;
  } finally {
    await program.end('SIGTERM');
  }
}

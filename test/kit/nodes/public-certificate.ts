/**
 * Follows docs/operate/firewalls.md#a-public-certificate, with its own commands and Caddyfile.
 * Usage, through `playIsolated`: public-certificate.ts FOLDER new|switch. The output of each program is FOLDER/NAME.log.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { ready, stopService } from '../../../core/demo/service-processes.ts';
import { poll, retry } from '../../../core/platform/system/polling.ts';
import { sectionCommands } from '../commands/manual-commands.ts';
import { makeOpeningCheap } from '../runner/cheap-passphrase.ts';
import { fetchPebbleRoot, writeCaddySettings, writePebbleSettings } from './caddy.ts';
import { Machines } from './network-namespaces.ts';

const HOST = 'data.maker.example';
const ROWS = 40;
const passphrase = 'the passphrase of a test';
const patience = { everyMs: 3000, forMs: 4 * 60_000 };
const commandLine = join(import.meta.dirname, '../../../build/cli/main.js');

const [folder = '', mode] = process.argv.slice(2);
const machines = new Machines();
const withoutProxies = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/_proxy$/i.test(name)));
const env = { ...withoutProxies, SSL_CERT_FILE: join(folder, 'root.pem') };
const checked = (what: string) => void process.stdout.write(`${process.uptime().toFixed(0).padStart(4)} s  checked: ${what}\n`);
const onceUp = <Result>(attempt: () => Promise<Result>) => retry(attempt, () => true, patience);

function start(name: string, [program = '', ...args]: readonly string[]): ChildProcess {
  const child = spawn(program, args, { env, cwd: folder });
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => appendFileSync(join(folder, `${name}.log`), chunk));
  return child;
}

/** Each machine has one home, with the machine's name. */
function begin(machine: string, command: string): ChildProcess {
  const args = [...command.split(' '), '--home', machine, '--passphrase-fd', '0'];
  const child = start(machine, ['nsenter', ...machines.enter(machine, [process.execPath, commandLine, ...args])]);
  child.stdin?.end(`${passphrase}\n`);
  return child;
}

async function serve(machine: string, command: string): Promise<ChildProcess> {
  const child = begin(machine, command);
  await ready(child, machine, 1, /The node is running|^ready/gm);
  return child;
}

async function cli(machine: string, command: string) {
  const child = begin(machine, `${command} --json`);
  let output = '';
  child.stdout?.on('data', (chunk) => (output += chunk));
  const [code] = await once(child, 'close');
  assert.equal(code, 0, `${machine}: ${command}: ${output}`);
  return JSON.parse(output);
}

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  assert.ok(await poll(async () => (await isTrue()) || undefined, patience), `Never happened: ${what}`);
  checked(what);
}

/** Returns the first command of a section. The node runs without a service here, so `--no-start` is left out. */
function pageCommand(page: string, heading: string): string {
  const command = /^vouchsafe (node .*) --home server$/.exec(sectionCommands(page, heading)[0] ?? '')?.[1];
  assert.ok(command, `The section "${heading}" does not begin with a command for the node.`);
  return command.replace(' --no-start', '');
}

/** Returns when the presented certificate expires. Fails unless it is a valid one from Pebble. */
async function certificateEndMs(): Promise<number> {
  const socket = connect({ host: HOST, servername: HOST, port: 443, ca: readFileSync(env.SSL_CERT_FILE) });
  await once(socket, 'secureConnect');
  const endMs = Date.parse(socket.getPeerCertificate().valid_to);
  socket.destroy();
  return endMs;
}

async function startCaddy(machine: string, nodeHost = '127.0.0.1'): Promise<ChildProcess> {
  const caddy = start('caddy', ['nsenter', ...machines.enter(machine, writeCaddySettings(folder, nodeHost))]);
  await onceUp(certificateEndMs);
  checked('Caddy has a certificate');
  return caddy;
}

async function admit(machine: string): Promise<void> {
  machines.add(machine, [22]);
  const file = `${machine}.vouchsafe-invitation`;
  const { networkCode } = await cli('server', `node invite --for ${machine} --out ${file}`);
  assert.equal((await cli(machine, `join --network ${file} --network-code ${networkCode}`)).state, 'approved');
  await makeOpeningCheap(join(folder, machine), passphrase);
  checked(`${machine} is a member`);
}

async function shareTable(name: string, lowest: number): Promise<void> {
  const rows = Array.from({ length: ROWS }, (_, row) => `2024-03-01T10:${10 + row}:00Z,${lowest + row}\n`);
  writeFileSync(join(folder, `${name}.csv`), `time,Temperature (°C)\n${rows.join('')}`);
  const { datasetId } = await cli('acme', `dataset import ${name}.csv`);
  const { shareId } = await cli('acme', `share add ${datasetId} --with ${name} --out ${name}.vouchsafe-share`);
  await cli('office', `share accept ${name}.vouchsafe-share`);
  const share = async () => (await cli('office', 'share list')).find((each: { shareId: string }) => each.shareId === shareId);
  await until('the share has a code', async () => Boolean((await share()).code));
  await cli('acme', `share confirm ${shareId} --code ${(await share()).code}`);
  await until(`the table ${name} has arrived`, async () => (await share()).state === 'delivered');
  const { series } = await cli('office', `view purchase ${(await share()).offerId}`);
  assert.partialDeepStrictEqual(series, [{ count: ROWS, least: lowest }]);
}

async function hostNewNode(): Promise<void> {
  const caddy = await startCaddy('server');
  const node = await serve('server', pageCommand('docs/operate/host.md', 'Three commands'));
  const firstEndMs = await certificateEndMs();
  for (const member of ['acme', 'office']) {
    await admit(member);
    await serve(member, 'run');
  }
  assert.equal((await cli('server', 'node status')).reach.state, 'recent');
  await until('Caddy has renewed its certificate', async () => (await certificateEndMs()) > firstEndMs);
  await until('the first certificate has expired', async () => Date.now() > firstEndMs);
  await shareTable('after-renewal', 10);

  await Promise.all([caddy, node].map(stopService));
  const proxyAddress = machines.add('proxy', [443]);
  machines.name({ [HOST]: proxyAddress, node: '172.30.0.2' });
  machines.addAddress('server', '172.30.0.2/24');
  machines.addAddress('proxy', '172.30.0.3/24');
  await serve('server', pageCommand('docs/operate/firewalls.md', 'A proxy in another container'));
  await startCaddy('proxy', 'node');
  await shareTable('through-container', 20);
}

async function switchRunningNode(): Promise<void> {
  const expectAcmeAt = (origin: string) =>
    until(`acme works at ${origin}`, async () => {
      const { connection } = await cli('acme', 'status');
      const [own, published] = ['acme', 'server'].map((home) => readFileSync(join(folder, home, 'network.json'), 'utf8'));
      return connection.state === 'working' && own === published && own?.includes(`${origin}/authority`) === true;
    });
  const switchToCaddy = async () => {
    await cli('server', pageCommand('docs/operate/firewalls.md', 'Switch a running node'));
    const caddy = await startCaddy('server');
    await expectAcmeAt(`https://${HOST}`);
    return caddy;
  };

  // The first address stays among the former ones, and must not keep Caddy from port 443.
  await serve('server', `node up --found --name Maker --host ${serverAddress} --port 443`);
  await admit('acme');
  await cli('server', `node move --host ${HOST}`);
  await expectAcmeAt(`https://${HOST}`);
  await stopService(await switchToCaddy());
  checked('the switch from port 443');

  await cli('server', `node move --host ${HOST} --port 17800 --direct`);
  await cli('acme', 'network use server/network.json');
  await expectAcmeAt(`https://${HOST}:17800`);
  await switchToCaddy();
  checked('the switch from port 17800');
}

const serverAddress = machines.add('server', [443, 17_800]);
machines.name({ [HOST]: serverAddress });
start('pebble', writePebbleSettings(folder));
writeFileSync(env.SSL_CERT_FILE, await onceUp(fetchPebbleRoot));
await (mode === 'new' ? hostNewNode() : switchRunningNode());
process.exit(0);

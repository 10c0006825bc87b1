/**
 * Plays one company that hosts a network for two customers, each on a machine of its own and behind a firewall.
 * Usage, through `playIsolated`: lone-host.ts FOLDER direct|nginx. The output of each machine's commands is FOLDER/MACHINE.log.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { ready, stopService } from '../../../core/demo/service-processes.ts';
import { ownNodeCard } from '../../../core/network/company/node-folder.ts';
import { nodeAddress } from '../../../core/network/rules/nodes/card.ts';
import { issueCertificate, makeAuthority } from '../../../core/platform/http/certificates/certificate-authority.ts';
import { signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { poll } from '../../../core/platform/system/polling.ts';
import { fencedText, sectionText } from '../commands/manual-commands.ts';
import { operatorKey } from '../networks/network-file.ts';
import { makeOpeningCheap } from '../runner/cheap-passphrase.ts';
import { Machines, switchAddress } from './network-namespaces.ts';
import { writeNginxSettings } from './nginx-settings.ts';

const FIRST_NAME = 'data.maker.example';
const SECOND_NAME = 'share.maker.example';
const WEB_PROXY_PORT = 3128;
const VALIDATOR_PORT = 17_801;
const ROWS = 40;
const passphrase = 'the passphrase of a test';
const patience = { everyMs: 5000, forMs: 5 * 60_000 };
const commandLine = join(import.meta.dirname, '../../../build/cli/main.js');

const [folder = '', mode] = process.argv.slice(2);
const machines = new Machines();
const running: ChildProcess[] = [];
const environments: Record<string, NodeJS.ProcessEnv> = { bolt: { HTTPS_PROXY: `http://${switchAddress}:${WEB_PROXY_PORT}` } };
const sharedEnvironment = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/_proxy$/i.test(name)));
const note = (line: string) => void process.stdout.write(`${process.uptime().toFixed(0).padStart(4)} s  ${line}\n`);
const networkFileOf = (machine: string) => join(folder, machine, 'network.json');
const networkText = (machine: string) => readFileSync(networkFileOf(machine), 'utf8');

function spawnOn(machine: string, command: readonly string[]): ChildProcess {
  const child = spawn('nsenter', machines.enter(machine, command), { env: { ...sharedEnvironment, ...environments[machine] } });
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => appendFileSync(join(folder, `${machine}.log`), chunk));
  return child;
}

/** Each machine has one home, with the machine's name. */
function begin(machine: string, args: readonly string[]): ChildProcess {
  const child = spawnOn(machine, [process.execPath, commandLine, ...args, '--home', join(folder, machine), '--passphrase-fd', '0']);
  child.stdin?.end(`${passphrase}\n`);
  return child;
}

async function serve(machine: string, args: readonly string[]): Promise<ChildProcess> {
  const child = begin(machine, args);
  running.push(child);
  await ready(child, machine, 1, /The node is running|^ready/gm);
  return child;
}

/** Runs a command to its end, and returns its exit status and its JSON. */
async function attempt(machine: string, ...args: string[]) {
  const child = begin(machine, [...args, '--json']);
  let output = '';
  child.stdout?.on('data', (chunk) => (output += chunk));
  const [code] = await once(child, 'close');
  return { code, output, result: JSON.parse(output) };
}

async function cli(machine: string, ...args: string[]) {
  const { code, output, result } = await attempt(machine, ...args);
  assert.equal(code, 0, `${machine}: ${args.join(' ')}: ${output}`);
  return result;
}

async function until<Found>(what: string, find: () => Promise<Found | undefined | null | false>): Promise<Found> {
  const found = await poll(async () => (await find()) || undefined, patience);
  assert.ok(found, `Never happened: ${what}`);
  note(`checked: ${what}`);
  return found;
}

/** A company's web proxy, which allows only port 443. Returns the places that it was asked for. */
async function startWebProxy(): Promise<Set<string>> {
  const asked = new Set<string>();
  const proxy = createServer().on('connect', ({ url = '' }, client) => {
    asked.add(url);
    client.on('error', () => client.destroy());
    const [host, port] = url.split(':');
    if (port !== '443') return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    const server = connect({ host, port: 443 }, () => {
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      client.pipe(server).pipe(client);
    });
    server.on('error', () => client.end('HTTP/1.1 502 Bad Gateway\r\n\r\n'));
  });
  await once(proxy.listen(WEB_PROXY_PORT, switchAddress).unref(), 'listening');
  return asked;
}

/** Puts nginx before the node, with a certificate that the members' computers trust. */
function startNginx(): void {
  const authority = makeAuthority();
  const { cert, key } = issueCertificate(authority, FIRST_NAME);
  const files = { certificate: join(folder, 'nginx.pem'), privateKey: join(folder, 'nginx.key') };
  writeFileSync(files.certificate, cert);
  writeFileSync(files.privateKey, key);
  writeFileSync(join(folder, 'root.pem'), authority.cert);
  sharedEnvironment.SSL_CERT_FILE = join(folder, 'root.pem');
  // The namespace has no other user.
  running.push(spawnOn('server', ['nginx', '-g', 'user root;', ...writeNginxSettings(folder, '443', files, 17_800)]));
}

/** Runs the health check of the manual's Compose file, and returns its exit status. */
async function healthCheck(): Promise<number> {
  const composeFile = fencedText(sectionText('docs/operate/other-set-ups.md', 'Run in a container'), 'yaml');
  const script = JSON.parse(/- --eval\n +- (".*")/.exec(composeFile)?.[1] ?? '');
  return (await once(spawnOn('server', [process.execPath, '--eval', script]), 'close'))[0];
}

/** One command invites all of them. Returns their running programs. */
async function admit(members: readonly string[]): Promise<ChildProcess[]> {
  const list = join(folder, 'customers.csv');
  writeFileSync(list, ['name', ...members, ''].join('\n'));
  const { networkCode, invitations } = await cli('server', 'node', 'invite', '--list', list, '--out', join(folder, 'invitations'));
  return Promise.all(
    members.map(async (machine, position) => {
      const joined = await cli(machine, 'join', '--network', invitations[position].file, '--network-code', networkCode);
      assert.equal(joined.state, 'approved');
      note(`${machine} is a member`);
      await makeOpeningCheap(join(folder, machine), passphrase);
      return serve(machine, ['run']);
    }),
  );
}

let datasets = 0;

/** The maker's office shares a new dataset. Returns a function that checks the customer's chart. */
async function share(customer: string): Promise<() => Promise<void>> {
  const number = ++datasets;
  const lowest = 10 * number;
  const rows = Array.from({ length: ROWS }, (_, row) => `2024-03-01T10:${10 + row}:00Z,${lowest + row}\n`);
  const [table, file] = ['csv', 'vouchsafe-share'].map((ending) => join(folder, `press-${number}.${ending}`)) as [string, string];
  writeFileSync(table, `time,Temperature (°C)\n${rows.join('')}`);
  const { datasetId } = await cli('office', 'dataset', 'import', table);
  const { shareId } = await cli('office', 'share', 'add', datasetId, '--with', `${customer} ${number}`, '--out', file);
  await cli(customer, 'share', 'accept', file);
  const seen = async () => (await cli(customer, 'share', 'list')).find((each: { shareId: string }) => each.shareId === shareId);
  const code = await until(`${customer} has a code`, async () => (await seen()).code);
  await cli('office', 'share', 'confirm', shareId, '--code', code);
  const { offerId } = await until(`the data has arrived at ${customer}`, () => seen().then((each) => each.state === 'delivered' && each));
  const checkChart = async () => {
    const [series] = (await cli(customer, 'view', 'purchase', offerId)).series;
    assert.partialDeepStrictEqual(series, { count: ROWS, least: lowest, greatest: lowest + ROWS - 1 });
    note(`checked: ${customer} sees its chart`);
  };
  await checkChart();
  return checkChart;
}

async function checkLoneServer(): Promise<void> {
  assert.deepEqual(machines.publicPorts('server'), [443]);
  assert.equal(globSync('**/ledger', { cwd: join(folder, 'server') }).length, 2);
  const status = await until('trading is possible, and the server was reached from outside', async () => {
    const seen = await cli('server', 'node', 'status');
    return seen.trading === 'possible' && seen.reach.state === 'recent' && seen;
  });
  assert.partialDeepStrictEqual(status, { companies: [{ state: 'working', isConfirmed: true }], switchOff: { answer: 'no' } });
  assert.equal(machines.refusedCalls('server'), 0, 'the server has dialled its own public port');
  note('checked: the server has one public port and two ledgers');
}

async function checkRefused(file: string, code: string): Promise<void> {
  const before = networkText('bolt');
  assert.equal((await attempt('bolt', 'network', 'use', file)).result.error?.code, code);
  assert.equal(networkText('bolt'), before);
}

/** Acme runs and follows. Bolt is switched off until the old name is gone, and takes the file. */
async function move(boltsProgram: ChildProcess): Promise<void> {
  const [oldFile, forgedFile] = [join(folder, 'old.json'), join(folder, 'forged.json')];
  writeFileSync(oldFile, networkText('server'));
  await stopService(boltsProgram);
  machines.name({ [FIRST_NAME]: serverAddress, [SECOND_NAME]: serverAddress });
  await cli('server', 'node', 'move', '--host', SECOND_NAME);
  const hasFollowed = (machine: string) => networkText(machine).includes(SECOND_NAME) && networkText(machine) === networkText('server');
  await until('acme and the office have followed by themselves', async () => ['acme', 'office'].every(hasFollowed));
  machines.name({ [SECOND_NAME]: serverAddress });

  await serve('bolt', ['run']);
  assert.match(JSON.stringify((await cli('bolt', 'status')).connection), /vouchsafe network use/);
  const { network } = JSON.parse(networkText('server'));
  writeFileSync(forgedFile, signNetworkFile({ ...network, serial: network.serial + 1 }, operatorKey));
  await checkRefused(forgedFile, 'NETWORK_FILE_NOT_APPROVED');
  assert.deepEqual((await cli('bolt', 'network', 'use', networkFileOf('server'))).addresses, [`${SECOND_NAME}:443`]);
  await checkRefused(oldFile, 'NETWORK_FILE_OLDER');
  assert.equal((await cli('bolt', 'status')).connection.state, 'working');
  note('checked: bolt has taken the new file, and refused a forged and an older one');
}

async function addCompany(): Promise<void> {
  const address = machines.add('birch', [443, VALIDATOR_PORT]);
  machines.name({ [SECOND_NAME]: serverAddress, 'birch.example': address });
  machines.openPort('server', VALIDATOR_PORT);
  await serve('birch', ['node', 'up', '--name', 'Birch', '--host', 'birch.example', '--port', '443']);
  const change = ['node', 'add', nodeAddress(await ownNodeCard(join(folder, 'birch')))];
  const { id } = await cli('server', ...change, '--no-wait');
  await until('Birch has approved', async () => (await attempt('birch', 'authorities', 'approve', id)).code === 0);
  await cli('server', ...change);
  await until('both companies work', async () => {
    const { trading, companies, reach } = await cli('server', 'node', 'status');
    return trading === 'possible' && reach === null && companies.filter(({ state }: { state: string }) => state === 'working').length === 2;
  });
  assert.deepEqual(machines.publicPorts('server'), [443, VALIDATOR_PORT]);
}

const serverAddress = machines.add('server', [443]);
machines.name({ [FIRST_NAME]: serverAddress });
// A starting validator dials the public name of the peers that start after it, so only the members' port must stay unused.
for (const port of [443, VALIDATOR_PORT]) machines.refuseCalls('server', `ip daddr ${serverAddress} tcp dport ${port}`);
for (const machine of ['office', 'acme', 'bolt']) {
  machines.add(machine, [22]);
  machines.refuseCalls(machine, `oifname eth0 tcp dport != ${machine === 'bolt' ? WEB_PROXY_PORT : 443}`);
}
const proxied = await startWebProxy();
if (mode === 'nginx') startNginx();

assert.notEqual(await healthCheck(), 0);
const place = ['--host', FIRST_NAME, '--port', '443', ...(mode === 'nginx' ? ['--reverse-proxy', '127.0.0.1'] : [])];
await serve('server', ['node', 'up', '--found', '--name', 'Maker', ...place, '--metrics', '9464']);
await until("the Compose file's health check passes", async () => (await healthCheck()) === 0);
const fresh = await cli('server', 'node', 'status');
assert.deepEqual(fresh.reach, { state: 'never', lastAt: null });
assert.partialDeepStrictEqual(fresh.findings, [{ code: 'not-reached', severity: 'info' }]);

const customers = mode === 'direct' ? ['bolt', 'acme'] : ['bolt'];
const [, boltsProgram] = await admit(['office', ...customers]);
const charts: (() => Promise<void>)[] = [];
for (const customer of customers) charts.push(await share(customer));
await checkLoneServer();

if (mode === 'direct') {
  await move(boltsProgram as ChildProcess);
  await checkLoneServer();
  await addCompany();
  for (const checkChart of charts) await checkChart();
  await share('bolt');
}

for (const machine of ['office', 'acme', 'bolt']) assert.equal(machines.refusedCalls(machine), 0, `${machine} has dialled another port`);
assert.deepEqual(
  [...proxied].filter((asked) => !asked.endsWith('.example:443')),
  [],
);
note('checked: the members have dialled only port 443');
await Promise.all(running.map(stopService));
process.exit(0);

/**
 * Types the maker's commands from each hosting page on a new server, until a customer's readings are in the table.
 * The server cannot reach its own public address, as behind most routers. The test adds only the passphrase, the code and `--yes`,
 * and lets Caddy issue its certificate itself. It needs sudo, systemd-container, nftables, caddy and docker-compose.
 */
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { HOUR_MS, readParquetFiles } from '../../../core/demo/other-programs.ts';
import { fencedText, sectionCommands, sectionText } from '../../kit/commands/manual-commands.ts';
import { composeServices } from '../../kit/nodes/compose-services.ts';
import { bootServer, installed, patiently, quote, type Server } from '../../kit/nodes/systemd-server.ts';
import { enableQuickProofs } from '../../kit/runner/quick-proofs.ts';

/** RFC 5737 reserves these addresses for examples. */
const addresses = { public: '198.51.100.1', server: '192.0.2.1', plant: '192.0.2.2' };
const FOLDER = '/home/ada';
const PASSPHRASE = 'VOUCHSAFE_PASSPHRASE_FILE=/etc/passphrase';
const CADDY_ROOT = 'caddy/pki/authorities/local/root.crt';

const makersLines = sectionCommands('docs/manual/fleets.md', 'Invite customers from a server');
const isCommand = (line: string) => line.startsWith('vouchsafe ');
const isInstall = (line: string) => line.startsWith('vouchsafe service install');
const [nodeUp = '', ...laterSteps] = makersLines.filter((line) => isCommand(line) && !isInstall(line));
const caddyfile = fencedText(sectionText('docs/operate/firewalls.md', 'With Caddy'), 'caddyfile').replace(
  '{\n',
  '{\n\tlocal_certs\n\tskip_install_trust\n',
);

beforeAll(enableQuickProofs);

test("behind Caddy, the maker's page leads to a table that its services fill", async () => {
  const server = await newServer();
  await server.write('/etc/caddy/Caddyfile', caddyfile);
  await server.run('useradd --system --user-group --create-home caddy; systemctl restart caddy');
  const output = await typeLines([nodeUp, ...laterSteps], asAda(server));
  await server.run('systemctl stop terminal-run terminal-node');
  await typeLines(makersLines.filter(isInstall), asAda(server));
  await trust(server, `/home/caddy/.local/share/${CADDY_ROOT}`);
  await expectTable(server, { output });
});

test('with port 443 opened by the service, the page leads to a table', async () => {
  const server = await newServer();
  const output = await typeLines([...firstStep('the service opens the port'), ...laterSteps], asAda(server));
  await expectTable(server, { output });
});

test('with a forwarded port, the page leads to a table, and a home that is linked later follows a move', async () => {
  const server = await newServer();
  const run = asAda(server);
  const output = await typeLines([...firstStep('a router forwards the port'), ...laterSteps], run);
  await expectTable(server, { output, target: `${addresses.server}:17800` });

  await server.run(`systemctl stop terminal-run customer; rm ${FOLDER}/maker/own-node.json`);
  await run('vouchsafe run --home maker');
  await expect(run('vouchsafe identity show --home maker')).rejects.toThrow('data.maker.example');
  await typeLines(sectionCommands('docs/operate/host.md', 'Be a member on the server'), run);
  await typeLines(sectionCommands('docs/operate/host.md', 'Change the address'), run);
  await expect.poll(() => run('cat maker/network.json'), patiently).toContain('data.new.example');
  expect(await run('vouchsafe identity show --home maker')).toContain('approved');
});

test('the confined systemd units lead to a table', async () => {
  const page = 'docs/operate/other-set-ups.md';
  const server = await newServer();
  await server.run(`cd ${installed}/scripts/package/linux; cp -r systemd/* /etc/systemd/system; systemd-sysusers "$PWD/sysusers.conf"`);
  const shellState = [`cd ${FOLDER}`];
  const run = (line: string) => {
    const script = [...shellState, line].join('\n');
    if (/^cd |^\w+\(\)/.test(line)) shellState.push(line);
    return server.run(script);
  };
  await typeLines(sectionCommands(page, 'Set up'), run);
  await awaitTrading(() => run('vouchsafe node status --json --home /var/lib/vouchsafe/node'));
  const output = await typeLines(sectionCommands(page, 'A fleet under systemd'), run);
  await expectTable(server, { output, folder: '/var/lib/vouchsafe/files-maker' });
});

test.each(['alone', 'with Caddy'])('the Compose file %s leads to a table', async (variant) => {
  const page = 'docs/operate/other-set-ups.md';
  const server = await newServer();
  await server.write(`${FOLDER}/compose.yaml`, fencedText(sectionText(page, 'Run in a container'), 'yaml'));
  if (variant === 'with Caddy') {
    await server.write(`${FOLDER}/compose.override.yaml`, fencedText(sectionText(page, 'Add Caddy'), 'yaml'));
    await server.write(`${FOLDER}/Caddyfile`, caddyfile.replace('127.0.0.1', 'node'));
  }
  const { run, targets } = await composeServices(server, FOLDER);
  await typeLines(sectionCommands(page, 'Start the node'), run);
  if (variant === 'with Caddy') await trust(server, `/volumes/caddy/${CADDY_ROOT}`);
  const output = await typeLines(sectionCommands(page, 'A fleet in the container'), run);
  await expectTable(server, { output, folder: `${FOLDER}/files`, target: targets.join() });
  expect(await typeLines(sectionCommands(page, 'Commands'), run)).toContain('Birch');
});

async function newServer(): Promise<Server> {
  const server = await bootServer();
  await server.write(`${FOLDER}/customers.csv`, makersLines.filter((line) => !isCommand(line)).join('\n'));
  await server.write('/etc/passphrase', 'the passphrase of a test\n');
  await server.run(`chmod 755 ${FOLDER}
    for home in /root ${FOLDER}; do cp -r ${installed}/build/quick-proofs $home/.cache; done
    chown -R ada: ${FOLDER}
    echo ${addresses.public} data.maker.example >> /etc/hosts`);
  return server;
}

/** Makes `vouchsafe` trust a root certificate, as it trusts those of the public authorities. */
function trust(server: Server, root: string): Promise<string> {
  return server.run(`install -m 644 ${root} /etc/root.pem; sed -i '1a export SSL_CERT_FILE=/etc/root.pem' /usr/local/bin/vouchsafe`);
}

/** Returns the maker's first step, as a row of the table "Port 443" changes it. */
function firstStep(way: string): string[] {
  const rows = sectionText('docs/operate/host.md', 'Port 443').split('\n');
  const row = rows.find((line) => line.startsWith(`| ${way} |`)) ?? '';
  const [options = '', ...commands] = [...row.matchAll(/`(.+?)`/g)].map(([, code = '']) => code);
  return [nodeUp.replace('--reverse-proxy 127.0.0.1', options), ...commands];
}

/** Returns a function that runs a line as an ordinary user. A command that keeps running gets a unit in place of its terminal. */
function asAda(server: Server) {
  return async (line: string): Promise<string> => {
    const command = `env --chdir=${FOLDER} ${PASSPHRASE} ${line}`;
    const [, lasting] = /^vouchsafe (run|node(?= up))(?!.*--no-start)/.exec(line) ?? [];
    if (lasting === undefined) return server.run(`runuser -u ada -- ${command}`);
    await startUnit(server, `terminal-${lasting}`, `--uid ada ${command}`);
    return '';
  };
}

async function startUnit(server: Server, unit: string, command: string): Promise<void> {
  await server.run(`systemd-run --unit ${unit} --property KillMode=mixed ${command}`);
  const log = () => server.run(`journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show --value --property InvocationID ${unit})`);
  await expect.poll(log, patiently).toMatch(/The node is running|ready: member/);
}

function awaitTrading(status: () => Promise<string>): Promise<void> {
  return expect.poll(async () => JSON.parse(await status()).trading, { ...patiently, interval: 5000 }).toBe('possible');
}

/** Runs the lines in order, and returns all their output. */
async function typeLines(lines: readonly string[], run: (line: string) => Promise<string>): Promise<string> {
  expect(lines).not.toEqual([]);
  let output = '';
  for (const line of lines) {
    const code = /the network's code: (\S+)/.exec(output)?.[1] ?? '';
    output += await run(line.replace('CODE', code).replace('fleet create', 'fleet create --yes'));
  }
  return output;
}

/** Lets Acme send an hour from its plant. Only its connections to the public address are forwarded to `target`. */
async function expectTable(server: Server, { output = '', folder = FOLDER, target = `${addresses.server}:443` }): Promise<void> {
  const rule = `iifname plant ip daddr ${addresses.public} tcp dport 443 dnat to ${target}`;
  await server.run(`ip netns add plant
    ip link add plant up type veth peer name eth0 netns plant
    ip address add ${addresses.server}/24 dev plant
    ip -n plant address add ${addresses.plant}/24 dev eth0
    ip -n plant link set lo up
    ip -n plant link set eth0 up
    ip -n plant route add default via ${addresses.server}
    nft 'add table ip router { chain forwarding { type nat hook prerouting priority -100; ${rule}; }; }'`);
  const inPlant = `ip netns exec plant env HOME=/root VOUCHSAFE_HOME=/root/acme VOUCHSAFE_BOOT_DATE=set ${PASSPHRASE}`;
  const acme = (args: string) => server.run(`${inPlant} vouchsafe ${args}`);
  await acme(`fleet supply ${folder}/invitations/Acme.vouchsafe-invitation --code ${/for this code: (\S+)/.exec(output)?.[1]}`);
  const { token } = JSON.parse(await acme('source add hall influx://127.0.0.1:8086 --json'));
  await startUnit(server, 'customer', `${inPlant} vouchsafe run`);

  // The last reading belongs to the next hour, and shows that the first hour is complete.
  const fromMs = (Math.floor(Date.now() / HOUR_MS) - 2) * HOUR_MS;
  const minutes = Array.from({ length: 61 }, (_, minute) => minute);
  const lines = minutes.map((minute) => `press1 temp=${minute} ${fromMs + minute * 60_000}\n`);
  await server.run(`${inPlant} curl --fail --retry 8 --retry-connrefused --header 'authorization: Token ${token}' \\
    --data-binary ${quote(lines.join(''))} 'http://127.0.0.1:8086/api/v2/write?precision=ms'`);
  await acme(
    'fleet supply presses --source hall --machine press1 --columns press1.temp=temperature --unit temperature=°C --without pressure --past --yes',
  );

  const firstHour = async () => {
    await server.run(`install -D -m 644 --target-directory /table ${folder}/table/*.parquet`);
    return (await readParquetFiles(join(server.root, 'table'))).flat().filter(({ time }) => Number(time) < fromMs + HOUR_MS);
  };
  await expect
    .poll(firstHour, patiently)
    .toMatchObject(minutes.slice(0, 60).map((temperature) => ({ machine: 'Acme/press1', temperature })));
}

/**
 * Tests the installed systemd units. The script creates a network, and runs each unit's command on that network.
 * Each command reads the network's passphrase from a file, which systemd normally supplies.
 * This script supplies the file itself, because systemd does not run in a container.
 * The script does not test the units' sandbox settings.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';

const network = path.resolve('network');
const passphrase = 'the passphrase of a trial\n';
const serviceMsMax = 600_000;
const services = [];

/** Starts a unit's command, and waits until its service is ready. */
async function start(unit, instance = '') {
  const [, line] = /^ExecStart=\/bin\/sh -c '(.*)'$/m.exec(readFileSync(`/usr/lib/systemd/system/vouchsafe-${unit}.service`, 'utf8'));
  const command = line.replaceAll('$$', '$').replaceAll('%i', instance).replaceAll('/var/lib/vouchsafe', network);
  const child = spawn('setpriv', ['--no-new-privs', 'sh', '-c', command], {
    env: { ...process.env, CREDENTIALS_DIRECTORY: process.cwd(), RUNTIME_DIRECTORY: process.cwd(), VOUCHSAFE_OPTIONS: '--json' },
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: serviceMsMax,
  });
  services.push({ child, ended: once(child, 'exit') });
  for await (const entry of createInterface({ input: child.stdout }))
    if (['ready', 'node-ready'].includes(JSON.parse(entry).event))
      return console.log(`  checked: the command of vouchsafe-${unit}${instance} has started its service`);
  throw new Error(`the command of vouchsafe-${unit}${instance} ended before it was ready`);
}

writeFileSync('passphrase', passphrase);
const create = ['network', 'create', '--home', network, '--first-port', '0', '--passphrase-fd', '0', '--json'];
assert.equal(JSON.parse(execFileSync('vouchsafe', create, { input: passphrase })).home, network);
const node = ['node', 'up', '--home', path.join(network, 'node'), '--name', 'Alder', '--no-start', '--passphrase-fd', '0'];
execFileSync('vouchsafe', node, { input: passphrase });
try {
  await start('node');
  await start('validator@', '1-1');
  await start('pkg');
  await start('proxy@', '1');
} finally {
  for (const { child } of services) child.kill('SIGTERM');
}
for (const { ended } of services) assert.deepEqual(await ended, [0, null]);
console.log('  checked: each service exits with status 0 on SIGTERM');

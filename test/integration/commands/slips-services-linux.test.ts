/** Tests services whose log is on a full disk, or that signals stop or suspend. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { ProxyClient } from '../../../core/platform/clients/proxy.ts';
import { onSlowService } from '../../../core/platform/http/connection/slow-services.ts';
import { ArtifactStore } from '../../../core/platform/proving/artifact-store.ts';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { makeValidators, type ValidatorNetwork } from '../../kit/consensus/validators.ts';
import { testWallet } from '../../kit/ledger/ledger-network.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'slips-services-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe('a service started from the command line', () => {
  const project = fileURLToPath(new URL('../../..', import.meta.url));
  const passphrase = 'the passphrase of a validator';
  let network: ValidatorNetwork;
  let home: string;
  let url: string;
  let service: ChildProcess | undefined;
  beforeEach(async () => {
    network = await makeValidators({
      folder,
      groups: [3, 3, 3, 3],
      lock: { passphrase, cost: { memoryKibibytes: 8, passes: 1, lanes: 1 } },
      wallets: [testWallet(0)],
    });
    home = network.homes[0]?.[0] as string;
    url = network.rpcUrls[0] as string;
  });
  afterEach(() => void service?.kill('SIGKILL'));

  const start = (program: string, args: readonly string[], output: 'ignore' | number): ChildProcess => {
    service = spawn(program, [...args, '--passphrase-fd', '0'], {
      cwd: project,
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
      stdio: ['pipe', output, 'ignore'],
    });
    service.stdin?.end(`${passphrase}\n`);
    return service;
  };
  const responses = () =>
    vi.waitFor(
      async () => {
        const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_blockNumber', params: [] });
        const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
        expect(await response.json()).toMatchObject({ result: '0x0' });
      },
      { timeout: 60_000, interval: 100 },
    );

  test('keeps running if the disk that holds its log is full, and stops cleanly when its terminal closes', async () => {
    const validator = start(process.execPath, ['build/cli/main.js', 'validator', '--home', home], openSync('/dev/full', 'w'));
    await responses();
    // The service logs "ready: ..." shortly after it starts answering. Wait until that write has failed on the full disk.
    await new Promise((resolve) => setTimeout(resolve, 500));
    await responses();
    validator.kill('SIGHUP');
    validator.kill('SIGINT');
    expect(await once(validator, 'exit')).toEqual([0, null]);
  });

  test('cannot be started twice (the error shows the running process’s id), and stops when its parent npm is stopped', async () => {
    const npm = start('npm', ['run', '--silent', 'vouchsafe', '--', 'validator', '--home', home], 'ignore');
    await responses();
    const { code, errors } = await vouchsafe(['validator', '--home', home], { passphrase });
    expect(code).toBe(1);
    const holder = Number(/HOME_IN_USE\n {2}Process (\d+) uses the home directory .*run\.mjs vouchsafe validator --home/.exec(errors)?.[1]);
    expect(process.kill(holder, 0)).toBe(true);
    npm.kill('SIGTERM');
    await vi.waitFor(() => expect(() => process.kill(holder, 0)).toThrow('ESRCH'), { timeout: 30_000, interval: 100 });
  });

  test('unlike a service, `validator init` exits with 1 if it cannot write its output', async () => {
    const made = join(folder, 'new-validator');
    const args = ['build/cli/main.js', 'validator', 'init', '--home', made, '--network', network.genesisFile, '--port', '32001'];
    expect(await once(start(process.execPath, args, openSync('/dev/full', 'w')), 'exit')).toEqual([1, null]);
    expect(existsSync(join(made, 'validator.json'))).toBe(true);
  });
});

describe('a proxy that hangs', () => {
  const passphrase = 'the operator of the network';
  const processes: ChildProcess[] = [];
  afterEach(() => {
    for (const child of processes) child.kill('SIGKILL');
  });

  test('is reported to the user and does not block the other proxies', async () => {
    const home = join(folder, 'network');
    expect(await vouchsafe(['network', 'create', '--home', home, '--first-port', '0'], { passphrase })).toMatchObject({ code: 0 });
    const { network } = readNetworkFile(readFileSync(join(home, 'network.json'), 'utf8'));
    const clients = network.proxies.map((proxy) => new ProxyClient({ ...proxy, clock: systemClock, random: systemRandom }));
    for (const { index } of network.proxies) {
      const args = ['build/cli/main.js', 'storage-node', '--home', join(home, `proxy-${index}`), '--passphrase-fd', '0'];
      const child = spawn(process.execPath, args, {
        cwd: fileURLToPath(new URL('../../..', import.meta.url)),
        env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
        stdio: ['pipe', 'ignore', 'ignore'],
      });
      child.stdin.end(`${passphrase}\n`);
      processes.push(child);
    }
    await vi.waitFor(() => Promise.all(clients.map((client) => client.info())), { timeout: 60_000, interval: 200 });
    processes[0]?.kill('SIGSTOP');

    const notices: string[] = [];
    onSlowService((notice) => notices.push(english(notice)));
    const [circuit] = Object.keys(network.circuits) as [string];
    const { provingKey } = await new ArtifactStore(join(folder, 'keys'), network, clients).filesOf(circuit, {});
    expect(existsSync(provingKey.path)).toBe(true);
    expect(notices).toEqual([]);

    await expect(clients[0]?.info()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
    expect(notices).toEqual(['The storage node 1 has not answered for 5 seconds.']);
  });
});

/**
 * Runs commands with bad input, or while a service is stopped. A failing command must print an error code, exit with 1 and lose no data.
 * The same command must succeed once the cause is fixed.
 * The tests share one network, so all services must be running when a test ends. Each test has its own homes.
 */

import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { type Service, serve, vouchsafe } from '../../kit/commands/command-line.ts';
import { createStoryNetwork } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const operator = { passphrase: 'the operator of the network' };
const passphrase = 'the passphrase of a person';

describe('the command line', () => {
  let folder: string;
  let homes: string;
  const group = (number: number) => [1, 2, 3].map((member) => `validator-${number}-${member}`);
  /** Lists the processes for each kind of service. Each inner array contains the home folders of one process. */
  const kinds = {
    validators: [[1, 2, 3, 4].flatMap(group)],
    pkg: [['pkg']],
    proxies: [['proxy-1'], ['proxy-2'], ['proxy-3'], ['proxy-4']],
  };
  type Kind = keyof typeof kinds;
  const running = new Map<Kind, Service[]>();
  const network = () => join(folder, 'network');
  const file = () => join(network(), 'network.json');

  const start = async (kind: Kind) => {
    const services: Service[] = [];
    running.set(kind, services);
    await Promise.all(
      kinds[kind].map(async (homes) => {
        const command = { validators: 'validator', pkg: 'pkg', proxies: 'storage-node' }[kind];
        services.push(await serve([command, '--home', ...homes.map((home) => join(network(), home))], homes.length, operator));
      }),
    );
  };
  const stop = async (kind: Kind) => {
    for (const service of running.get(kind) ?? []) await service.stop();
    running.delete(kind);
  };
  /** Stops the services of this kind, runs `work`, and starts the services again. */
  const without = async (kind: Kind, work: () => Promise<void>) => {
    await stop(kind);
    try {
      await work();
    } finally {
      await start(kind);
    }
  };

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'bad-input-'));
    await createStoryNetwork(folder, operator.passphrase);
    for (const kind of ['validators', 'pkg', 'proxies'] as const) await start(kind);
    address = await enrolled(person(), ['owner', 'consumer']);
    await makeOpeningCheap(person(), passphrase);
    expect((await vouchsafe(['network', 'fund', address, '20', '--home', network()], operator)).code).toBe(0);
  });
  afterAll(async () => {
    for (const kind of [...running.keys()].reverse()) await stop(kind);
    rmSync(folder, { recursive: true, force: true });
  });
  beforeEach(() => {
    homes = mkdtempSync(join(folder, 'homes-'));
    cpSync(person(), home(), { recursive: true });
  });
  afterEach(() => rmSync(homes, { recursive: true, force: true }));

  const run = (command: string, secret = passphrase) => vouchsafe(command.split(' '), { passphrase: secret });
  async function succeeds(command: string): Promise<string> {
    const { code, output, errors } = await run(command);
    expect(errors, command).toBe('');
    expect(code, command).toBe(0);
    return output;
  }
  async function isRefused(command: string, error: string, secret = passphrase): Promise<string> {
    const { code, errors } = await run(command, secret);
    expect(errors, command).toContain(`\n${error}\n`);
    expect(code, command).toBe(1);
    return errors;
  }
  const home = () => join(homes, 'home');
  /** The home of an enrolled member. Each test gets a copy. */
  const person = () => join(folder, 'person');
  /** Creates a home, enrols pseudonym 0 with these roles, and returns the pseudonym's address. */
  async function enrolled(folder: string, roles: readonly string[]): Promise<string> {
    const joined = await succeeds(`join --home ${folder} --network ${file()} --name Somebody --roles ${roles.join(' ')}`);
    const id = /application (0x[0-9a-f]{32})/.exec(joined)?.[1] as string;
    expect((await vouchsafe(['member', 'approve', id, '--network-home', network()], operator)).code).toBe(0);
    return /(0x[0-9a-f]{40})/.exec(await succeeds(`identity enrol --count 1 --home ${folder}`))?.[1] as string;
  }
  let address: string;
  const csv = (text: string) => {
    const path = join(homes, 'data.csv');
    writeFileSync(path, text);
    return path;
  };
  const rows = 'time,value\n2024-01-01T00:00:00Z,1.5\n2024-01-01T00:05:00Z,2.5\n';

  test('keeps the home and recovery phrase if the PKG is down during `join`, and sends the saved application later', async () => {
    const newcomer = join(homes, 'newcomer');
    await without('pkg', async () => {
      const { code, output, errors } = await run(`join --home ${newcomer} --network ${file()} --name Somebody`);
      expect(output).toContain('Write these 24 words down');
      expect(errors).toContain("SERVICE_UNREACHABLE\n  The operator's service at http://127.0.0.1:");
      expect(code).toBe(1);
      expect(await run(`identity show --home ${newcomer}`)).toMatchObject({
        code: 1,
        errors: expect.stringContaining('application is saved'),
      });
    });
    expect(await succeeds(`identity show --home ${newcomer}`)).toContain('pending');
    expect(await succeeds(`identity apply --name Somebody --home ${newcomer}`)).toContain('is pending');
  });

  test('accepts a recovery phrase on numbered lines, and suggests the restore command', async () => {
    const args = (await succeeds(`identity phrase --home ${person()}`)).trim().split(' ');
    const lines = [0, 6, 12, 18].map((start) =>
      args
        .slice(start, start + 6)
        .map((word, at) => `${start + at + 1}. ${word}`)
        .join(' '),
    );
    const restored = join(homes, 'restored');
    const joining = ['join', '--home', restored, '--network', file(), '--name', 'Somebody'];
    const { code, output } = await vouchsafe(joining, { passphrase, phrase: lines.join('\n') });
    expect(code).toBe(0);
    const next = `vouchsafe identity restore --home ${restored}`;
    expect(output).toContain(next);
    expect(await succeeds(`identity show --home ${restored}`)).toContain(next);
    await succeeds(next.slice('vouchsafe '.length));
    expect(await succeeds(`identity show --home ${restored}`)).toContain(address);
  });

  test('reports an offline proxy when publishing, keeps the encrypted file, and resumes later', async () => {
    const dataset = /dataset (0x[0-9a-f]{64})/.exec(await succeeds(`dataset import ${csv(rows)} --home ${home()}`))?.[1];
    await without('proxies', async () => {
      const errors = await isRefused(`dataset publish ${dataset} --home ${home()}`, 'SERVICE_UNREACHABLE');
      expect(errors).toContain('The storage node 1 at ');
      expect(await succeeds(`dataset list --home ${home()}`)).toContain('encrypted');
    });
    const output = await succeeds(`dataset publish ${dataset} --home ${home()}`);
    expect(output).toMatch(/^uploaded\nrecorded\nready\n/);
    expect(await succeeds(`dataset history ${dataset} --home ${home()}`)).toMatch(/UTC +block \d+ +DataRecorded\n$/);
  });

  test('copies a dataset with the unit of a request, but only if the unit is missing', async () => {
    const idIn = (output: string) => /0x[0-9a-f]{64}/.exec(output)?.[0];
    const request = idIn(await succeeds(`request publish --column depth --unit m --between 0 9 --price 1 --home ${home()}`));
    const dataset = idIn(await succeeds(`dataset import ${csv('time,depth\n2024-01-01,1\n')} --home ${home()}`));
    const copied = await succeeds(`dataset copy ${dataset} --for ${request} --home ${home()}`);
    expect(copied).toContain('column 2 "depth": number, m');
    await isRefused(`dataset copy ${idIn(copied)} --for ${request} --home ${home()}`, 'OFFER_NOT_MET');
  });

  test('reports an offline chain at each step, and resumes when the chain is back', async () => {
    const dataset = /dataset (0x[0-9a-f]{64})/.exec(await succeeds(`dataset import ${csv(rows)} --home ${home()}`))?.[1];
    await without('validators', async () => {
      await isRefused(`request browse --home ${home()}`, 'CHAIN_UNREACHABLE');
      // A proxy reads the chain to check the account that signed an upload. So the upload is the first step that fails.
      await isRefused(`dataset publish ${dataset} --home ${home()}`, 'CHAIN_UNREACHABLE');
    });
    expect(await succeeds(`dataset publish ${dataset} --home ${home()}`)).toContain('ready');
  });

  test('does not send a transaction that the contract would reject, and reports the reason', async () => {
    expect(await succeeds(`identity withdraw --to ${address} --home ${home()}`)).toContain('There are no coins to withdraw');
    const openHome = await unlockMemberHome({ home: home(), lock: { passphrase } });
    const withdrawal = openHome.withdraw(openHome.keysOf(0).account, address).finally(() => openHome.close());
    await expect(withdrawal).rejects.toThrow('The contract would refuse withdraw: NothingToWithdraw');
    expect(await succeeds(`identity show --home ${home()}`)).toContain(`${address}  20 coins, 0 to withdraw`);
  });

  test("refuses a step that the pseudonym's role does not allow, before making any proof", async () => {
    const ownerOnly = join(homes, 'owner-only');
    await enrolled(ownerOnly, ['owner']);
    await isRefused(`request publish --column value --between 0 3 --price 5 --home ${ownerOnly}`, 'IDENTITY_NOT_LIVE');
    expect(await succeeds(`request list --home ${ownerOnly}`)).toContain('No request yet');
  });

  test('reports a port in use, stops cleanly, and starts once the port is free', async () => {
    const { network: content } = readNetworkFile(readFileSync(file(), 'utf8'));
    for (const kind of ['proxies', 'pkg', 'validators'] as const) await stop(kind);
    const port = Number(new URL(content.pkg.url).port);
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(port, '127.0.0.1', resolve));
    const replaced = join(network(), 'validator-4-3');
    const elsewhere = join(homes, 'elsewhere');
    renameSync(replaced, elsewhere);
    try {
      const { code, output, errors } = await vouchsafe(['network', 'start', '--home', network()], operator);
      expect(output).toContain('not started: validator-4-3\n');
      expect(output).toContain('ready: validator');
      expect(errors).toContain('SERVICE_PORT_TAKEN');
      expect(errors).toContain(String(port));
      expect(code).toBe(1);
    } finally {
      await new Promise((resolve) => other.close(resolve));
      renameSync(elsewhere, replaced);
      for (const kind of ['validators', 'pkg', 'proxies'] as const) await start(kind);
    }
  });

  test('reports a wrong passphrase and changes nothing', async () => {
    await isRefused(`dataset list --home ${home()}`, 'SEALED_WRONG_PASSPHRASE', 'another passphrase');
    await succeeds(`dataset list --home ${home()}`);
  });

  test('reports a corrupt sealed document', async () => {
    const path = join(home(), 'identity.sealed');
    const bytes = readFileSync(path);
    bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 1;
    writeFileSync(path, bytes);
    expect(await isRefused(`dataset list --home ${home()}`, 'SEALED_DAMAGED')).toContain('identity');
  });

  test("refuses a home's network file if the file's signer field was edited", async () => {
    const text = readFileSync(file(), 'utf8').replace(/"signer": "0x[0-9a-f]{4}/, '"signer": "0xabcd');
    writeFileSync(join(home(), 'network.json'), text);
    await isRefused(`dataset list --home ${home()}`, 'NETWORK_FILE_SIGNATURE_INVALID');
  });

  test.each([
    [
      'malformed CSV, reported with its line number',
      'time,value\n2024-01-01T00:00:00Z,1\n2024-01-01T00:05:00Z,"2\n',
      '',
      'DATASET_CSV_MALFORMED',
      'line 3',
    ],
    [
      'a column that is not numeric',
      `${rows}2024-01-01T00:10:00Z,much\n`,
      '--unit value=C',
      'ARGUMENT_INVALID',
      'no number column "value"',
    ],
    ['a file without rows', 'time,value\n', '', 'DATASET_EMPTY', ''],
  ])('%s: nothing is imported', async (_, text, options, code, part) => {
    const errors = await isRefused(`dataset import ${csv(text)} --home ${home()}${options ? ` ${options}` : ''}`, code);
    expect(errors).toContain(part);
    expect(await succeeds(`dataset list --home ${home()}`)).toContain('No dataset yet');
  });

  test('refuses invalid arguments and gives the reason', async () => {
    await isRefused(`activity 5x --home ${home()}`, 'ARGUMENT_INVALID');
    await isRefused(`offer revoke 0x5 --home ${home()}`, 'ARGUMENT_INVALID');
    await isRefused(`purchase fetch 5 --home ${home()}`, 'OFFER_UNKNOWN');
    await isRefused(`request offers 0x${'5'.repeat(64)} --home ${home()}`, 'REQUIREMENT_UNKNOWN');
    await isRefused(`identity enrol --count 33 --home ${home()}`, 'IDENTITY_BATCH_INVALID');
    await isRefused(`identity withdraw --to 0x12 --home ${home()}`, 'ARGUMENT_INVALID');
    await isRefused(`request publish --column x --between 5 3 --price 1 --home ${home()}`, 'REQUIREMENT_IMPOSSIBLE');
  });

  test('`join` refuses a home folder that already contains unrelated files, and leaves the folder unchanged', async () => {
    const before = readFileSync(file());
    const names = readdirSync(network());
    await isRefused(`join --home ${network()} --network ${file()} --name Somebody`, 'HOME_FOLDER_OCCUPIED');
    expect(readFileSync(file())).toEqual(before);
    expect(readdirSync(network())).toEqual(names);
    await isRefused(`join --home ${home()} --network ${file()} --name Somebody`, 'HOME_EXISTS');
    // If `join` is killed while it writes the home's key, the two files below remain. These files must not block the next `join`.
    const begun = join(homes, 'begun');
    mkdirSync(begun);
    writeFileSync(join(begun, 'home.lock'), '');
    writeFileSync(join(begun, '.home-key.sealed.0011223344556677.partial'), 'half');
    expect(await succeeds(`join --home ${begun} --network ${file()} --name Somebody`)).toContain('is pending');
  });

  test('refuses an invalid name before creating a home', async () => {
    const newcomer = join(homes, 'newcomer');
    const { code, output, errors } = await vouchsafe(['join', '--home', newcomer, '--network', file(), '--name', ''], { passphrase });
    expect(errors).toContain('ARGUMENT_INVALID\n  --name takes');
    expect(output).toBe('');
    expect(code).toBe(1);
    expect(existsSync(newcomer)).toBe(false);
  });

  test('puts quotes around the home path in a suggested command if the path contains spaces', async () => {
    const spaced = join(homes, "Ada's home");
    cpSync(person(), spaced, { recursive: true });
    const { output } = await vouchsafe(['dataset', 'list', '--home', spaced], { passphrase });
    expect(output).toContain(`--home '${homes}/Ada'\\''s home'`);
  });

  test('creates nothing if the options of `network create` are invalid', async () => {
    const place = join(homes, 'another-network');
    const creating = (options: string) => `network create --home ${place} ${options}`;
    await isRefused(creating('--first-port 65533'), 'NETWORK_PLAN_INVALID');
    await isRefused(creating('--first-port 0 --chain-id 0'), 'NETWORK_PLAN_INVALID');
    await isRefused(creating('--first-port 0 --threshold 4'), 'NETWORK_PLAN_INVALID');
    await isRefused(creating('--first-port 0 --host localhost'), 'NETWORK_PLAN_INVALID');
    expect(existsSync(place)).toBe(false);
    await isRefused(`network create --home ${csv(rows)} --first-port 0`, 'DISK_NOT_WRITABLE');
    await isRefused(creating('--host localhost --certificate alone.pem'), 'ARGUMENT_INVALID');
    await isRefused(creating('--host localhost --open --certificate none.pem --private-key none.pem'), 'SERVICE_CERTIFICATE_UNUSABLE');
  });

  test("refuses a folder without a network, and a transfer that exceeds the operator's balance", async () => {
    await isRefused(`member list --network-home ${homes}`, 'FILE_NOT_READABLE', operator.passphrase);
    await isRefused(`network fund ${address} 5 --home ${homes}`, 'FILE_NOT_READABLE', operator.passphrase);
    await isRefused(`network fund ${address} 9999999999999 --home ${network()}`, 'CHAIN_INSUFFICIENT_FUNDS', operator.passphrase);
  });

  test('refuses a network file that was edited, is malformed, is missing or has a newer version', async () => {
    const content = JSON.parse(readFileSync(file(), 'utf8'));
    const given = (change: unknown) => csv(typeof change === 'string' ? change : JSON.stringify(change));
    const newcomer = join(homes, 'newcomer');
    const joining = (path: string) => `join --home ${newcomer} --network ${path} --name Somebody`;
    await isRefused(joining(given({ ...content, network: { ...content.network, version: 3 } })), 'NETWORK_FILE_NEWER_VERSION');
    await isRefused(joining(given({ ...content, network: { ...content.network, name: 'Mine' } })), 'NETWORK_FILE_SIGNATURE_INVALID');
    await isRefused(joining(given('time,value\n')), 'NETWORK_FILE_MALFORMED');
    await isRefused(joining(`${homes}/none.json`), 'FILE_NOT_READABLE');
    // None of the attempts created a home.
    expect(existsSync(newcomer)).toBe(false);
  });
});

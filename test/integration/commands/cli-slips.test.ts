/**
 * Tests common user mistakes. No single mistake may lock a user out.
 * The tests share one network, whose services are not running. Each test has its own home.
 */
import { spawn } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { readNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { begin, type Run, vouchsafe, withoutSimilarNote } from '../../kit/commands/command-line.ts';
import { createStoryNetwork } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { handlesSignals, isWindows } from '../../kit/runner/platform.ts';

const passphrase = 'the passphrase of a person';
const rows = 'time,value\n2024-01-01T00:00:00Z,1.5\n2024-01-01T00:05:00Z,2.5\n';
let folder: string;
/** A home that has joined the network. */
let home: string;
let csv: string;

async function run(args: readonly string[], options: Run = { passphrase }) {
  return vouchsafe(args, options);
}
async function does(args: readonly string[]): Promise<string> {
  const { code, output, errors } = await run(args);
  expect(withoutSimilarNote(errors)).toBe('');
  expect(code).toBe(0);
  return output;
}
async function isRefused(args: readonly string[], error: string): Promise<string> {
  const { code, errors } = await run(args);
  expect(errors).toContain(`\n${error}\n`);
  expect(code).toBe(1);
  return errors;
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'slips-'));
  await createStoryNetwork(folder, passphrase);
  // The PKG is down, so `join` creates the home but cannot apply for membership.
  await isRefused(
    ['join', '--home', join(folder, 'person'), '--network', join(folder, 'network', 'network.json'), '--name', 'Ada'],
    'SERVICE_UNREACHABLE',
  );
  await makeOpeningCheap(join(folder, 'person'), passphrase);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));
beforeEach(() => {
  const own = mkdtempSync(join(folder, 'test-'));
  home = join(own, 'home');
  cpSync(join(folder, 'person'), home, { recursive: true });
  csv = join(own, 'data.csv');
  writeFileSync(csv, rows);
});

describe('a record in a home', () => {
  const datasetIn = (output: string) => /dataset (0x[0-9a-f]{64})/.exec(output)?.[1] as string;

  test('is checked before it is saved', async () => {
    await isRefused(['dataset', 'import', csv, '--home', home, '--name', 'x'.repeat(201)], 'DATASET_NAME_TOO_LONG');
    expect(await does(['dataset', 'list', '--home', home])).toContain('No dataset yet');
  });

  test('gets a truncated name if the imported file has the longest possible name', async () => {
    const long = join(home, '..', `${'n'.repeat(251)}.csv`);
    writeFileSync(long, rows);
    const id = datasetIn(await does(['dataset', 'import', long, '--home', home]));
    expect(await does(['dataset', 'list', '--home', home])).toContain(`${id}  imported   ${'n'.repeat(200)}\n`);
  });

  test('can be opened and removed even if an older version saved it with a name that is too long', async () => {
    const id = datasetIn(await does(['dataset', 'import', csv, '--home', home]));
    const store = await HomeStore.open(home, { passphrase });
    const work = await store.read(`dataset-${id.slice(2)}`, z.looseObject({}));
    await store.write(`dataset-${id.slice(2)}`, { ...work, name: 'x'.repeat(300), keywords: ['k'.repeat(3000)] });
    await store.close();
    expect(await does(['dataset', 'list', '--home', home])).toContain(id);
    await does(['dataset', 'discard', id, '--home', home]);
    expect(await does(['dataset', 'list', '--home', home])).toContain('No dataset yet');
  });

  test('does not prevent the listing of the other records, even if it is damaged', async () => {
    const damaged = datasetIn(await does(['dataset', 'import', csv, '--home', home]));
    const whole = datasetIn(await does(['dataset', 'import', csv, '--home', home]));
    const file = join(home, readdirSync(home).find((name) => name.startsWith(`dataset-${damaged.slice(2)}`)) as string);
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.fill(0, bytes.length - 8));
    const { code, output, errors } = await run(['dataset', 'list', '--home', home]);
    expect(output).toContain(whole);
    expect(errors).toContain('SEALED_DAMAGED');
    expect(code).toBe(0);
  });
});

describe("a network's folder", () => {
  /** Asks a proxy for a proving key. Returns the HTTP status, and whether the proxy logged that keys are missing. */
  async function keyFrom(network: string): Promise<{ status: number; complains: boolean }> {
    const { network: described } = readNetworkFile(readFileSync(join(network, 'network.json'), 'utf8'));
    const [files] = Object.values(described.circuits);
    const proxy = begin(['storage-node', '--home', join(network, 'proxy-1')], { passphrase });
    try {
      await proxy.says('ready: ');
      const { status, body } = await fetch(`${described.proxies[0]?.url}/v1/keys/${files?.provingKey.sha256.slice(2)}`);
      await body?.cancel();
      return { status, complains: proxy.transcript().includes('proving-keys-missing') };
    } finally {
      await proxy.end('SIGTERM');
    }
  }

  test('can be moved, even if an older version created it with a relative path', async () => {
    const moved = join(home, '..', 'moved');
    cpSync(join(folder, 'network'), moved, { recursive: true });
    expect(await keyFrom(moved)).toEqual({ status: 200, complains: false });
    const description = join(moved, 'proxy-1', 'service.json');
    writeFileSync(description, readFileSync(description, 'utf8').replace('../artifacts', 'net/artifacts'));
    expect(await keyFrom(moved)).toEqual({ status: 200, complains: false });
  });

  test('a proxy starts even if the network’s folder has no proving keys, and logs that the keys are missing', async () => {
    const moved = join(home, '..', 'moved');
    cpSync(join(folder, 'network'), moved, { recursive: true });
    rmSync(join(moved, 'artifacts'), { recursive: true });
    expect(await keyFrom(moved)).toEqual({ status: 404, complains: true });
  });
});

describe('joining', () => {
  const joining = (folder: string) => [
    'join',
    '--home',
    folder,
    '--network',
    join(folder, '..', '..', 'network', 'network.json'),
    '--name',
    'Ada',
  ];

  test('keeps the same recovery phrase when repeated', async () => {
    const shown = await does(['identity', 'phrase', '--home', home]);
    const { output, errors } = await run(joining(home));
    expect(output).toContain(shown.trim());
    expect(errors).toContain('SERVICE_UNREACHABLE');
  });

  test('resumes if an interruption has left the home incomplete', async () => {
    for (const name of ['application-unsent', 'network-addresses', 'identity']) rmSync(join(home, `${name}.sealed`));
    const { output, errors } = await run(joining(home));
    expect(output).toContain('Write these 24 words down');
    expect(errors).toContain('SERVICE_UNREACHABLE');
  });

  test('accepts a network file that an editor saved as UTF-16, or as UTF-8 with a byte order mark', async () => {
    const text = readFileSync(join(folder, 'network', 'network.json'), 'utf8');
    const bigEndian = Buffer.from(text, 'utf16le').swap16();
    for (const [index, bytes] of [`\ufeff${text}`, Buffer.from(`\ufeff${text}`, 'utf16le'), bigEndian].entries()) {
      const file = join(home, '..', `network-${index}.json`);
      writeFileSync(file, bytes);
      const { errors } = await run(['join', '--home', join(home, '..', `home-${index}`), '--network', file, '--name', 'Ada']);
      expect(errors).toContain('SERVICE_UNREACHABLE');
    }
  });

  test("refuses another person's home", async () => {
    const words =
      'legal winner thank year wave sausage worth useful legal winner thank year wave sausage worth useful legal winner thank year wave sausage worth title';
    const { code, errors } = await run([...joining(home)], { passphrase, phrase: words });
    expect(errors).toContain('HOME_EXISTS');
    expect(code).toBe(1);
  });
});

describe('a backup', () => {
  const secrets = (args: readonly string[], second = 'the passphrase of the backup') =>
    // One file descriptor supplies the home's passphrase and the backup's passphrase, one per line.
    vouchsafe([...args, '--backup-passphrase-fd', '3'], { passphrase: `${passphrase}\n${second}` });

  test('overwrites an earlier backup of the same home, but never overwrites any other file', async () => {
    const file = join(home, '..', 'my.vouchsafe-backup');
    const save = ['backup', 'save', file, '--home', home];
    for (let times = 0; times < 2; times++) expect(await secrets(save)).toMatchObject({ code: 0, errors: '' });
    const { code, errors } = await secrets(['backup', 'save', csv, '--home', home]);
    expect(errors).toContain('BACKUP_PLACE_OCCUPIED');
    expect(code).toBe(1);
    expect(readFileSync(csv, 'utf8')).toBe(rows);
    // A backup of another home must not overwrite `file`, because `file` may be the only remaining copy of the first home.
    const other = join(home, '..', 'other');
    await run(['join', '--home', other, '--network', join(folder, 'network', 'network.json'), '--name', 'Bea']);
    expect((await secrets(['backup', 'save', file, '--home', other])).errors).toContain('BACKUP_PLACE_OCCUPIED');
  });
});

test("a relative path is resolved from the current folder of the user's shell", async () => {
  const script = fileURLToPath(new URL('../../../scripts/run.mjs', import.meta.url));
  const project = dirname(dirname(script));
  const place = dirname(csv);
  const { INIT_CWD: _, ...environment } = process.env;
  // npm runs scripts in the project folder and passes the caller's folder in INIT_CWD.
  for (const [cwd, env] of [
    [place, environment],
    [project, { ...environment, INIT_CWD: place }],
  ] as const) {
    const child = spawn(process.execPath, [script, 'vouchsafe', 'dataset', 'inspect', 'data.csv'], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    expect(await text(child.stdout)).toContain('column 2 "value"');
  }
});

describe('`vouchsafe run`', () => {
  async function running() {
    const service = begin(['run', '--home', home], { passphrase });
    onTestFinished(() => service.end('SIGKILL'));
    await service.says('ready: ');
    return service;
  }

  test('serves the commands of its home, refuses a wrong passphrase and a second `run`, and stops cleanly', async () => {
    const phrase = await does(['identity', 'phrase', '--home', home]);
    const alone = await run(['identity', 'apply', '--home', home, '--name', 'Ada']);
    const service = await running();
    const [served, wrong, second] = await Promise.all([
      run(['identity', 'apply', '--home', home, '--name', 'Ada']),
      run(['identity', 'phrase', '--home', home], { passphrase: 'another passphrase' }),
      run(['run', '--home', home]),
    ]);
    expect(served).toEqual(alone);
    expect(served).toMatchObject({ code: 1, errors: expect.stringContaining('SERVICE_UNREACHABLE') });
    expect(wrong).toMatchObject({ code: 1, output: '', errors: expect.stringContaining('SEALED_WRONG_PASSPHRASE') });
    // Only Linux tells which process holds a lock.
    const holder = process.platform === 'linux' ? `Process ${service.pid} ` : '';
    expect(second).toMatchObject({ code: 1, errors: expect.stringContaining(`HOME_IN_USE\n  ${holder}`) });
    expect(await does(['identity', 'phrase', '--home', home])).toBe(phrase);
    await service.end('SIGTERM');
    expect(service.exitCode()).toBe(handlesSignals ? 0 : null);
    expect(service.transcript()).not.toContain(phrase.slice(0, 20));
    expect(readdirSync(home)).not.toContain('run.sock');
  });

  test('the socket left after kill -9 blocks neither a command nor the next `run`', async () => {
    await (await running()).end('SIGKILL');
    // On Windows, the socket is a named pipe, which ends with its process.
    expect(readdirSync(home).includes('run.sock')).toBe(!isWindows);
    await does(['dataset', 'list', '--home', home]);
    await running();
    await does(['dataset', 'list', '--home', home]);
  });
});

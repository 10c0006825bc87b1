/** Tests how the home of a new validator is created, also after an interruption or in a folder that is not empty. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createGenesisDocument } from '../../../../../core/ledger/genesis.ts';
import { createValidator } from '../../../../../core/network/validator/creation.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';

const lock = { key: new Uint8Array(32).fill(7) };
const genesis = createGenesisDocument({ chainId: 7331, timestampSeconds: 1_700_000_000, development: true, alloc: {} });
let home: string;
const create = () => createValidator({ home, lock, genesis, host: '127.0.0.1', port: 17_700, rpcPort: 0 });

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'validator-creation-'));
});
afterEach(() => rmSync(home, { recursive: true, force: true }));

test('resumes with the same keys after an interruption at any step, and refuses to create a finished home again', async () => {
  await (await HomeStore.create(home, lock)).close();
  const made = await create();
  for (const last of ['service.json', 'validator.json', 'genesis.json']) {
    rmSync(join(home, last));
    if (last !== 'service.json') rmSync(join(home, 'service.json'));
    expect(await create()).toEqual(made);
  }
  await expect(create()).rejects.toMatchObject({ code: 'HOME_EXISTS' });
});

test('refuses a folder that contains other files, and leaves them unchanged', async () => {
  writeFileSync(join(home, 'genesis.json'), 'of a network');
  await expect(create()).rejects.toMatchObject({ code: 'HOME_FOLDER_OCCUPIED' });
  expect(readFileSync(join(home, 'genesis.json'), 'utf8')).toBe('of a network');
});

test('serves other computers only with consent, unless the network does so already', async () => {
  const key = `0x${'01'.repeat(32)}` as const;
  const seedsAt = (host: string) => ({ number: 1, validators: [[{ key, transportKey: key, host, port: 9 }]] });
  const plan = { home, lock, genesis, seeds: seedsAt('127.0.0.1'), host: 'birch.example', port: 17_700, rpcPort: 0 };
  for (const exposing of [plan, { ...plan, host: '127.0.0.1', listenHost: '0.0.0.0' }])
    await expect(createValidator(exposing)).rejects.toMatchObject({ code: 'VALIDATOR_PLAN_INVALID' });
  expect(readdirSync(home)).toEqual([]);
  await createValidator({ ...plan, home: join(home, 'agreed'), open: true });
  await createValidator({ ...plan, home: join(home, 'public'), seeds: seedsAt('alder.example') });
});

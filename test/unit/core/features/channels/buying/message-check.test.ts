import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { toHex } from '../../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../../core/crypto/key-derivation.ts';
import { checkMessage } from '../../../../../../core/features/channels/buying/message-check.ts';
import type { SubscriptionRecord } from '../../../../../../core/features/subscriptions/record.ts';
import type { LocalHome } from '../../../../../../core/platform/member/home/ports.ts';
import { loadPoseidon } from '../../../../../../core/platform/proving/poseidon.ts';
import { listingIdOf } from '../../../../../../core/platform/rules/seals/derived.ts';
import { openTables } from '../../../../../../core/program/table-worker/table-datasets.ts';
import { parseTableWorkArgs } from '../../../../../../core/program/table-worker/table-work.ts';
import { testKeys } from '../../../../../kit/crypto/folder-keys.ts';
import { type Faults, sealHour } from '../../../../../kit/feeds/data-messages.ts';
import { mutated } from '../../../../../kit/runner/mutation.ts';
import { seededRandom } from '../../../../../kit/runner/seeded-random.ts';
import { Seeded } from '../../../../../simulator/seeded.ts';

const PERIOD = 490_000;
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-message-'));
mkdirSync(join(folder, 'received'));
afterEach(() => expect(readdirSync(join(folder, 'received'))).toEqual([]));
afterAll(() => rmSync(folder, { recursive: true }));

const random = seededRandom('message check');
const newAccount = () => pseudonymKeys(storedSeed(random.bytes(64)), 0).account;
const account = newAccount();
const listingSalt = toHex(random.bytes(32));
const listingId = listingIdOf(account.address, listingSalt);
const channel = { listingId, shareId: listingId, owner: account.address, buyer: account.address, offerId: '1', key: random.bytes(32) };
const supplier = { folder, account, listingSalt, channel };

const heat = { title: 'heat', unit: 'Cel', kind: 'number' };
const cadence = { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } };
const listing = { listingId, columns: [{ title: 'time', unit: 's', kind: 'time' }, heat], feed: { cadence } };
const record = { owner: account.address, listing, fleet: { template: { cadence, columns: [heat] } } } as SubscriptionRecord;
const tables = openTables(folder, loadPoseidon, testKeys);
/** Validates the arguments as the app's data process does. */
const openMessage: typeof tables.openMessage = (...args) => {
  parseTableWorkArgs('openMessage', args.slice(0, -1));
  return tables.openMessage(...args);
};
const home = { tables: Promise.resolve({ openMessage }) } as LocalHome;

async function verdictOf(message: Awaited<ReturnType<typeof sealHour>>) {
  const table = await checkMessage(home, record, { channel, ...message }, new AbortController().signal);
  return typeof table === 'string' ? table : [...table.files.keys()].join();
}

test.each<[string, number, Faults, string]>([
  ['takes a full hour', 60, {}, 'table,table.json'],
  ['refuses more rows than the template has', 61, { secondsApart: 1 }, 'too-large'],
  ['refuses a row of the next hour', 2, { secondsApart: 3600 }, 'columns'],
  ['refuses another unit', 2, { heat: { unit: '[degF]' } }, 'columns'],
  ['refuses data that is signed for another hour', 2, { signedPeriod: PERIOD + 1 }, 'invalid'],
])('%s', async (_, rows, faults, verdict) => {
  expect(await verdictOf(await sealHour(supplier, PERIOD, Array(rows).fill(20), faults))).toBe(verdict);
});

test('refuses data that another account has signed', async () => {
  expect(await verdictOf(await sealHour({ ...supplier, account: newAccount() }, PERIOD, [20]))).toBe('invalid');
});

test('refuses a header that does not describe its payload', async () => {
  const { header, payload } = await sealHour(supplier, PERIOD, [20]);
  for (const change of [{ root: listingId }, { datasetId: null }, { datasetId: `0x${'ff'.repeat(32)}` as const }])
    expect(await verdictOf({ header: { ...header, ...change }, payload })).toBe('invalid');
});

test('refuses a payload that was mutated before or after its encryption, and never throws', async () => {
  const seeded = new Seeded(1);
  const edit = (bytes: Uint8Array) => mutated(seeded, [bytes]);
  const { header, payload } = await sealHour(supplier, PERIOD, [20]);
  const verdicts = [await verdictOf({ header, payload: new Uint8Array() })];
  for (let run = 0; run < 40; run++) {
    verdicts.push(await verdictOf({ header, payload: edit(payload) }));
    verdicts.push(await verdictOf(await sealHour(supplier, PERIOD, [20, 21], { edit })));
  }
  // A mutation can leave the bytes as they were.
  expect(verdicts.filter((verdict) => verdict === 'invalid').length).toBeGreaterThan(75);
});

/** Tests the format of a status message, and when a customer sends one early. */
import { sha256 } from 'ethers/crypto';
import { hashMessage } from 'ethers/hash';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { concatBytes, fromHex, type Hex, toHex, utf8 } from '../../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../../core/crypto/key-derivation.ts';
import { sealBox } from '../../../../../../core/crypto/message-box.ts';
import type { ColumnStatus, MachineStatus } from '../../../../../../core/features/alarms/rules/machine-status.ts';
import { hasNews } from '../../../../../../core/features/alarms/rules/status-rules.ts';
import { PIECE_BYTES } from '../../../../../../core/features/channels/rules/slots.ts';
import { boxKeyOf, invitationIdOf } from '../../../../../../core/features/fleets/rules/invitation.ts';
import { openStatus, sealStatus, statusBytes, statusSchema } from '../../../../../../core/features/fleets/rules/status.ts';
import { signDigest } from '../../../../../../core/platform/rules/chain/signatures.ts';
import { derived } from '../../../../../../core/platform/rules/seals/derived.ts';
import { seededRandom } from '../../../../../kit/runner/seeded-random.ts';

const random = seededRandom('status');
const newAccount = () => pseudonymKeys(storedSeed(random.bytes(64)), 0).account;
const maker = newAccount();
const customer = newAccount();
const key = toHex(random.bytes(32));
const invitation = { key, maker: maker.address, boxKey: toHex(boxKeyOf(maker, key).publicKey) };
const label = { purpose: 'fleet-status', context: concatBytes(fromHex(invitationIdOf(invitation)), fromHex(customer.address)) } as const;
const atMs = 1e13 - 1;
const shareId = toHex(random.bytes(8));

const numbers = (latest: number, lowest = latest, highest = latest): ColumnStatus => [
  [latest, atMs],
  [lowest, atMs],
  [highest, atMs],
];
const machine = (...columns: ColumnStatus[]): MachineStatus => ({ shareId, state: 'source-broken', columns });
const statusOf = (...machines: MachineStatus[]) => ({ atMs, version: '1'.repeat(32), machines });
const open = (message: Uint8Array) => openStatus(maker, key, customer.address, message);

test('a status has the same size for any values', async () => {
  const column = fc.oneof(
    fc.constant(null),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => numbers(value + 0)),
    fc.string({ unit: 'binary', maxLength: 80, size: 'max' }).map((text): ColumnStatus => [[text, atMs]]),
  );
  const keepsSize = fc.property(fc.array(column, { maxLength: 3 }), async (columns) => {
    const status = statusOf(machine(...columns));
    const message = await sealStatus(random, customer, invitation, status, 3);
    expect(message).toHaveLength(statusBytes(1, 3));
    expect(await open(message)).toEqual(statusSchema.parse(status));
  });
  await fc.assert(keepsSize, { numRuns: 30 });
});

test('the fields that explain a state change no size, and give way to the longest values', async () => {
  for (const [value, missing] of [
    [71.30000305175781, 0],
    [-1.2345678901234567e-6, undefined],
  ] as const) {
    const machines = Array(100).fill({ ...machine(numbers(value)), state: 'silent', missing: 0 });
    const message = await sealStatus(random, customer, invitation, statusOf(...machines), 1);
    expect(message).toHaveLength(statusBytes(100, 1));
    expect((await open(message))?.machines[99]).toEqual({ ...machines[99], missing });
  }
});

test('the largest status fits into a slot', async () => {
  const widest = machine(...Array(1023).fill(numbers(-1.2345678901234567e-6)));
  const message = await sealStatus(random, customer, invitation, statusOf(...Array(100).fill(widest)), 1023);
  expect(message.length).toBeLessThanOrEqual(PIECE_BYTES);
});

test('refuses a status with another signature, and arbitrary bytes', async () => {
  expect(await open(await sealStatus(random, { ...newAccount(), address: customer.address }, invitation, statusOf(), 1))).toBeNull();
  const isRefused = fc.property(fc.uint8Array({ maxLength: 200, size: 'max' }), async (bytes) => {
    expect(await open(bytes)).toBeNull();
    expect(await open(await sealBox(random, fromHex(invitation.boxKey), label, bytes))).toBeNull();
  });
  await fc.assert(isRefused, { numRuns: 60 });
});

test('a customer that signs any JSON gets only a valid status through', async () => {
  async function openSigned(value: unknown) {
    const json = utf8(JSON.stringify(value));
    const signature = signDigest(customer, hashMessage(derived(fromHex(key), label.purpose, maker.address, sha256(json) as Hex)));
    return open(await sealBox(random, fromHex(invitation.boxKey), label, concatBytes(fromHex(signature), json)));
  }
  const valid = statusOf(machine(numbers(1)));
  expect(await openSigned(valid)).toEqual(valid);

  const isValidOrRefused = fc.property(fc.jsonValue(), async (junk) => {
    const damaged = [junk, { ...valid, atMs: junk }, { ...valid, machines: [junk] }, statusOf(machine(numbers(junk as number)))];
    for (const status of damaged) expect(statusSchema.nullable().safeParse(await openSigned(status)).success).toBe(true);
  });
  await fc.assert(isValidOrRefused, { numRuns: 20 });
});

test.each([
  ['a change within the range', numbers(50), numbers(110, 0, 110), false],
  ['a first value outside', null, numbers(111), true],
  ['a short drop', numbers(50), numbers(50, -1, 50), true],
  ['a worse value', numbers(111), numbers(300, 111, 300), true],
  ['a lasting excursion', numbers(300), numbers(200, 200, 300), false],
  ['the return into the range', numbers(300), numbers(50, 50, 300), true],
])('decides whether to send early after %s', (_, before, now, isEarly) => {
  expect(hasNews(machine(before), machine(now), [{ column: 0, low: 0, high: 110 }])).toBe(isEarly);
});

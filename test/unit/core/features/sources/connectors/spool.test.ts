/** Tests that a spool of 0.7.0, whose records are in V8's format, is read whole. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toHex } from '../../../../../../core/base/bytes.ts';
import { DateWait } from '../../../../../../core/features/sources/connectors/date-wait.ts';
import { Spool } from '../../../../../../core/features/sources/connectors/spool.ts';
import { openBytes, sealBytes } from '../../../../../../core/platform/system/keyed-file.ts';

const key = toHex(new Uint8Array(32).fill(7));
const clock = { nowMs: () => 1_700_000_100_000, uptimeMs: () => 1000, bootId: () => 'second' };

/** Version 0.7.0 wrote these two records on Node 26. They hold `releasedItems`. */
const releasedSpool = [
  '6gAAAFZTSzHUm3ZvE7gmAaN1sQxp9mVgnhcZcJYBDGMcTzbmJN6DqHnYE5OCXRUgmGdp7lNM5oxpVfOaxeYR0SBQPR+qkEedAxwYFysJdg3gyFzAqVTs6aht',
  'F/PhsQQuTQf4HWltheYhm+aefrJ+FHIN4Lrh9bxT2dcEjWGD2FH7kZgQgUkvNXT3rb/p+P6ePbdyjAdoN1ZXTnLtYoj+o1l0k4Ok9auIXiFkMVjsPB9VCjxg',
  'td0z2a6DEXYDZvRC0vS9Z+LzTcAiI6Ta7YSFHqPyut1xYueAe2+A4o9Psfpjwg4fw6LoC2ZUVwxGzKwAAABWU0sxOOj4O0APk9ZJwzdrg6oG+YGVP/ZOa0J/',
  'FhXcSMatgyaJagY+C8ZNYAL7yTqKETo/mWphMgwdRj4m3oGmj+ov47QQC3WfTiQO89Y5enFiUREcGtt1Er9xZhPMZa9x8fwbVOHDhyg0N1cbUeTc18F6+pjQ',
  'Ny3hmOndPYSpIxvGdgl+1Izqs4KfqRJ12g+baO24qmowdv+L+lZDPBhXrzIyO8/YK+vmviKv',
].join('');
const releasedItems = [
  { kind: 'login', ms: 1_700_000_000_000, isResumed: false },
  { kind: 'message', message: { topic: 'plant/öl', payload: Buffer.from('21.5'), arrivalMs: 1_700_000_000_001, isRetained: false } },
  { sender: '127.0.0.1', precision: 'ms', body: Buffer.from('oven heat=7'), stampMs: 1_700_000_000_002 },
];

/** Writes the released spool, with this version of V8's format in each record. Returns its folder and its bytes. */
function writeReleased(version: number) {
  const folder = mkdtempSync(join(tmpdir(), 'spool-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const bytes = Buffer.from(releasedSpool, 'base64');
  for (let offset = 0; offset < bytes.length; offset += 4 + bytes.readUInt32LE(offset)) {
    const sealed = bytes.subarray(offset + 4, offset + 4 + bytes.readUInt32LE(offset));
    const plain = openBytes(key, sealed) as Uint8Array;
    sealed.set(sealBytes(key, plain.with(1, version)));
  }
  writeFileSync(join(folder, 'spool'), bytes);
  return { folder, bytes };
}

async function replay(folder: string): Promise<unknown[]> {
  const items: unknown[] = [];
  await new Spool({ folder, key }, new DateWait(clock, false)).open(async (spooled) => items.push(...spooled.map(([item]) => item)));
  return items;
}

test.each([
  ['Node 26', 15],
  ['Electron 46', 16],
])('replays the records of 0.7.0 on %s, and the newer ones after them', async (_, version) => {
  const { folder } = writeReleased(version);
  const waiting = new Spool({ folder, key }, new DateWait(clock, true));
  await waiting.open(() => Promise.reject(new Error('the wait has not ended')));
  const added = { body: Uint8Array.of(1, 2) };
  waiting.add(added);
  waiting.save();
  expect(await replay(folder)).toEqual([...releasedItems, added]);
});

test('fails and keeps the file if a record has an unknown format', async () => {
  const { folder, bytes } = writeReleased(99);
  await expect(replay(folder)).rejects.toThrow('unsupported version');
  expect(readFileSync(join(folder, 'spool'))).toEqual(bytes);
});

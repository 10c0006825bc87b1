/**
 * A payload is the decrypted content of a dataset's file. The receiver must read a payload correctly, in chunks of any size. The receiver
 * must refuse a malicious payload and leave no files behind.
 */

import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { fromHex, toHex } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import type { ColumnReader } from '../../../../../core/features/version-1/canonical-column.ts';
import { commitDataset } from '../../../../../core/features/version-1/commitment.ts';
import { importCsv } from '../../../../../core/features/version-1/csv-import.ts';
import { DatasetFolder } from '../../../../../core/features/version-1/dataset-folder.ts';
import { type ExpectedDataset, type ReceivedPayload, receivePayload } from '../../../../../core/features/version-1/dataset-payload.ts';
import { MANIFEST_BYTES_MAX, type PayloadManifest } from '../../../../../core/features/version-1/payload.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { KeyedFile } from '../../../../../core/platform/system/keyed-file.ts';
import { keyed } from '../../../../kit/crypto/folder-keys.ts';
import { contentOf, payloadBytes, payloadLength, payloadManifest } from './payload-writer.ts';

const seed = `0x${'07'.repeat(32)}` as const;
const owner = `0x${'b2'.repeat(20)}` as const;
const datasetId = `0x00${'c3'.repeat(31)}` as const;
const content = `when;state;level;note\n${Array.from({ length: 1500 }, (_, row) => `${1_600_000_000 + 60 * row};${row % 3 ? 'on' : 'off'};${row % 7 ? row / 8 : ''};n${row}`).join('\n')}\n`;

let built: string;
let home: string;
let payload: Buffer;
let expected: ExpectedDataset;

beforeAll(async () => {
  built = await mkdtemp(join(tmpdir(), 'dataset-payload-sent-'));
  await writeFile(join(built, 'data.csv'), content);
  const columns = [
    { source: 0, name: 'time', unit: 'ms', type: 'time', scale: 0, width: 64 },
    { source: 1, name: 'state', unit: '', type: 'category', scale: 0, width: 64 },
    { source: 2, name: 'level', unit: '', type: 'number', scale: 3, width: 32 },
    { source: 3, name: 'note', type: 'text' },
  ] as const;
  const time = { format: 'epoch-seconds', zoneOffsetMinutes: 0 } as const;
  const reading = { delimiter: ';', header: true, decimalMark: '.', time } as const;
  const document = await importCsv(join(built, 'data.csv'), { columns }, reading, keyed(join(built, 'sent')));
  const folder = await DatasetFolder.open(keyed(join(built, 'sent')));
  const keywords = ['Machine', 'level'];
  const facts = { schema: document.schema, totalRows: document.rows, keywords, fileHash: document.file.sha256, owner, datasetId };
  const { datasetRoot } = await commitDataset(facts, fromHex(seed), folder, await loadPoseidon());
  const manifest = payloadManifest(folder.document, seed, keywords);
  const chunks: Uint8Array[] = [];
  for await (const chunk of payloadBytes(manifest, contentOf(folder))) chunks.push(chunk);
  payload = Buffer.concat(chunks);
  expected = { length: payloadLength(manifest), owner, datasetId, datasetRoot };
  await folder.close();
});
afterAll(async () => {
  await rm(built, { recursive: true, force: true });
});
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'dataset-payload-'));
});
afterEach(async () => {
  await rm(home, { recursive: true, force: true });
});

async function* cut(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < bytes.length; offset += size) yield bytes.subarray(offset, offset + size);
}

async function receive(bytes: Uint8Array, change: Partial<ExpectedDataset> = {}, chunk = 4096) {
  return receivePayload(cut(bytes, chunk), { ...expected, ...change }, keyed(join(home, 'received')), await loadPoseidon());
}

/** Returns the payload with only its manifest changed. */
function withManifest(change: (manifest: Record<string, unknown>) => unknown): Buffer {
  const length = payload.readUInt32BE(18);
  const manifest = JSON.parse(payload.subarray(22, 22 + length).toString());
  return withManifestText(JSON.stringify(change(manifest)));
}

function withManifestText(text: string | Uint8Array): Buffer {
  const manifest = Buffer.from(text);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(manifest.length);
  return Buffer.concat([payload.subarray(0, 18), length, manifest, payload.subarray(22 + payload.readUInt32BE(18))]);
}

/** Returns the payload with `bytes` written at `offset`. The offset counts from the start of the first column. */
function withBytes(offset: number, bytes: Uint8Array): Buffer {
  const changed = Buffer.from(payload);
  changed.set(bytes, 22 + payload.readUInt32BE(18) + offset);
  return changed;
}

/** Returns the message of a refusal. */
const messageOf = (verdict: ReceivedPayload) => (verdict.ok ? '' : english(verdict.detail));

describe('a payload', () => {
  test.each([1000, 7, 1_000_000])('survives a round trip in chunks of %i bytes', async (chunk) => {
    expect(payload.length).toBe(expected.length);
    const sent = await DatasetFolder.open(keyed(join(built, 'sent')));
    const verdict = await receive(payload, {}, chunk);
    expect(verdict).toMatchObject({ ok: true, datasetRoot: expected.datasetRoot, fileHash: sent.document.file.sha256 });
    const received = await DatasetFolder.open(keyed(join(home, 'received')));
    expect(received.document).toEqual({
      ...sent.document,
      rounding: null,
      received: { seed, keywords: expect.arrayContaining(['machine', 'level']) },
    });
    const file: Uint8Array[] = [];
    for await (const part of KeyedFile.pieces(received.source, 4096)) file.push(part);
    expect(Buffer.concat(file).toString()).toBe(content);
    for (const position of [0, 1, 2]) expect(await received.read(position, 0, 1500)).toEqual(await sent.read(position, 0, 1500));
    await received.close();
    await sent.close();
  });

  test('is not written if the length of a dataset file differs from the manifest', async () => {
    const folder = await DatasetFolder.open(keyed(join(built, 'sent')));
    const manifest = payloadManifest({ ...folder.document, rows: 1499 }, seed, []);
    const writing = async () => {
      let length = 0;
      for await (const chunk of payloadBytes(manifest, contentOf(folder))) length += chunk.length;
      return length;
    };
    await expect(writing()).rejects.toThrow('must have the length given in the manifest');
    await folder.close();
    expect(payloadLength(manifest)).toBeLessThan(expected.length + 200);
  });
});

describe('a payload whose original file differs from the committed cells', () => {
  /** Simulates an owner who commits to valid cells but attaches `file` as the original file. Returns the receiver's verdict. */
  async function receiveWithFile(
    file: string | Uint8Array,
    change: (manifest: PayloadManifest) => PayloadManifest = (manifest) => manifest,
  ) {
    const folder = await DatasetFolder.open(keyed(join(built, 'sent')));
    const source = Buffer.from(file);
    const sha256 = toHex(createHash('sha256').update(source).digest());
    const manifest = change(
      payloadManifest({ ...folder.document, file: { name: 'data.csv', size: source.length, sha256 } }, seed, ['level']),
    );
    const facts = { ...manifest, totalRows: manifest.rows, fileHash: sha256, owner, datasetId };
    const { datasetRoot } = await commitDataset(facts, fromHex(seed), folder satisfies ColumnReader, await loadPoseidon());
    const chunks: Uint8Array[] = [];
    const bytes = { ...contentOf(folder), sourceBytes: () => cut(source, 4096) };
    for await (const chunk of payloadBytes(manifest, bytes)) chunks.push(chunk);
    await folder.close();
    return receive(Buffer.concat(chunks), { length: payloadLength(manifest), datasetRoot });
  }
  const lines = content.trimEnd().split('\n');
  const [header = ''] = lines;
  const other = (lines[700] ?? '').replace(/;([^;]*);n/, ';1$1;n');

  test.each<[string, string | Uint8Array, string]>([
    ['random bytes', Buffer.alloc(5000, 0xfb), 'not UTF-8'],
    ['NUL bytes', new Uint8Array(5000), 'binary file'],
    ['an empty file', '', 'no rows'],
    ['only a header', `${header}\n`, 'no rows'],
    ['other text', 'You have been had.\n'.repeat(1501), 'the file ends with column 1'],
    ['a quote that never ends', `${header}\n"${'x'.repeat(2_000_000)}`, 'longer than'],
    ['columns left out', lines.map((line) => line.split(';').slice(0, 2).join(';')).join('\n'), 'the file ends with column 2'],
    ['a cell changed in one row', lines.with(700, other).join('\n'), 'rows 1 to 1500 of the column "level" differ'],
    ['a row left out', lines.slice(0, -1).join('\n'), '1499 rows instead of 1500'],
    ['a row added', [...lines, `${1_600_000_000 + 60 * 1500};on;1;n`].join('\n'), 'more than 1500 rows'],
    [
      'categories that fill the memory',
      lines.map((line, row) => line.replace(/;o[nf]+;/, `;${row}${'x'.repeat(9_000)};`)).join('\n'),
      'characters together',
    ],
  ])('is refused and leaves no files: %s', async (_, file, reason) => {
    const verdict = await receiveWithFile(file);
    expect(verdict).toMatchObject({ ok: false, problem: 'file-contradicts-cells' });
    expect(messageOf(verdict)).toContain(reason);
    expect(await readdir(home)).toEqual([]);
  });

  test('is refused if the file is genuine but the manifest has different import settings', async () => {
    const reading = (change: Partial<PayloadManifest['reading']>) => (manifest: PayloadManifest) => ({
      ...manifest,
      reading: { ...manifest.reading, ...change },
    });
    for (const change of [
      { delimiter: ',' },
      { header: false },
      { decimalMark: ',' } as const,
      { time: { format: 'epoch-milliseconds', zoneOffsetMinutes: 0 } } as const,
    ])
      expect(await receiveWithFile(content, reading(change))).toMatchObject({ ok: false, problem: 'file-contradicts-cells' });
    expect(await readdir(home)).toEqual([]);
    expect(await receiveWithFile(content)).toMatchObject({ ok: true });
  });

  test('does not block a later, correct payload, even if its check was interrupted and temporary files remain', async () => {
    await mkdir(join(home, 'received.imported'));
    expect(await receiveWithFile(content)).toMatchObject({ ok: true });
    expect(await readdir(home)).toEqual(['received']);
  });
});

describe('an invalid payload is refused and leaves no files', () => {
  const manifestOf = (change: Record<string, unknown>) => () => withManifest((manifest) => ({ ...manifest, ...change }));
  const file = { name: 'data.csv', size: content.length, sha256: `0x${'00'.repeat(32)}` };
  const time = 0;
  const state = 8 * 1500;
  const level = 16 * 1500;
  const source = 20 * 1500;
  const cases: Record<string, [make: () => Uint8Array, problem: string]> = {
    'an empty payload': [() => new Uint8Array(), 'length-differs'],
    'another kind of file': [() => Buffer.from('PK\u0003\u0004 and so on, long enough to read a head'), 'not-a-payload'],
    'version 0': [() => Buffer.concat([payload.subarray(0, 17), Buffer.from([0]), payload.subarray(18)]), 'not-a-payload'],
    'a newer version': [() => Buffer.concat([payload.subarray(0, 17), Buffer.from([2]), payload.subarray(18)]), 'newer-version'],
    'a manifest length of 4 GiB': [
      () => Buffer.concat([payload.subarray(0, 18), Buffer.from([0xff, 0xff, 0xff, 0xff])]),
      'manifest-malformed',
    ],
    'a manifest that is not JSON': [() => withManifestText('{'), 'manifest-malformed'],
    'a manifest that is not UTF-8': [() => withManifestText(new Uint8Array([0xff, 0xfe])), 'manifest-malformed'],
    'a manifest that is a number': [() => withManifestText('7'), 'manifest-malformed'],
    'a deeply nested manifest': [() => withManifestText('['.repeat(MANIFEST_BYTES_MAX)), 'manifest-malformed'],
    'an unknown field': [manifestOf({ more: 1 }), 'manifest-malformed'],
    'no rows': [manifestOf({ rows: 0 }), 'manifest-malformed'],
    'a fractional row count': [manifestOf({ rows: 1.5 }), 'manifest-malformed'],
    'more rows than the limit': [manifestOf({ rows: 66_060_289 }), 'manifest-malformed'],
    'more rows than fit in the payload': [manifestOf({ rows: 60_000_000 }), 'length-differs'],
    'a negative size': [manifestOf({ file: { ...file, size: -1 } }), 'manifest-malformed'],
    'a size above the largest safe integer': [manifestOf({ file: { ...file, size: 2 ** 60 } }), 'manifest-malformed'],
    'a file name with path traversal': [manifestOf({ file: { ...file, name: '../../evil' } }), 'manifest-malformed'],
    'an absolute file name': [manifestOf({ file: { ...file, name: '/etc/passwd' } }), 'manifest-malformed'],
    'a schema that is a string': [manifestOf({ schema: 'all' }), 'manifest-malformed'],
    'a null column': [manifestOf({ schema: { columns: [null] } }), 'manifest-malformed'],
    'a negative scale': [
      manifestOf({ schema: { columns: [{ source: 0, name: 'x', unit: '', type: 'number', scale: -1, width: 32 }] } }),
      'manifest-malformed',
    ],
    'an unsupported bit width': [
      manifestOf({ schema: { columns: [{ source: 0, name: 'x', unit: '', type: 'number', scale: 0, width: 1e9 }] } }),
      'manifest-malformed',
    ],
    'a seed of another length': [manifestOf({ seed: '0x07' }), 'manifest-malformed'],
    'keywords in another order': [
      () => withManifest((manifest) => ({ ...manifest, keywords: [...(manifest.keywords as string[])].reverse() })),
      'manifest-malformed',
    ],
    'a keyword not in normal form': [manifestOf({ keywords: ['Machine'] }), 'manifest-malformed'],
    'a keyword of control characters': [manifestOf({ keywords: ['\u0000'] }), 'manifest-malformed'],
    'a keyword twice': [manifestOf({ keywords: ['level', 'level'] }), 'manifest-malformed'],
    'half of the payload': [() => payload.subarray(0, payload.length / 2), 'length-differs'],
    'a missing last byte': [() => payload.subarray(0, -1), 'length-differs'],
    'an extra byte': [() => Buffer.concat([payload, Buffer.from([0])]), 'length-differs'],
    'a cell with the padding value': [() => withBytes(level + 4 * 700, new Uint8Array(4)), 'cell-not-canonical'],
    'a missing time': [() => withBytes(time, new Uint8Array([1, 0, 0, 0, 0, 0, 0, 0])), 'cell-not-canonical'],
    'a duplicate time': [
      () => withBytes(time + 8, payload.subarray(22 + payload.readUInt32BE(18), 30 + payload.readUInt32BE(18))),
      'cell-not-canonical',
    ],
    'too large a gap between times': [() => withBytes(time + 8, new Uint8Array(8).fill(0xff)), 'cell-not-canonical'],
    'another number': [() => withBytes(level + 4 * 9, new Uint8Array([9, 9, 9, 9])), 'root-differs'],
    'another category': [() => withBytes(state, new Uint8Array(8).fill(9)), 'root-differs'],
    'another original file': [() => withBytes(source + 100, new Uint8Array([0x78])), 'file-differs'],
    'another hash of the file': [manifestOf({ file }), 'file-differs'],
    'another seed': [manifestOf({ seed: `0x${'08'.repeat(32)}` }), 'root-differs'],
    'other keywords': [manifestOf({ keywords: ['level'] }), 'root-differs'],
  };
  test.each(Object.entries(cases))('%s', async (_, [make, problem]) => {
    const bytes = make();
    // Normally the receiver expects the length of the changed payload, so the payload passes the length check and reaches the later checks.
    // In the cases that test the length check itself, the receiver expects the original length.
    const keep = problem === 'length-differs';
    const verdict = await receive(bytes, keep ? {} : { length: bytes.length });
    expect(verdict).toMatchObject({ ok: false, problem });
    expect(messageOf(verdict)).toMatch(/^The payload is refused: .+[^.]\.$/);
    expect(await readdir(home)).toEqual([]);
  });

  test('a payload of another owner, dataset or root', async () => {
    const others: Partial<ExpectedDataset>[] = [
      { owner: `0x${'b3'.repeat(20)}` },
      { datasetId: `0x00${'c4'.repeat(31)}` },
      { datasetRoot: 1n },
    ];
    for (const change of others) expect(await receive(payload, change)).toMatchObject({ ok: false, problem: 'root-differs' });
    expect(await readdir(home)).toEqual([]);
  });

  test('a stream that fails', async () => {
    const failing = async function* (): AsyncGenerator<Uint8Array> {
      yield payload.subarray(0, 20_000);
      throw new Error('the chunk was changed');
    };
    await expect(receivePayload(failing(), expected, keyed(join(home, 'received')), await loadPoseidon())).rejects.toThrow(
      'the chunk was changed',
    );
    expect(await readdir(home)).toEqual([]);
  });
});

/** A text gives the same names in each usual encoding, and only a guessed encoding causes a note. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../../core/base/sentence.ts';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-encodings-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function read(bytes: Uint8Array, options?: ImportOptions) {
  const path = join(folder, 'log.csv');
  writeFileSync(path, bytes);
  const { header, rows, questions, decisions } = await inspectTable(path, {}, options);
  return { header, rows, notes: questions.filter(({ topic }) => topic[0] === 'encoding'), decisions: decisions.map(english) };
}

const row = '2026-01-30T08:00:00Z;1.5\r\n';
/** Each character of `name` stands for one byte. */
const table = (name: string) => Buffer.from(`time;${name}\r\n${row}${row.replace('T08', 'T09')}`, 'latin1');

test.each([
  ['T \xb0C', 'T °C', 'Windows-1252'],
  ['\xb5g/m\xb3', 'µg/m³', 'Windows-1252'],
  ['Gr\xf6\xdfe', 'Größe', 'Windows-1252'],
  ['Niveau d\x92eau', 'Niveau d’eau', 'Windows-1252'],
  ['\x89\xb7\x93\x78', '温度', 'Shift-JIS'],
  ['Temp(\x81\x8e)', 'Temp(℃)', 'Shift-JIS'],
  ['\xc4\xe0\xe2\xeb\xe5\xed\xe8\xe5', 'Давление', 'Windows-1251'],
])('reads the bytes %j as %s, and shows that in a note that needs no answer', async (bytes, name, encoding) => {
  const { header, notes } = await read(table(bytes));
  expect(header).toEqual(['time', name]);
  expect(notes.map(({ about, needsAnswer }) => [english(about), needsAnswer])).toEqual([
    [`The file does not name its encoding, and is read as ${encoding}. Choose another encoding if this text looks wrong: ${name}`, false],
  ]);
  expect(await read(table(bytes), notes[0]?.answers[0])).toMatchObject({ header, notes: [] });
});

test('reads UTF-16 with a Japanese header and a power cut', async () => {
  const bytes = Buffer.from(`\ufeff時刻;温度\r\n${row.repeat(5)}${row.slice(0, 22)}\0\0\0\r\n${row.repeat(5)}`, 'utf16le');
  expect(await read(bytes)).toMatchObject({ header: ['時刻', '温度'], rows: 10, notes: [] });
});

test('keeps UTF-8 that has a damaged byte, and says so', async () => {
  const { header, decisions } = await read(
    Buffer.concat([Buffer.from(`time;T °C;note\n${row.trim()};ok\n${row.trim()};`), Buffer.of(0xff)]),
  );
  expect(header).toEqual(['time', 'T °C', 'note']);
  expect(decisions).toContain('The text is read as UTF-8. Some characters are invalid and appear as "�".');
});

test("uses a preset's encoding only for a text that is not Unicode", async () => {
  const options = { decided: { encoding: 'windows-1250' } } as const;
  expect(await read(table('Pr\xf9tok'), options)).toMatchObject({ header: ['time', 'Průtok'], notes: [] });
  expect(await read(table(Buffer.from('Průtok').toString('latin1')), options)).toMatchObject({ header: ['time', 'Průtok'] });
});

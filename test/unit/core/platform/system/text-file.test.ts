import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { jsonDepthMax, jsonValuesMax, smallFileBytesMax } from '../../../../../core/base/limits.ts';
import { say } from '../../../../../core/base/sentence.ts';
import { fileBytes, fileBytesSync, storedText, textFile } from '../../../../../core/platform/system/text-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'text-file-'));
afterAll(() => rmSync(folder, { recursive: true }));
const what = say`the template`;

function fileWith(text: string): string {
  writeFileSync(join(folder, 'file'), text);
  return join(folder, 'file');
}

const nested = (levels: number) => `${'['.repeat(levels)}${']'.repeat(levels)}`;
const values = (count: number) => JSON.stringify(Array(count).fill(0));

test.each([fileBytes, fileBytesSync])('%o reads up to the limit, and refuses one more byte and a missing file', async (reader) => {
  const read = async (path: string) => reader(path, what);
  expect((await read(fileWith('x'.repeat(smallFileBytesMax)))).length).toBe(smallFileBytesMax);
  await expect(read(fileWith('x'.repeat(smallFileBytesMax + 1)))).rejects.toMatchObject({ code: 'FILE_TOO_LARGE' });
  await expect(read(join(folder, 'missing'))).rejects.toMatchObject({ code: 'FILE_NOT_READABLE' });
});

test.each([
  ['the most levels', nested(jsonDepthMax)],
  ['the most values', values(jsonValuesMax)],
  ['brackets and commas in a string', JSON.stringify([`"\\${'[,'.repeat(jsonValuesMax)}`])],
  ['text that is not JSON', `Terms ${'['.repeat(100)}`],
])('reads %s', async (_, text) => {
  expect(await textFile(fileWith(text), what)).toBe(text);
});

test.each([
  ['one level too many', `\n ${nested(jsonDepthMax + 1)}`],
  ['one value too many', values(jsonValuesMax + 1)],
  ['levels between strings with closing brackets', '["\\"]\\\\",'.repeat(jsonDepthMax + 1)],
])('refuses JSON with %s', async (_, text) => {
  await expect(textFile(fileWith(text), what)).rejects.toMatchObject({ code: 'FILE_TOO_LARGE' });
});

test('reads a stored file of any size', async () => {
  const text = values(smallFileBytesMax);
  expect((await storedText(fileWith(text), what)).length).toBe(text.length);
});

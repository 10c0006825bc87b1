/**
 * The window refers to a file by a token instead of a path. These tests check which files get a token when the user chooses or drops them.
 * They also check the error for each refused file.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ChosenFiles } from '../../../../../electron/main/calls/file-tokens.ts';
import { readNetworkText } from '../../../../../electron/main/networks/network-files.ts';
import { fileView } from '../../../../../electron/views.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'vouchsafe-files-'));
  writeFileSync(join(folder, 'data.csv'), 'time,temperature\n1,2\n');
  writeFileSync(join(folder, 'empty.csv'), '');
  mkdirSync(join(folder, 'folder.csv'));
  symlinkSync(join(folder, 'nowhere'), join(folder, 'broken.csv'), 'junction');
});
afterAll(() => rmSync(folder, { recursive: true }));

test('a file gets a token that stands for its path', async () => {
  const files = new ChosenFiles();
  const path = join(folder, 'data.csv');
  const file = fileView.parse(await files.add(path));
  expect(file).toMatchObject({ name: 'data.csv', path, bytes: 21 });
  expect(files.get(file.token)).toEqual(file);
});

test('a token keeps returning the text that was first read, even if the file changes later', async () => {
  const files = new ChosenFiles();
  const path = join(folder, 'network.json');
  writeFileSync(path, 'of the harbour');
  const { token } = await files.add(path);
  let broken = true;
  const read = async (place: string) => {
    if (broken) throw new Error('the disk was unplugged');
    return readFileSync(place, 'utf8');
  };
  await expect(files.text(token, read)).rejects.toThrow('the disk was unplugged');
  broken = false;
  expect(await files.text(token, read)).toBe('of the harbour');
  writeFileSync(path, 'of somebody else');
  expect(await files.text(token, read)).toBe('of the harbour');
  expect(() => files.text('othertoken', read)).toThrow(expect.objectContaining({ code: 'FILE_TOKEN_UNKNOWN' }));
});

test('an error is reported if a network file disappears before it is read', async () => {
  await expect(readNetworkText(join(folder, 'unplugged.json'))).rejects.toMatchObject({ code: 'FILE_NOT_READABLE' });
});

test.each([
  ['folder.csv', 'FILE_IS_FOLDER'],
  ['missing.csv', 'FILE_MISSING'],
  ['broken.csv', 'FILE_MISSING'],
  ['empty.csv', 'FILE_EMPTY'],
])('%s is refused as %s', async (name, code) => {
  await expect(new ChosenFiles().add(join(folder, name))).rejects.toMatchObject({ code });
});

test('devices and relative paths are refused', async () => {
  await expect(new ChosenFiles().add('data.csv')).rejects.toMatchObject({ code: 'FILE_MISSING' });
  await expect(new ChosenFiles().add(devNull)).rejects.toMatchObject({ code: 'FILE_NOT_PLAIN' });
});

test('a token expires after 1,000 newer tokens have been issued, or when all tokens are cleared', async () => {
  const files = new ChosenFiles();
  const path = join(folder, 'data.csv');
  const first = await files.add(path);
  const second = await files.add(path);
  for (let more = 0; more < 999; more++) await files.add(path);
  expect(() => files.get(first.token)).toThrow(expect.objectContaining({ code: 'FILE_TOKEN_UNKNOWN' }));
  expect(files.get(second.token).path).toBe(path);
  files.clear();
  expect(() => files.get(second.token)).toThrow(expect.objectContaining({ code: 'FILE_TOKEN_UNKNOWN' }));
});

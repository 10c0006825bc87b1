import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { INVITEES_MAX, readInvitees } from '../../../../../core/program/operator/invitee-list.ts';

const folder = mkdtempSync(join(tmpdir(), 'invitees-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(text: string, encoding: BufferEncoding = 'utf8') {
  writeFileSync(join(folder, 'list.csv'), text, encoding);
  return readInvitees(join(folder, 'list.csv'));
}

test.each<[string, string, BufferEncoding?]>([
  ['one name on each line', 'Acme, Inc.\n\n Müller \n'],
  ['one column with a title and quotes', '\ufeffCompany\r\n"Acme, Inc."\r\nMüller'],
  ['one column without quotes', 'Kunden\r\nAcme, Inc.\r\nMüller\r\n', 'latin1'],
  ['commas', 'id,Name\n1,"Acme, Inc."\n2,Müller\n,\n'],
  ['semicolons, and a person beside the company', 'sep=;\r\nName;Firma;Ort, Land\r\nAda;Acme, Inc.;\r\nBo;Müller;Köln\r\n', 'latin1'],
  ['tabs in UTF-16', '\ufeffname\tcity\r\nAcme, Inc.\tLeeds\r\nMüller\tKöln\r\n', 'utf16le'],
])('reads %s', async (_, text, encoding) => {
  expect((await read(text, encoding)).map(({ invitee }) => invitee)).toEqual(['Acme, Inc.', 'Müller']);
});

test('reads the coins of the rows that have some', async () => {
  expect(await read('name;coins\nA;2.5\nB;\n')).toEqual([{ invitee: 'A', startingCoins: '2500000000000000000' }, { invitee: 'B' }]);
});

const companies = (count: number) => Array.from({ length: count }, (_, index) => `Company ${index}\n`).join('');

test('reads the most companies, also above a million empty rows of a spreadsheet', async () => {
  expect(await read(`name;city\n${companies(INVITEES_MAX)}${';\n'.repeat(1_000_000)}`)).toHaveLength(INVITEES_MAX);
});

test.each([
  ['one company too many', companies(INVITEES_MAX + 1), 'more than 1000 companies'],
  ['too many companies, without reading the rest', `${companies(INVITEES_MAX + 2)}"unclosed`, 'more than 1000 companies'],
  ['an endless amount', `name,coins\nAcme,1${' '.repeat(900_000)}2\n`, 'Line 2'],
])('refuses %s in a short message', async (_, text, words) => {
  const error = await read(text).catch((refusal) => refusal);
  expect(error.message).toContain(words);
  expect(error.message.length).toBeLessThan(1000);
});

test.each([
  ['', 'names no company'],
  ['name\n', 'names no company'],
  ['Acme,a@example.org\nBirch,b@example.org\n', 'needs a first line with titles'],
  ['name,city\nAcme, Inc.,Leeds\n', 'more cells than titles'],
  ['name,city\n,Leeds\n', 'name in line 2'],
  ['name\nAc\u202eme\n', 'visible characters'],
  ['Acme\nBirch\nACME\n', 'Lines 1 and 3'],
  ['M\u00fcller\nMu\u0308ller\n', 'Lines 1 and 2'],
  ['name,coins\nAcme,many\n', 'Line 2'],
  ['PK\x03\x04\0\0\0', 'save the list as CSV'],
])('refuses %j', async (text, words) => {
  await expect(read(text)).rejects.toMatchObject({ code: 'ARGUMENT_INVALID', text: { what: expect.stringContaining(words) } });
});

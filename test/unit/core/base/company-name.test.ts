/** Tests which names are allowed, and which count as the same. */

import { expect, test } from 'vitest';
import { companyName, mixesScripts } from '../../../../core/base/company-name.ts';
import { looksAlike } from '../../../../core/base/names.ts';

test('trims and composes a typed name, and accepts other scripts', () => {
  expect(companyName(' Mu\u0308ller AG ')).toBe('Müller AG');
  for (const name of ['株式会社計測', 'اندازه\u200cگیری', 'मीटरिंग', 'x'.repeat(200)]) expect(companyName(name)).toBe(name);
});

test('says why it refuses a name', () => {
  expect(() => companyName('x'.repeat(201))).toThrow('201 characters');
  for (const name of ['', '...', 'A\nB', 'A\u202eB', 'A\u200dB', 'A\u3164', 'A\ufe0f', 'A\ud800', 'A\ue000', `X${'\u0301'.repeat(9)}`])
    expect(() => companyName(name), JSON.stringify(name)).toThrow('without invisible characters');
});

test.each([
  ['Metering Ltd', 'METERING  Ltd.'],
  ['Metering Ltd', '\u041c\u0435t\u0435r\u0456ng Ltd'],
  ['Metering Ltd', 'Ｍｅｔｅｒｉｎｇ Ltd'],
  ['Metering Ltd', 'rneter1ng Itd'],
  ['Metering Ltd', 'Métering\u02bc Ltd'],
  ['Metering Ltd', 'Mete\u0e3aring Ltd\u05c4'],
  ['Apex', '\u0410\u0420\u0415\u0425'],
  ['Nova', '\u039d0\u03bda'],
  ['Straße AG', 'STRASSE AG'],
  ['Ενέργεια', 'ΕΝΕΡΓΕΙΑ'],
])('%s looks like %s', (name, other) => {
  expect(looksAlike(name, other)).toBe(true);
});

test('tells other names apart', () => {
  expect(looksAlike('Metering Ltd', 'Metering Ltd, Bremen')).toBe(false);
  expect(looksAlike('HRB 12345', 'HRB 12346')).toBe(false);
  expect(looksAlike('मीटर', 'मोटर')).toBe(false);
  expect(looksAlike('計測', '計量')).toBe(false);
});

test('finds mixed scripts', () => {
  expect(['M\u0435tering', 'Müller & Co. 2', 'Завод 7', 'メーター株式会社'].map(mixesScripts)).toEqual([true, false, false, false]);
});

test('warns of rare letters and symbols in a Latin name, but not of usual accents', () => {
  for (const name of ['Met\uab32ring Ltd', 'Metering Ltd\ua78f', 'METERING L\u22a4D']) expect(mixesScripts(name), name).toBe(true);
  for (const name of ['Łódź – „Straße“', 'Điện lực Việt', 'Ørsted A/S', 'L’Oréal®', 'Țiriac']) expect(mixesScripts(name), name).toBe(false);
});

/** Checks how `npm run bench -- age` copies a sale, and how it judges its figures. */
import { expect, test } from 'vitest';
import { concatBytes, toBigEndian, toHex, utf8 } from '../../../core/base/bytes.ts';
import { Results } from '../../bench/age/results.ts';
import { Rewrite } from '../../bench/age/rewrite.ts';

test('replaces a number as bytes, and in hexadecimal and decimal digits', () => {
  const forms = (value: bigint) => concatBytes(toBigEndian(value, 32), utf8(`ä ${value} ${toHex(toBigEndian(value, 32))}`));
  // These bytes are "$&", which has a meaning in a replacement.
  const next = BigInt(`0x${'2426'.repeat(16)}`);
  const rewrite = new Rewrite();
  rewrite.addNumber(3n ** 150n, next);
  expect(rewrite.bytes(forms(3n ** 150n))).toEqual(forms(next));
});

test('replaces a text also in nested JSON', () => {
  const document = (period: number) => JSON.stringify({ period, words: JSON.stringify({ period }) });
  const rewrite = new Rewrite();
  rewrite.addText('"period":500', '"period":499');
  expect(rewrite.text(document(500))).toBe(document(499));
});

test('compares the largest network with the new one, and gives no verdict on a failed row', () => {
  const results = new Results([0, 1000]);
  results.note(0, 'node', 2, 's', { times: 2 });
  results.note(1000, 'node', 4.5, 's');
  results.note(0, 'node', 5, 'MB', { perSale: 0.01 });
  results.note(1000, 'node', 13, 'MB');
  results.note(0, 'backup', 1, 's', { times: 2 });
  expect(results.describe('node')).toBe('2 / 4.5 s (2.25 times MISSES the goal of 2); 5 / 13 MB (8 kB a sale meets the goal of 10)');
  expect(results.describe('backup')).toBe('1 / – s');
  expect(results.missesCalls).toBe(false);
  results.note(0, 'list', 4, 'calls', { times: 1.5 });
  results.note(1000, 'list', 7, 'calls');
  expect(results.missesCalls).toBe(true);
});

test('judges growth between the generated sizes, and a fixed limit', () => {
  const results = new Results([0, 100, 1000]);
  results.note(100, 'index', 2, 'MB fetched', { order: 'linear' });
  results.note(1000, 'index', 22, 'MB fetched');
  results.note(1000, 'list', 10, 'calls', { most: 10 });
  expect(results.describe('index')).toBe('– / 2 / 22 MB fetched (11 times meets the goal of 12)');
  expect(results.missesCalls).toBe(false);
  results.note(1000, 'list', 11, 'calls');
  expect(results.missesCalls).toBe(true);
});

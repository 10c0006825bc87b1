/**
 * Tests the validation of the recovery phrases and passphrases that a user types. A message must never quote a word that the user typed.
 */
import { expect, test } from 'vitest';
import { english, type LocalizedText } from '../../../../../core/base/sentence.ts';
import {
  confirmationProblem,
  passphraseProblem,
  phraseProblem,
  rehearsalProblem,
} from '../../../../../electron/main/lock/phrase-checks.ts';

const phrase = `${'abandon '.repeat(23)}art`;
/** Returns the problem as English text. */
const messageOf = (problem: LocalizedText | null) => (problem === null ? null : english(problem));
const mixed = Array.from({ length: 24 }, (_, index) => `word${String.fromCharCode(97 + index)}`).join(' ');

test('a phrase is accepted with any letter case and spacing, and a wrong word is reported by position', async () => {
  expect(await phraseProblem(`  ${phrase.toUpperCase().replaceAll(' ', '  ')}\n`)).toBeNull();
  expect(messageOf(await phraseProblem('abandon art'))).toContain('2 words');
  const typo = messageOf(await phraseProblem(phrase.replace('art', 'artichoke5')));
  expect(typo).toContain('Word 24');
  expect(typo).not.toContain('artichoke5');
  expect(messageOf(await phraseProblem('abandon '.repeat(24)))).toContain('checksum');
});

test('three typed words must equal the words at the three requested positions in the phrase', () => {
  const places = [2, 7, 23];
  expect(confirmationProblem(mixed, places, 'wordc wordh wordx')).toBeNull();
  expect(confirmationProblem(mixed, places, ' WORDC,wordh, wordx ')).toBeNull();
  expect(messageOf(confirmationProblem(mixed, places, 'wordc wordz wordx'))).toContain('Word 8');
  expect(messageOf(confirmationProblem(mixed, places, 'wordc wordh'))).toContain('Word 24');
  expect(confirmationProblem(mixed, places, 'wordc wordh wordx worda')).not.toBeNull();
  expect(messageOf(confirmationProblem(mixed, places, ''))).toContain('Word 3');
});

test('checking a whole phrase reports the position of the first wrong word', () => {
  expect(rehearsalProblem(mixed, mixed)).toBeNull();
  expect(messageOf(rehearsalProblem(mixed, mixed.replace('worde', 'wordy')))).toContain('Word 5');
  expect(messageOf(rehearsalProblem(mixed, 'worda wordb'))).toContain('2');
});

test('a passphrase has a minimum and a maximum length', async () => {
  expect(messageOf(await passphraseProblem('1234567'))).toContain('7 characters');
  expect(await passphraseProblem('12345678')).toBeNull();
  expect(messageOf(await passphraseProblem('x'.repeat(1025)))).toContain('at most 1024');
});

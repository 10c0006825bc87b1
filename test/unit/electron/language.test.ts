/** Tests how the app chooses its language, and how it words a message. */
import { expect, test } from 'vitest';
import { chosenLanguage, english, inLanguage, say } from '../../../electron/language.ts';
import { german } from '../../../electron/texts/german.ts';

test.each([
  ['system', ['en-DE', 'de-DE'], 'en'],
  ['system', ['fr-CH', 'de-CH', 'en'], 'de'],
  ['system', [], 'en'],
  ['de', ['en-US'], 'de'],
] as const)('the setting %s and the system languages %j give %s', (wish, preferred, language) => {
  expect(chosenLanguage(wish, preferred)).toBe(language);
});

test('the app leaves out the option that a message names for a command, but changes no value', () => {
  const message = say`If that is acceptable, agree to public conditions (--public-conditions).`;
  expect(english(message)).toContain('--public-conditions');
  expect(inLanguage(message, 'en')).toBe('If that is acceptable, agree to public conditions.');
  expect(inLanguage(message, 'de')).toBe('Wenn das in Ordnung ist, stimmen Sie öffentlichen Bedingungen zu.');
  expect(inLanguage(say`Offer: ${'Oil (--raw)'}`, 'en')).toBe('Offer: Oil (--raw)');
});

test('the app shows a command in quotation marks, and no message with a backtick of its own', () => {
  const message = say`Set one with \`vouchsafe webhook set\`.`;
  expect(inLanguage(message, 'en')).toBe('Set one with “vouchsafe webhook set”.');
  expect(inLanguage(message, 'de')).toContain('„vouchsafe webhook set“');
  expect(inLanguage(say`Offer: ${'`Oil`'}`, 'en')).toBe('Offer: `Oil`');
  const shown = Object.keys(german).flatMap((template) => [inLanguage(template, 'en'), inLanguage(template, 'de')]);
  expect(shown.filter((text) => text.includes('`'))).toEqual([]);
});

/** Tests how the app chooses its language, and how it words a message. */
import { expect, test } from 'vitest';
import { chosenLanguage, english, inLanguage, say } from '../../../electron/language.ts';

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

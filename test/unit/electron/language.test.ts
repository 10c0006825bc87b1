/** Tests how the app chooses its language. */
import { expect, test } from 'vitest';
import { chosenLanguage } from '../../../electron/language.ts';

test.each([
  ['system', ['en-DE', 'de-DE'], 'en'],
  ['system', ['fr-CH', 'de-CH', 'en'], 'de'],
  ['system', [], 'en'],
  ['de', ['en-US'], 'de'],
] as const)('the setting %s and the system languages %j give %s', (wish, preferred, language) => {
  expect(chosenLanguage(wish, preferred)).toBe(language);
});

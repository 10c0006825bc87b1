/** Tests the labels of progress bars with the app's own texts. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { progressLabel } from '../../../../renderer/model/progress-label.ts';

describe.each(['en', 'de'])('in the language %s', (language) => {
  const text = (area: string, key: string): string =>
    JSON.parse(readFileSync(new URL(`../../../../renderer/texts/${language}/${area}.json`, import.meta.url), 'utf8'))[key];

  test.each([
    ['datasets', 'import.inspecting', 'read'],
    ['datasets', 'import.running', 'import'],
    ['my-offers', 'continuing', 'offer'],
    ['my-requests', 'doing.buy', 'fetched'],
    ['protection', 'checking', 'check'],
  ])('the title %s:%s is not followed by its own step', (area, key, step) => {
    expect(progressLabel(text(area, key), text('steps', step))).toBe(text(area, key));
  });

  test('a step that says more than the title replaces it', () => {
    expect(progressLabel(text('received', 'confirming'), text('steps', 'received'))).toBe(text('steps', 'received'));
  });
});

test('another step follows the title', () => {
  expect(progressLabel('Buying', 'Getting the key')).toBe('Buying: Getting the key');
});

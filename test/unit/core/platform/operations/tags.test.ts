import { expect, test } from 'vitest';
import { readTag, TAG_LENGTH_MAX } from '../../../../../core/platform/operations/tags.ts';

test('removes the spare spaces of a tag, and accepts the longest tag', () => {
  expect(readTag('  hall   2 ')).toBe('hall 2');
  expect(readTag('x'.repeat(TAG_LENGTH_MAX))).toHaveLength(TAG_LENGTH_MAX);
});

test.each([' ', 'x'.repeat(TAG_LENGTH_MAX + 1), 'hall\u202e2', 'hall,2'])('refuses the tag %j', (typed) => {
  expect(() => readTag(typed)).toThrow(expect.objectContaining({ code: 'DATASET_TAG_INVALID' }));
});

/** Tests what a window learns of an error. */
import { expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { viewOfError } from '../../../../../core/platform/hosting/link.ts';

test('shows the first error if the clean-up after it fails too', () => {
  const first = new AppError('DISK_FULL', { what: 'The disk is full.', consequence: 'Nothing was saved.', remedy: 'Make room.' });
  expect(viewOfError(new SuppressedError(new Error('The file did not close.'), first))).toEqual(viewOfError(first));
});

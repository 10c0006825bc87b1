import { expect, test } from 'vitest';
import { mountPointOf } from '../../../../../core/features/subscriptions/mount-point.ts';

test('finds the mount point above a folder', async () => {
  expect([await mountPointOf('/proc/self'), await mountPointOf('/')]).toEqual(['/proc', undefined]);
});

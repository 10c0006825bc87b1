/** Without a handler, the system ends a command at once, even inside a long synchronous step. */
import { expect, test } from 'vitest';
import { withFiles } from '../../../../core/cli/datasets/input-files.ts';
import { stopSignals } from '../../../../core/cli/stop-signals.ts';

const handlers = () => stopSignals.map((signal) => process.listenerCount(signal));

test('handles stop signals only while there is something to clean up', async () => {
  const before = handlers();
  await withFiles([import.meta.filename], async (_files, _signal, cleanUpOnStop) => {
    expect(handlers()).toEqual(before);
    cleanUpOnStop();
    cleanUpOnStop();
    expect(handlers()).toEqual(before.map((count) => count + 1));
  });
  expect(handlers()).toEqual(before);
});

/** Tests when a command says what it waits for. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withTerminal } from '../../../../../core/cli/invocation.ts';
import { printLog } from '../../../../../core/cli/output/output.ts';
import { watchOwnWaits } from '../../../../../core/cli/output/wait-notices.ts';
import { poll } from '../../../../../core/platform/system/polling.ts';
import { beginWait, runUnattended } from '../../../../../core/platform/system/waits.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const pass = (seconds: number) => new Promise<void>((resolve) => setTimeout(resolve, 1000 * seconds));

async function waitFor(awaited: string, seconds: number): Promise<void> {
  using _wait = beginWait(awaited);
  await pass(seconds);
}

/** Runs a command without a terminal, and returns the lines of its standard error. */
async function errorsOf(command: () => Promise<unknown>): Promise<string[]> {
  let errors = '';
  const stdout = { write: vi.fn() };
  const stderr = { write: (text: string) => (errors += text) };
  const watched = async () => {
    using _watcher = watchOwnWaits();
    await command();
  };
  // A fake timer runs in the context of the code that advances the clock.
  await withTerminal({ stdout, stderr, exitCode: 0 }, () => Promise.all([watched(), vi.runAllTimersAsync()]));
  expect(stdout.write).not.toHaveBeenCalled();
  return errors.split('\n').slice(0, -1);
}

test('names each cause once, and explains Ctrl+C once', async () => {
  let attempts = 0;
  const errors = await errorsOf(async () => {
    await waitFor('the chain', 60);
    await waitFor('the chain', 60);
    await poll(async () => ++attempts > 10 || undefined, { everyMs: 1000, awaited: 'the owner' });
  });
  expect(errors).toEqual(['Waiting for the chain.', expect.stringContaining('Ctrl+C'), 'Waiting for the owner.']);
});

test('prints nothing for many short waits, long work or background requests', async () => {
  const errors = await errorsOf(async () => {
    for (let request = 0; request < 20; request++) await waitFor('the chain', 3);
    await pass(60);
    await runUnattended(() => waitFor('news', 60));
  });
  expect(errors).toEqual([]);
});

test('adds nothing to the log of a server', async () => {
  const errors = await errorsOf(async () => {
    printLog();
    await waitFor('the chain', 60);
  });
  expect(errors).toEqual([]);
});

test('does not name the wait of another command in this process', async () => {
  const silent = { write: vi.fn() };
  const other = withTerminal({ stdout: silent, stderr: silent, exitCode: 0 }, () => waitFor('the chain', 60));
  expect(await errorsOf(() => other)).toEqual([]);
});

/** Tests how the command line prints times and untrusted text. */

import { afterEach, expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { commandLine } from '../../../../../core/cli/command-line.ts';
import { withTerminal } from '../../../../../core/cli/invocation.ts';
import * as output from '../../../../../core/cli/output/output.ts';

test('if a time is too far in the future, formatSeconds prints the last day that a Date can represent', () => {
  expect(output.formatSeconds(1_800_000_000n)).toBe('2027-01-15 08:00 UTC');
  expect(output.formatSeconds(2n ** 64n - 1n)).toBe(output.formatSeconds(8_640_000_000_000n));
});

const title = 'Pump\u001b]0;x\u0007\u009b2J\u007f\u202e\u2028\u{e0041}\r\nPaid.';

afterEach(() => vi.restoreAllMocks());

/** Returns what `work` writes to standard output and standard error. */
function printedBy(work: () => void): string {
  const writes = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockReturnValue(true).mockClear());
  work();
  return writes.flatMap(({ mock }) => mock.calls.map(([text]) => text)).join('');
}

test.each([
  ['a result', () => output.print(title)],
  ['a hint', () => output.printMessage(title)],
  ['a warning', () => output.warn(title)],
  ['a field', () => output.printFields({ title })],
  ['a log entry', () => output.printEvent('offered', { title })],
  ['an error', () => output.printError(new AppError('FILE_EMPTY', { what: title, consequence: title, remedy: title }))],
  ['an unexpected error', () => output.printError(new Error(title))],
  ['a usage error', () => expect(() => commandLine().parse([title], { from: 'user' })).toThrow()],
])('untrusted text in %s neither controls the terminal nor begins a line', (_, work) => {
  const printed = printedBy(work);
  expect(printed).toContain('Pump');
  expect(printed).not.toMatch(/(?!\n)[\p{C}\p{Zl}]|^\s*Paid/mu);
});

test('JSON has escapes for invisible characters, and keeps the values', async () => {
  let printed = '';
  const stream = { write: (text: string) => (printed += text) };
  await withTerminal({ stdout: stream, stderr: stream, exitCode: 0 }, () => {
    output.chooseJson();
    output.addResult('catalogue show', { title });
    return output.finishOutput();
  });
  expect(printed).toMatch(/^[\n -~]+$/);
  expect(JSON.parse(printed)).toEqual({ title });
});

/** Checks that all output goes through core/cli/output/output.ts, which makes it plain text. */
import { expect, test } from 'vitest';
import { projectFiles, readProjectFile } from './project.ts';

function linesMatching(pattern: RegExp, folder: string, except: readonly string[]): string[] {
  const files = projectFiles().filter((file) => file.startsWith(folder) && file.endsWith('.ts') && !except.includes(file));
  return files.flatMap((file) =>
    readProjectFile(file)
      .split('\n')
      .flatMap((line, index) => (pattern.test(line) ? [`${file}:${index + 1}`] : [])),
  );
}

test('only output.ts and the hidden prompt write to the terminal', () => {
  const writes = /\bprocess\.std(?:out|err)\b|\bconsole\.\w+\(|\bstd(?:out|err)\b.*'node:process'|\bwrite(?:File)?Sync\([12],/;
  expect(linesMatching(writes, 'core/', ['core/cli/output/output.ts', 'core/platform/home/passphrase-input.ts'])).toEqual([]);
  expect(
    linesMatching(/\bterminal\.std|\bprocess\.exitCode/, 'core/cli/', ['core/cli/output/output.ts', 'core/cli/command-line.ts']),
  ).toEqual([]);
});

test('commands pass each line as an argument of its own, because a line break within an argument is printed as a space', () => {
  const lineBreak = /^(?!.*(?:\bwrite\(|\.end\(|\.split\(|\.replace\(|\.addHelpText\()).*\\n/;
  // The letterhead's lines are joined to be stored, and split again to be printed.
  expect(linesMatching(lineBreak, 'core/cli/', ['core/cli/network/letterhead-action.ts', 'core/cli/help/completion.ts'])).toEqual([]);
});

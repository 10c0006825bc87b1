/** Keeps what only Linux has out of the tests that run on macOS and Windows too. test/kit/runner/platform.ts has some alternatives. */
import { matchesGlob } from 'node:path/posix';
import { expect, test } from 'vitest';
import { linuxTools } from '../kit/runner/suites.ts';
import { projectFiles, readProjectFile } from './project.ts';

const exempt = [...linuxTools, 'test/**/*.long.test.ts', 'test/e2e/*/!(newcomer|window).test.ts', 'test/tidy/portable-tests.test.ts'];
const lines = projectFiles()
  .filter((file) => file.endsWith('.test.ts') && !exempt.some((pattern) => matchesGlob(file, pattern)))
  .flatMap((file) =>
    readProjectFile(file)
      .split('\n')
      .map((text, index) => ({ place: `${file}:${index + 1}`, text })),
  );

test.each([
  ['a path in /dev, /proc or /sys', /['"` ]\/(?:dev|proc|sys)\//],
  ['a signal that Windows lacks', /'SIG(?:STOP|CONT|HUP|USR[12])'/],
  ['a process group', /process\.kill\(-/],
  ['a program of the system', /(?<!\.)\b(?:spawn|exec|execFile)(?:Sync)?\)?\(['`](?!git')/],
  ['a script as a program', /#!\/|['/]\.bin['/]/],
  ['a package for Linux', /-linux-(?:amd64|x64|arm64)\//],
  ['a second loopback address', /(?:localAddress|listen\().*127\.0\.0\.(?!1\b)/],
  ['TMPDIR, which Windows ignores', /\bTMPDIR:/],
  ["a URL's path as a file's path", /import\.meta\.url\)\.pathname/],
])('only the files in `linuxTools` use %s', (_, pattern) => {
  expect(lines.filter(({ text }) => pattern.test(text))).toEqual([]);
});

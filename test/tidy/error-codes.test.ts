/** Checks the catalogue of error codes against the source, and generates docs/reference/errors.md from it. */
import { expect, expectTypeOf, test } from 'vitest';
import type { AppError, isAppError } from '../../core/base/app-error.ts';
import { type ErrorCode, errorCodesByArea } from '../../core/base/error-codes/index.ts';
import { type ErrorView, errorView } from '../../core/platform/operations/shapes.ts';
import { projectFiles, readProjectFile } from './project.ts';

const codes = Object.values(errorCodesByArea).flatMap((area) => Object.keys(area));
const source = projectFiles()
  .filter((file) => /^(?:circuits|core|electron|renderer)\/.*\.tsx?$/.test(file) && !file.startsWith('core/base/error-codes/'))
  .map(readProjectFile)
  .join('\n');

test('each code is declared in only one area', () => {
  expect(codes.filter((code, index) => codes.indexOf(code) !== index)).toEqual([]);
});

test('the program can report every declared code', () => {
  // A code that occurs only in comparisons and lists is never reported.
  const reporting = source.replace(/(?:[!=]== |isAppError\([\w.]+, )'[\w-]+'|ErrorCode\[\] = \[[^\]]*\]/g, '');
  const literals = new Set(reporting.match(/(?<=')[\w-]+(?=')/g));
  // Version 1 builds its `DELIVERY_` codes from the faults of core/crypto/re-encryption.ts.
  expect(codes.filter((code) => !literals.has(code) && !literals.has(code.replace(/^DELIVERY_/, '')))).toEqual([]);
});

test('the program imports only the type, so it never loads the catalogue', () => {
  expect(source.match(/^(?!import type ).*\/error-codes\/.*';$/gm)).toBeNull();
});

test('an undeclared code does not compile, but is accepted from another version', () => {
  expectTypeOf<'DISK_FULLL'>().not.toExtend<ErrorCode>();
  expectTypeOf<AppError['code'] | ErrorView['code']>().toEqualTypeOf<ErrorCode>();
  expectTypeOf<Parameters<typeof isAppError>[1]>().toEqualTypeOf<ErrorCode | undefined>();
  const sent = { code: 'ADDED_LATER', what: 'It failed.', consequence: 'Nothing changed.', remedy: 'Wait.', data: {} };
  expect(errorView.parse(sent)).toEqual(sent);
});

test('the reference lists every code', async () => {
  const contents = Object.keys(errorCodesByArea).map(
    (title) => `- [${title}](#${title.toLowerCase().replaceAll(',', '').replaceAll(' ', '-')})`,
  );
  const sections = Object.entries(errorCodesByArea).flatMap(([title, area]) => [
    `## ${title}`,
    ...Object.entries(area).map(([code, meaning]) => `### ${code}\n\n${meaning}`),
  ]);
  const page = `# Error codes

This page explains each error code. The error's own message has the details: what happened, what that means for your data, and what to do next. The [glossary](../manual/glossary.md) explains terms such as *home* and *pseudonym*. If you have no code, look for the symptom in [Troubleshooting](../manual/troubleshooting.md).

Codes stay the same between versions, but messages can change, so [a script](../manual/command-line.md#scripts-and-servers) should test \`error.code\`. A service that runs another version of Vouchsafe can send a code that is not listed here. In that case, follow the advice in its message.

${contents.join('\n')}

${sections.join('\n\n')}

## About this page

\`npm test -- tidy/error-codes -u\` generates this page from \`core/base/error-codes\`.
`;
  await expect(page).toMatchFileSnapshot('../../docs/reference/errors.md');
});

/** Checks the style rules that the linter does not check. They concern file names, comments, unfinished work and skipped tests. */
import { describe, expect, test } from 'vitest';
import { projectFiles, readProjectFile } from './project.ts';

const files = projectFiles();
const withExtension = (...extensions: string[]) => files.filter((file) => extensions.some((extension) => file.endsWith(extension)));
const code = withExtension('.ts', '.tsx', '.mjs', '.sol', '.circom', '.grit');

/** Returns each line that matches `pattern`, with its file and line number. */
function linesMatching(pattern: RegExp, among: readonly string[]): string[] {
  return among.flatMap((file) =>
    readProjectFile(file)
      .split('\n')
      .flatMap((line, index) => (pattern.test(line) ? [`${file}:${index + 1}: ${line.trim()}`] : [])),
  );
}

describe('names', () => {
  test('file names are in kebab-case, except Solidity files, which are in PascalCase', () => {
    const kebab = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:(?:\.long)?\.test|\.steps|\.config|\.t|\.d)?\.[a-z]+$/;
    const contract = /^[A-Z][A-Za-z0-9]*(?:\.t|\.s)?\.sol$/;
    const misnamed = code.filter((file) => {
      const name = file.slice(file.lastIndexOf('/') + 1);
      return !(name.endsWith('.sol') ? contract : kebab).test(name);
    });
    expect(misnamed).toEqual([]);
  });
});

describe('text', () => {
  test('no file contains a marker for unfinished work', () => {
    expect(
      linesMatching(
        /\b(?:TO_?DO|FIX_?ME|X{3}|HA_?CK)\b(?!_)/,
        code.filter((file) => file !== 'test/tidy/source-style.test.ts'),
      ),
    ).toEqual([]);
  });

  test('every ignored error has a comment with the reason', () => {
    const silentCatch = /(?:catch\s*(?:\([^)]*\))?\s*\{\s*\}|\.catch\(\(\)\s*=>\s*(?:\{\s*\}|undefined|null)\))(?!.*\/\/ \w)/;
    expect(
      linesMatching(
        silentCatch,
        code.filter((file) => file !== 'test/tidy/source-style.test.ts'),
      ),
    ).toEqual([]);
  });
});

describe('tests', () => {
  const tests = withExtension('.test.ts');

  test('no test is marked with skip, todo or only', () => {
    expect(linesMatching(/\b(?:describe|it|test)(?:\.\w+)*\.(?:only|skip|skipIf|runIf|todo|fails)\b/, tests)).toEqual([]);
  });

  test('no test uses unseeded random numbers', () => {
    expect(
      linesMatching(
        /Math\.random\(/,
        tests.filter((file) => !file.startsWith('test/tidy/')),
      ),
    ).toEqual([]);
  });
});

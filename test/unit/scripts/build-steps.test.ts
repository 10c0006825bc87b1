/**
 * Tests that a build step runs only when its own inputs change. The tests run a real step in a small temporary project, which has a copy of
 * scripts/setup.
 */
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { projectFiles } from '../../tidy/project.ts';

interface BuildSteps {
  inputsOf(name: string): string[];
  isBuilt(name: string): boolean;
  build(name: string, options?: { stdio: 'ignore' }): Promise<void>;
}

const project = path.resolve(import.meta.dirname, '../../..');
const stepsOf = async (root: string) =>
  (await import(pathToFileURL(path.join(root, 'scripts/setup/build-steps.mjs')).href)) as unknown as BuildSteps;

describe('the inputs of a step', () => {
  const areas = ['renderer/', 'electron/processes/', 'core/cli/', 'circuits/', 'contracts/', 'core/base/'];

  test.each([
    ['contracts', ['contracts/']],
    ['circuits', ['circuits/', 'core/base/']],
    ['services', ['electron/processes/', 'core/cli/', 'circuits/', 'core/base/']],
    ['windows', ['renderer/', 'core/base/']],
  ])('come only from its own source folders (step "%s")', async (name, expected) => {
    const inputs = (await stepsOf(project)).inputsOf(name);
    expect(inputs).toContain('package-lock.json');
    expect(areas.filter((area) => inputs.some((file) => file.startsWith(area))).sort()).toEqual(expected.sort());
  });

  test('include every renderer file for the step "windows", and every template for the step "circuits"', async () => {
    const { inputsOf } = await stepsOf(project);
    const under = (folder: string) => projectFiles().filter((file) => file.startsWith(folder));
    expect(inputsOf('windows')).toEqual(expect.arrayContaining(under('renderer/')));
    expect(inputsOf('circuits')).toEqual(expect.arrayContaining(under('circuits/templates/')));
  });
});

describe('a step', () => {
  let folder: string;
  let steps: BuildSteps;
  const at = (file: string) => path.join(folder, file);

  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-steps-'));
    for (const place of ['contracts', 'core', 'renderer']) mkdirSync(at(place));
    cpSync(path.join(project, 'scripts/setup'), at('scripts/setup'), { recursive: true });
    writeFileSync(at('package-lock.json'), '{}');
    writeFileSync(at('renderer/page.ts'), '');
    writeFileSync(at('core/content.ts'), `export { content } from './words.ts';\n`);
    writeFileSync(at('core/words.ts'), `export const content = 'compiled';\n`);
    writeFileSync(
      at('contracts/build.ts'),
      `import { mkdirSync, writeFileSync } from 'node:fs';
import { content } from '../core/content.ts';
mkdirSync('build/contracts', { recursive: true });
writeFileSync('build/contracts/Market.json', content);
`,
    );
    steps = await stepsOf(folder);
    await steps.build('contracts');
  });

  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  test('is up to date until a direct or indirect input changes', () => {
    expect(steps.isBuilt('contracts')).toBe(true);
    appendFileSync(at('renderer/page.ts'), '// an edit elsewhere\n');
    expect(steps.isBuilt('contracts')).toBe(true);
    appendFileSync(at('core/words.ts'), '// an edit\n');
    expect(steps.isBuilt('contracts')).toBe(false);
  });

  test('is outdated if its output is missing or truncated', async () => {
    writeFileSync(at('build/contracts/Market.json'), 'comp');
    expect(steps.isBuilt('contracts')).toBe(false);
    await steps.build('contracts');
    expect(steps.isBuilt('contracts')).toBe(true);
    rmSync(at('build/contracts'), { recursive: true });
    expect(steps.isBuilt('contracts')).toBe(false);
  });

  test('stays outdated after a failure', async () => {
    writeFileSync(at('core/words.ts'), 'throw new Error("no disk");\n');
    await expect(steps.build('contracts', { stdio: 'ignore' })).rejects.toThrow('contracts/build.ts ended with code 1.');
    expect(steps.isBuilt('contracts')).toBe(false);
    expect(existsSync(at('build/setup/contracts.json'))).toBe(false);
  });
});

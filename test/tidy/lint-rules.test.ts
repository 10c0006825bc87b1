/**
 * Checks that the lint rules enforce the layers of ARCHITECTURE.md. The test writes small "planted" files into a temporary folder, and
 * lints them with the project's biome.json. Some of these files break a rule, and the others must pass.
 * There is one file for each restriction on the renderer, on Electron and on the pure layers (those without I/O).
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { findProblems, importsOf, layers } from '../../scripts/lint/folders.ts';
import { findPrivateImports } from '../../scripts/lint/public-files.ts';
import { projectRoot } from './project.ts';

interface Planted {
  readonly file: string;
  readonly source: string;
  /** The rule that must report the file, or null if no rule may report it. */
  readonly rule: string | null;
}

const pureFolders = ['base', 'crypto', 'consensus', 'dataset', 'ledger', 'proofs', 'trade/rules', 'features/feeds/operations'];

const forbiddenToPure: readonly (readonly [name: string, source: string, rule: string])[] = [
  ['node-module', "export { readFileSync } from 'node:fs';\n", 'lint/correctness/noNodejsModules'],
  ['node-module-without-prefix', "export { join } from 'path';\n", 'lint/correctness/noNodejsModules'],
  ['electron', "export { app } from 'electron';\n", 'lint/style/noRestrictedImports'],
  ['electron-code', "export { channels } from '../../electron/ipc-contract.ts';\n", 'lint/style/noRestrictedImports'],
  ['test-code', "export { fixture } from '../../test/unit/fixture.ts';\n", 'lint/style/noRestrictedImports'],
  ['input-output-package', "export { ClassicLevel } from 'classic-level';\n", 'plugin'],
  ['server-package', "export { fastify } from 'fastify';\n", 'plugin'],
  ['buffer', "export const bytes = Buffer.from('00', 'hex');\n", 'lint/style/noRestrictedGlobals'],
  ['process', 'export const home = process.env;\n', 'lint/style/noRestrictedGlobals'],
  ['network', "export const load = () => fetch('https://localhost');\n", 'lint/style/noRestrictedGlobals'],
  ['timer', 'export const later = (work: () => void) => setTimeout(work, 1);\n', 'lint/style/noRestrictedGlobals'],
  ['clock', 'export const now = () => Date.now();\n', 'plugin'],
  ['clock-by-construction', 'export const now = () => new Date();\n', 'plugin'],
  ['random', 'export const draw = () => Math.random();\n', 'plugin'],
  ['random-of-a-library', "import { randomBytes } from '@noble/hashes/utils.js';\nexport const draw = () => randomBytes(32);\n", 'plugin'],
  ['console', "console.log('here');\n", 'lint/suspicious/noConsole'],
];

const plantedInPure: Planted[] = pureFolders.flatMap((folder) =>
  forbiddenToPure.map(([name, source, rule]) => ({ file: `core/${folder}/planted-${name}.ts`, source, rule })),
);

const elsewhere: Planted[] = [
  { file: 'core/crypto/innocent.ts', source: 'export const moment = (ms: number) => new Date(ms).toISOString();\n', rule: null },
  { file: 'core/platform/reads-a-file.ts', source: "export { readFileSync } from 'node:fs';\n", rule: null },
  { file: 'core/platform/knows-electron.ts', source: "export { app } from 'electron';\n", rule: 'lint/style/noRestrictedImports' },
  ...(['hen', 'egg'] as const).map((name, index, both) => ({
    file: `core/program/${name}.ts`,
    source: `import type { Next as Other } from './${both[1 - index]}.ts';\nexport type Next = { readonly next: Other };\n`,
    rule: 'lint/suspicious/noImportCycles',
  })),
  { file: 'core/program/talks.ts', source: "console.log('here');\n", rule: 'lint/suspicious/noConsole' },
  { file: 'core/cli/talks.ts', source: "console.log('here');\n", rule: null },
  { file: 'renderer/api/client.ts', source: "export { channels } from '../../electron/ipc-contract.ts';\n", rule: null },
  { file: 'renderer/features/views.ts', source: "export { datasetView } from '../../electron/views.ts';\n", rule: null },
  {
    file: 'renderer/api/main.ts',
    source: "export { open } from '../../electron/main/windows/windows.ts';\n",
    rule: 'lint/style/noRestrictedImports',
  },
  { file: 'renderer/api/node.ts', source: "export { readFileSync } from 'node:fs';\n", rule: 'lint/correctness/noNodejsModules' },
];

const unsafeInElectron: readonly (readonly [name: string, source: string])[] = [
  ['node-integration', 'export const preferences = { nodeIntegration: true };\n'],
  ['isolation', 'export const preferences = { contextIsolation: false };\n'],
  ['sandbox', 'export const preferences = { sandbox: false };\n'],
  ['web-security', 'export const preferences = { webSecurity: false };\n'],
  ['webview', 'export const preferences = { webviewTag: true };\n'],
  ['blink', "export const preferences = { enableBlinkFeatures: 'Anything' };\n"],
  ['own-preferences', "export const window = { webPreferences: { preload: 'main.cjs' } };\n"],
  ['switch', "export const start = (app: Electron.App) => app.commandLine.appendSwitch('no-sandbox');\n"],
  ['address', "export const go = (window: Electron.BrowserWindow) => window.loadURL('https://example.org/');\n"],
  ['file', "export const go = (window: Electron.BrowserWindow) => window.loadFile('index.html');\n"],
  ['script', "export const run = (window: Electron.WebContents) => window.executeJavaScript('1');\n"],
  ['function', "export const run = new Function('return 1');\n"],
  ['remote', "export { initialize } from '@electron/remote/main';\n"],
  ['external', "import { shell } from 'electron';\nexport const go = () => shell.openExternal('https://example.org');\n"],
  ['ipc', "import { ipcMain } from 'electron';\nexport const go = () => ipcMain.handle('all', () => 1);\n"],
  ['keychain', "import { safeStorage } from 'electron';\nexport const go = () => safeStorage.encryptString('x');\n"],
];
const plantedInElectron: Planted[] = unsafeInElectron.map(([name, source]) => ({
  file: `electron/main/planted-${name}.ts`,
  source,
  rule: 'plugin',
}));
const allowedInElectron: Planted[] = [
  {
    file: 'electron/main/innocent-window.ts',
    source:
      "export const window = { webPreferences: { ...webPreferences, preload: 'main.cjs' } };\ndeclare const webPreferences: object;\n",
    rule: null,
  },
  {
    file: 'electron/main/lock/keychain.ts',
    source: "import { safeStorage } from 'electron';\nexport const go = () => safeStorage.encryptString('x');\n",
    rule: null,
  },
];

const planted = [...plantedInPure, ...plantedInElectron, ...allowedInElectron, ...elsewhere];

describe('lint rules', () => {
  let folder: string;
  /** Maps each file to the rules that it broke, according to the linter. */
  const reported = new Map<string, string[]>();

  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-planted-'));
    for (const file of ['biome.json', '.gitignore', 'scripts/lint']) {
      cpSync(path.join(projectRoot, file), path.join(folder, file), { recursive: true });
    }
    for (const { file, source } of planted) {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      writeFileSync(path.join(folder, file), source);
    }
    const biome = path.join(projectRoot, 'node_modules/@biomejs/biome/bin/biome');
    const lint = spawnSync(process.execPath, [biome, 'lint', '--max-diagnostics=none', '--reporter=github'], {
      cwd: folder,
      encoding: 'utf8',
    });
    for (const [, rule, file] of lint.stdout.matchAll(/^::error title=([^,]+),file=([^,]+),/gm)) {
      const name = path.relative(folder, path.resolve(folder, file!)).replaceAll('\\', '/');
      reported.set(name, [...(reported.get(name) ?? []), rule!]);
    }
  });

  afterAll(() => rmSync(folder, { recursive: true }));

  test('every planted violation is reported by the expected rule', () => {
    const missed = planted.filter(({ file, rule }) => rule !== null && !(reported.get(file) ?? []).includes(rule));
    expect(missed).toEqual([]);
  });

  test('allowed code is not reported', () => {
    const wronged = planted.filter(({ file, rule }) => rule === null && reported.has(file)).map(({ file }) => [file, reported.get(file)]);
    expect(wronged).toEqual([]);
  });
});

describe('the imports between folders', () => {
  const problemsOf = (...pairs: [from: string, to: string][]) => findProblems(pairs.map(([from, to]) => ({ from, to })));
  const folders = layers.flatMap((row, layer) => row.map((folder) => ({ folder, layer })));

  test('are found in every form', () => {
    const source = `import type { A } from '../a.ts';
import {
  b,
} from './b.ts';
export { c } from '../../c.ts';
import './d.ts';
type E = typeof import('./e.ts');
await import(
  './f.ts'
);
import { z } from 'zod';`;
    const found = importsOf('core/x/y/z.ts', source).map(({ to }) => to);
    expect(found).toEqual(['core/x/a.ts', 'core/x/y/b.ts', 'core/c.ts', 'core/x/y/d.ts', 'core/x/y/e.ts', 'core/x/y/f.ts']);
  });

  test('lead only to lower layers', () => {
    for (const from of folders)
      for (const to of folders.filter((other) => other !== from)) {
        const problems = problemsOf([`core/${from.folder}/deeper/a.ts`, `core/${to.folder}/rules/b.ts`]);
        expect(problems, `${from.folder} to ${to.folder}`).toHaveLength(to.layer < from.layer ? 0 : 1);
      }
  });

  test('form no circle', () => {
    const [a, b, c] = ['core/features/feeds/selling/a.ts', 'core/features/listings/b.ts', 'core/features/shares/c.ts'] as const;
    expect(problemsOf([a, b], [b, c], [a, c])).toEqual([]);
    expect(problemsOf([a, b], [b, c], [c, a])).toEqual([expect.stringContaining('circle')]);
  });

  test.each([
    ['core/trade/rules/a.ts', 'core/platform/rules/chain/b.ts', 0],
    ['core/trade/rules/a.ts', 'core/platform/chain/b.ts', 1],
    ['core/features/feeds/operations/a.ts', 'core/features/feeds/selling/b.ts', 1],
    ['core/cli/feeds/a.ts', 'core/features/feeds/operations/b.ts', 0],
    ['core/cli/feeds/a.ts', 'core/features/feeds/selling/b.ts', 1],
    ['core/cli/trades/a.ts', 'core/trade/owner/b.ts', 1],
    ['renderer/model/a.ts', 'core/features/feeds/rules/b.ts', 0],
    ['renderer/model/a.ts', 'core/features/feeds/selling/b.ts', 1],
    ['renderer/model/a.ts', 'core/crypto/b.ts', 1],
  ])('from %s to %s have %i problems', (from, to, count) => {
    expect(problemsOf([from, to])).toHaveLength(count);
  });

  test('cover every folder of core', () => {
    expect(readdirSync(path.join(projectRoot, 'core')).sort()).toEqual(layers.flat().sort());
  });
});

test.each([
  ['core/program/a.ts', 'core/features/feeds/open.ts', 1, []],
  ['core/features/feeds/deeper/a.ts', 'core/features/feeds/closed.ts', 1, []],
  ['core/features/shares/a.ts', 'core/features/feeds/closed.ts', 1, ['use a file that core/features/feeds/public.txt lists']],
  ['renderer/a.ts', 'core/features/feeds/closed.ts', 1, ['use a file that core/features/feeds/public.txt lists']],
  ['core/program/a.ts', 'core/features/feeds/open.ts', 0, ['may list only 0 files']],
  ['core/program/a.ts', 'core/features/feeds/open.ts', 2, ['lower its number to 1']],
])('an import from %s of %s, with %i public files allowed, has the problems %j', (from, to, count, problems) => {
  const module = 'core/features/feeds';
  const lists = new Map([[module, [`${module}/open.ts`]]]);
  const imports = [
    { from, to },
    { from: 'core/cli/b.ts', to: `${module}/open.ts` },
  ];
  expect(findPrivateImports(imports, lists, { [module]: count })).toEqual(problems.map((text) => expect.stringContaining(text)));
});

test('a public file that no other module imports must leave the list', () => {
  const lists = new Map([['core/base', ['core/base/a.ts']]]);
  expect(findPrivateImports([], lists, { 'core/base': 1 })).toEqual([expect.stringContaining('remove it from public.txt')]);
});

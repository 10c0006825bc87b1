/** Checks that the links, paths and npm commands in the documentation exist, and that source files cite only pages that exist. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { projectFiles, projectRoot, readProjectFile } from './project.ts';

const files = [...readdirSync(projectRoot), ...projectFiles()];
const pages = files.filter((file) => /^(?:docs\/.*|(?:core\/.*|electron)\/README|[A-Z]+)\.md$/.test(file));
const exists = (file: string) => existsSync(path.join(projectRoot, file));

/** Returns the first capture group of each match, with the file that contains the match. The test fails if there is no match. */
function mentions(pattern: RegExp, among = pages): { file: string; text: string }[] {
  const found = among.flatMap((file) => [...readProjectFile(file).matchAll(pattern)].map(([, text = '']) => ({ file, text })));
  expect(found).not.toEqual([]);
  return found;
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): string[] {
  const prose = readProjectFile(page).replace(/^```.*?^```/gms, '');
  return [...prose.toLowerCase().matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title.replace(/[^\p{L}\d _-]/gu, '').replaceAll(' ', '-'),
  );
}

function links() {
  return mentions(/\]\((?![a-z]+:)([^)\s]+)\)/g).map(({ file, text }) => {
    const [relative, anchor] = text.split('#');
    return { file, target: relative ? path.posix.join(path.posix.dirname(file), relative) : file, anchor };
  });
}

test('every link leads to an existing file and heading', () => {
  expect(links().filter(({ target, anchor }) => !exists(target) || (anchor && !anchorsOf(target).includes(anchor)))).toEqual([]);
});

test("docs/README.md, which orders the app's help, links to every page outside the specification", () => {
  const index = 'docs/README.md';
  const listed = links().flatMap(({ file, target, anchor }) => (file === index && anchor === undefined ? [target] : []));
  expect(pages.filter((page) => /^docs\/(?!spec\/)/.test(page) && page !== index && !listed.includes(page))).toEqual([]);
});

test('every path in the documentation exists', () => {
  const paths = mentions(/(?<![\w/.@-])((?:circuits|contracts|core|docs|electron|renderer|resources|scripts|test)\/[\w/.*-]*[\w*])/g);
  // Skip paths that refer to the `resources` folder of an installed app, not of the checkout.
  const inCheckout = paths.filter(({ text }) => !/^resources\/(?:app\.asar|artifacts)/.test(text));
  expect(inCheckout.filter(({ text }) => !exists(text) && !files.some((file) => path.posix.matchesGlob(file, text)))).toEqual([]);
});

test('if the documentation gives only the name of a source file, a file with that name exists', () => {
  const names = new Set(files.map((file) => path.posix.basename(file)));
  expect(mentions(/`(\w[\w.-]*\.(?:tsx?|mjs|sol|circom|cpp))`/g).filter(({ text }) => !names.has(text))).toEqual([]);
});

test('each folder of core and each feature has a README, and the architecture stays short', () => {
  const folders = new Set(files.flatMap((file) => /^core\/(?:features\/)?[^/]+(?=\/)/.exec(file) ?? []));
  expect([...folders].filter((folder) => !exists(`${folder}/README.md`))).toEqual([]);
  expect(readProjectFile('ARCHITECTURE.md').match(/\S*\w\S*/g)?.length).toBeLessThanOrEqual(2000);
});

test('every npm command in the documentation exists', () => {
  const { scripts } = JSON.parse(readProjectFile('package.json'));
  expect(mentions(/npm run (?:--silent )?(\w+(?::\w+)?)/g).filter(({ text }) => !Object.hasOwn(scripts, text))).toEqual([]);
});

test('source files cite only pages and headings that exist', () => {
  const code = files.filter((file) => /\.(?:tsx?|mjs|sol|circom|grit|sh|yml)$/.test(file));
  const broken = mentions(/(?<![\w/])(docs\/[\w/-]+\.md(?:#[\w-]+)?)/g, code).filter(({ text }) => {
    const [page = '', anchor] = text.split('#');
    return !exists(page) || (anchor !== undefined && !anchorsOf(page).includes(anchor));
  });
  expect(broken).toEqual([]);
});

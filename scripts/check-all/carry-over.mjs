/**
 * Finds the results of other commits that also count for this one, because nothing that their check reads has changed.
 * A check reads every file, apart from the exceptions in `reads`. When in doubt, a check must run again.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { projectRoot } from '../setup/places.mjs';
import { checksFolder, git, readResults, resultsFileOf } from '../test-results.mjs';
import { isTestPath } from './suites.mjs';

const docs = /^docs\/|^[^/]+\.md$|^(?:core|electron)\/(?:.*\/)?README\.md$/;
/** These files only decide what runs. A changed command in suites.json is a new check, which has no result yet. */
const tables = /^scripts\/check-all\/(?:suites\.json|times\.json|carry-over\.mjs)$/;
/** Only this test reads the transcripts in the folder of its name. */
const scenarios = { test: 'test/simulator/scenarios.test.ts', folder: 'test/simulator/scenarios/' };
const windowHelpers = /^test\/e2e\/.*\.ts$/;
/** The runner starts these for the window tests. */
const windowPrograms = ['test/e2e/kit/sample-app.ts', 'test/e2e/kit/after-each.ts'];
const readersOfAll = /^npm run (?:lint|typecheck)$|^test\/(?:tidy|unit\/scripts)\//;

/** The checks of circuits, contracts and models read only these folders, the runner, and the modules that they import. */
const namedFolders = [
  [
    /^test\/circuits\/|^test\/assurance\/requirement-lines\./,
    /^(?:circuits|contracts|resources|core\/(?:base|crypto|dataset|platform|proofs)|test\/(?:assurance|circuits|vectors))\//,
  ],
  [/^test\/(?:contracts\/forge|assurance\/(?:forge|market-proof))\./, /^(?:contracts|test\/(?:assurance|contracts|vectors))\//],
  [/^test\/assurance\/consensus-model\./, /^(?:core\/consensus|test\/(?:assurance|simulator))\//],
  [/^test\/assurance\/sale-model\./, /^test\/assurance\//],
];
/**
 * These checks measure other checks or the build. Any module could change their verdict, but they run again only for their own inputs:
 * these folders, the runner, and the files that their helpers name, such as those into which they plant a bug.
 */
const ownInputs = [
  [/^test\/simulator\/(?:member-)?canaries\./, /^(?:core\/consensus|test\/simulator)\//],
  [
    /^test\/assurance\/mutants\./,
    /^(?:contracts|core\/(?:crypto|trade\/rules)|test\/(?:assurance|contracts|property|unit\/core\/(?:crypto|trade)|vectors))\//,
  ],
  [/^test\/assurance\/rebuild\./, /^(?:circuits|contracts|resources)\//],
];
const runner = /^[^/]+$|^scripts\/|^test\/kit\/runner\//;

/** A test reads these kinds of files if its code, or that of its helpers, matches. */
const mentions = {
  all: /\bprojectFiles\b/,
  // The npm package and a clone contain the docs.
  docs: /\bdocs\b|\.md\b|npm pack|'pack'|git clone|'clone'/,
  // The app's Help shows the docs.
  help: /\bhelp\b|\bF1\b/i,
  tests: /\.test\.ts/,
};

/** Returns the results that count for `commit`, oldest first. Each names the commit on which it ran. */
export function readValidResults(commit) {
  const names = existsSync(checksFolder) ? readdirSync(checksFolder) : [];
  const commits = names.flatMap((name) => /^[\da-f]+(?=\.jsonl$)/.exec(name) ?? []);
  const results = commits.flatMap((other) => {
    const changed = listChanges(other, commit);
    if (changed === undefined) return [];
    const valid = readResults(resultsFileOf(other)).filter((result) => !changed.some((file) => reads(result.file, file)));
    return valid.map((result) => ({ ...result, commit: other }));
  });
  return results.sort((left, right) => Date.parse(left.run) - Date.parse(right.run));
}

/** Returns undefined if git has dropped the commit `from`. */
function listChanges(from, to) {
  if (git('rev-list', '--ignore-missing', '--max-count=1', from) === '') return undefined;
  return git('diff', '--name-only', '--no-renames', '-z', from, to).split('\0').filter(Boolean);
}

/** Returns whether a change of `file` can change the verdict of `check`. */
export function reads(check, file) {
  if (check === file || readersOfAll.test(check)) return true;
  if (file.startsWith(scenarios.folder)) return reads(check, scenarios.test);
  const inputs = ownInputs.find(([checks]) => checks.test(check))?.[1];
  if (inputs !== undefined) return inputs.test(file) || isRunner(file) || isNamedByHelper(check, file);
  const isTest = file.endsWith('.test.ts') && !listImported().has(file);
  if (!isTestPath(check)) {
    const runsTests = /npm (?:test|run (?:test|e2e))\b/.test(check);
    if (docs.test(file)) return runsTests || check.includes('npm run package');
    if (isTest) return runsTests;
    return windowHelpers.test(file) ? runsTests || /check:secrets|package/.test(check) : !tables.test(file);
  }
  const folders = namedFolders.find(([checks]) => checks.test(check))?.[1];
  if (docs.test(file)) return hasMention(check, 'all', 'docs') || (check.startsWith('test/e2e/') && hasMention(check, 'help'));
  if (isTest) return hasMention(check, 'all', 'tests');
  if (tables.test(file)) return hasMention(check, 'all');
  if (windowHelpers.test(file)) {
    const programs = check.startsWith('test/e2e/') ? [check, ...windowPrograms] : [check];
    return hasMention(check, 'all') || programs.some((program) => listHelpers(program).includes(file));
  }
  return folders === undefined || folders.test(file) || runner.test(file) || listModules(check).has(file);
}

function isRunner(file) {
  return runner.test(file) && !docs.test(file) && !tables.test(file);
}

function isNamedByHelper(check, file) {
  return listHelpers(check).some((helper) => helper === file || readModule(helper).code.includes(`'${file}'`));
}

function hasMention(check, ...kinds) {
  return listHelpers(check).some((file) => kinds.some((kind) => readModule(file).mentioned.includes(kind)));
}

/** test/tidy/project.ts only offers to list all files, so it does not count. */
const listHelpers = memoize((check) => [...followImports(check, isTestPath)].filter((file) => file !== 'test/tidy/project.ts'));
const listModules = memoize((check) => followImports(check, () => true));

function followImports(first, isWanted) {
  const files = new Set([first]);
  for (const file of files) for (const imported of readModule(file).imports) if (isWanted(imported)) files.add(imported);
  return files;
}

const readModule = memoize((file) => {
  const absolute = path.join(projectRoot, file);
  const isCode = /\.(?:tsx?|m?js)$/.test(file) && statSync(absolute, { throwIfNoEntry: false })?.isFile();
  const code = isCode ? readFileSync(absolute, 'utf8').replaceAll(/^\s*(?:\/\/|\/\*\*|\* ).*/gm, '') : '';
  const paths = [...code.matchAll(/'(\.\.?\/[^'\n]+|\w[\w/-]*\.(?:ts|mjs))'/g)].map(([, quoted]) => quoted);
  return {
    code,
    imports: paths.flatMap((quoted) => findFiles(path.dirname(file), quoted)),
    mentioned: Object.keys(mentions).filter((kind) => mentions[kind].test(code)),
  };
});

/** A program that a test starts counts as an import. If its name is not a relative path, it can be any file of that name in test/. */
function findFiles(folder, quoted) {
  const relative = path.join(folder, quoted);
  if (quoted.startsWith('.') || existsSync(path.join(projectRoot, relative))) return [relative];
  return listTestFolder().filter((file) => `/${file}`.endsWith(`/${quoted}`));
}

const listTestFolder = memoize(() => git('ls-files', '-z', 'test').split('\0'));
const listImported = memoize(() => new Set(listTestFolder().flatMap((file) => readModule(file).imports)));

function memoize(compute) {
  const values = new Map();
  return (key) => {
    if (!values.has(key)) values.set(key, compute(key));
    return values.get(key);
  };
}

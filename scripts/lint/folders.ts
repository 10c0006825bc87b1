/**
 * Checks the direction of the imports between the folders of core/ (ARCHITECTURE.md). Imports of types count too.
 * Biome sees only the text of an import, which does not tell `core/network` from `core/platform/rules/network`, so this script resolves it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { findPrivateImports, readPublicFiles } from './public-files.ts';

/** A folder of core/ imports only from the rows above its own. */
export const layers: readonly (readonly string[])[] = [
  ['base'],
  ['crypto', 'consensus'],
  ['dataset', 'ledger'],
  ['proofs'],
  ['platform'],
  ['trade'],
  ['network'],
  ['features'],
  ['program', 'scheme'],
  ['demo'],
  ['cli'],
];

/** The subfolders of these folders must not import each other in a circle. */
const partedFolder = /^core\/(?:platform|trade|network|features|program)\/[^/]+(?=\/)/;
/** Pure code does no input or output. biome.json has the same list. */
const pureFile = /^core\/(?:base|crypto|consensus|dataset|ledger|proofs|.+\/(?:rules|operations))\//;
const cryptographyOrLedger = /^core\/(?:crypto|consensus|ledger)\//;
/** Commands use no other impure code of the trade or a feature. These two read what the user has typed. The list may only shrink. */
const openToCommands = ['core/features/sources/connectors/kinds.ts', 'core/trade/datasets/inspection.ts'];

export interface Import {
  readonly from: string;
  readonly to: string;
}

/** Lists the relative imports of a file, as paths from the project's root. */
export function importsOf(file: string, source: string): Import[] {
  const specifiers = source.matchAll(/(?:\bfrom |^import |\bimport\(\s*)'(\.[^']*)'/gm);
  return [...specifiers].map(([, specifier = '']) => ({ from: file, to: posix.join(posix.dirname(file), specifier) }));
}

/** Returns one line for each import that breaks a rule. */
export function findProblems(imports: readonly Import[]): string[] {
  const circular = importsInCircles(imports);
  return imports.flatMap((each) => {
    const reason = brokenRule(each) ?? (circular.has(each) ? 'these folders import each other in a circle' : null);
    return reason === null ? [] : `${each.from} imports ${each.to}: ${reason}`;
  });
}

function brokenRule({ from, to }: Import): string | null {
  if (!to.startsWith('core/')) return null;
  if (from.startsWith('renderer/')) return pureFile.test(to) && !cryptographyOrLedger.test(to) ? null : 'a window must not load this code';
  if (!from.startsWith('core/')) return null;

  const [own = '', other = ''] = [from, to].map((file) => file.split('/')[1]);
  const layerOf = (folder: string) => layers.findIndex((row) => row.includes(folder));
  if (own !== other && layerOf(other) >= layerOf(own)) return `${own} may import only from lower layers`;
  if (own === 'cli' && ['trade', 'features'].includes(other) && !pureFile.test(to) && !openToCommands.includes(to))
    return 'a command must use an operation, or enter through core/program';
  return pureFile.test(from) && !pureFile.test(to) ? 'pure code may import only pure code' : null;
}

/** Finds the circles between sibling folders. Of each circle, it returns the imports of the weakest link, which is the easiest to cut. */
function importsInCircles(imports: readonly Import[]): Set<Import> {
  const folderOf = (file: string) => partedFolder.exec(file)?.[0];
  const isBetweenSiblings = ({ from, to }: Import) => from.split('/')[1] === to.split('/')[1] && folderOf(from) !== folderOf(to);
  const links = Map.groupBy(imports.filter(isBetweenSiblings), ({ from, to }) => `${folderOf(from)} ${folderOf(to)}`);
  const accepted = new Map<string, Set<string>>();
  const circular = new Set<Import>();
  for (const [link, group] of [...links].sort(([, left], [, right]) => right.length - left.length)) {
    const [from = '', to = ''] = link.split(' ');
    const reached = new Set([to]);
    for (const folder of reached) for (const next of accepted.get(folder) ?? []) reached.add(next);
    if (reached.has(from)) for (const each of group) circular.add(each);
    else accepted.set(from, (accepted.get(from) ?? new Set<string>()).add(to));
  }
  return circular;
}

export function projectImports(root: string): Import[] {
  return ['core', 'electron', 'renderer', 'circuits', 'contracts', 'scripts'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.(?:tsx?|mjs)$/.test(file))
      .map((file) => `${folder}/${file.replaceAll('\\', '/')}`)
      .flatMap((file) => importsOf(file, readFileSync(join(root, file), 'utf8'))),
  );
}

if (import.meta.main) {
  const root = join(import.meta.dirname, '../..');
  const imports = projectImports(root);
  const problems = [...findProblems(imports), ...findPrivateImports(imports, readPublicFiles(root))];
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length === 0 ? 0 : 1;
}

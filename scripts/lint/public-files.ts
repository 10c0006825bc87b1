/**
 * Checks that code outside a module imports only the files in that module's `public.txt` (ARCHITECTURE.md).
 * A module is a folder of core/, or one feature. Tests may import any file.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** How many public files each module has. These numbers may only go down. */
const publicCounts: Readonly<Record<string, number>> = {
  'core/base': 39,
  'core/cli': 2,
  'core/consensus': 16,
  'core/crypto': 21,
  'core/dataset': 143,
  'core/demo': 12,
  'core/features/alarms': 13,
  'core/features/channels': 17,
  'core/features/delegates': 7,
  'core/features/feeds': 35,
  'core/features/fleets': 19,
  'core/features/listings': 36,
  'core/features/periods': 5,
  'core/features/shares': 15,
  'core/features/sources': 11,
  'core/features/subscriptions': 27,
  'core/ledger': 31,
  'core/network': 82,
  'core/platform': 362,
  'core/program': 69,
  'core/proofs': 45,
  'core/scheme': 0,
  'core/trade': 76,
};

const moduleOf = (file: string) => /^core\/(?:features\/)?[^/]+/.exec(file)?.[0];

/** Returns the public files of each module, as paths from the project's root. */
export function readPublicFiles(root: string): Map<string, string[]> {
  const filesOf = (module: string) =>
    readFileSync(join(root, module, 'public.txt'), 'utf8')
      .split(/\r?\n/)
      .flatMap((line) => (line === '' ? [] : `${module}/${line}`));
  return new Map(Object.keys(publicCounts).map((module) => [module, filesOf(module)]));
}

/** Returns one line for each import of a private file, and for each list that is longer than it needs to be or may be. */
export function findPrivateImports(
  imports: readonly { readonly from: string; readonly to: string }[],
  lists: ReadonlyMap<string, readonly string[]>,
  counts = publicCounts,
) {
  const crossing = imports.filter(({ from, to }) => to.startsWith('core/') && moduleOf(from) !== moduleOf(to));
  const imported = new Set(crossing.map(({ to }) => to));
  const listed = new Set([...lists.values()].flat());

  const problems = crossing
    .filter(({ to }) => !listed.has(to))
    .map(({ from, to }) => `${from} imports ${to}: use a file that ${moduleOf(to)}/public.txt lists`);
  for (const file of listed.difference(imported)) problems.push(`No other module imports ${file}: remove it from public.txt`);
  for (const [module, { length }] of lists) {
    const count = counts[module] ?? 0;
    if (length > count) problems.push(`${module}/public.txt may list only ${count} files: make another one private`);
    if (length < count) problems.push(`${module}/public.txt has shrunk: lower its number to ${length} in scripts/lint/public-files.ts`);
  }
  return problems;
}

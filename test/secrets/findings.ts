/** Searches a test run's folder for secrets. Before that, deliberate leaks prove that the search can find each secret. */

import { open, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { assert } from '../../core/base/assert.ts';
import type { AllowedPlace } from './allowed-places.ts';
import { placeOf } from './allowed-places.ts';
import { leaksOf } from './canaries.ts';
import { patternsOf, type Secret } from './encodings.ts';
import { chunkBytes, type Hit, Search } from './search.ts';

interface Findings {
  readonly secrets: number;
  readonly patterns: number;
  /** Files and bytes that were searched, by top-level folder. */
  readonly searched: ReadonlyMap<string, { files: number; bytes: number }>;
  /** The names of secrets found in allowed places, keyed by the place's reason. */
  readonly expected: ReadonlyMap<string, ReadonlySet<string>>;
  /** One sentence per violation. Empty if the check passed. */
  readonly violations: readonly string[];
}

export interface SecretsReport extends Findings {
  /** The reason why this system writes no core dumps. Undefined if it does. */
  readonly coresMissing: string | undefined;
}

/** The folder to search, the secrets, and their allowed places. */
interface SearchPlan {
  readonly folder: string;
  readonly secrets: readonly Secret[];
  readonly places: readonly AllowedPlace[];
  /** A file path relative to the folder. The deliberate leaks go into copies of this file. */
  readonly leakInto: string;
}

/** Tests the search with deliberate leaks, then searches the folder. */
export async function findSecrets({ folder, secrets, places, leakInto }: SearchPlan): Promise<Findings> {
  const patterns = secrets.flatMap(patternsOf);
  const search = new Search(patterns);
  const violations = await canaries(search, secrets, { from: join(folder, leakInto), copy: join(folder, 'canary') });
  const searched = new Map<string, { files: number; bytes: number }>();
  const expected = new Map<string, Set<string>>(places.map(({ reason }) => [reason, new Set()]));
  const unseen = new Set(places.filter(({ mustHold }) => mustHold));
  const planted = await plantReadings(folder, secrets);
  const overlooked = new Set(planted);

  const judge = (hit: Hit, file: string) => {
    const allowed = placeOf(hit, file, places);
    if (allowed === undefined && planted.includes(file)) return void overlooked.delete(file);
    if (allowed === undefined) {
      violations.push(`${file} holds ${hit.pattern.secret.name} (${hit.pattern.encoding}) at byte ${hit.offset}`);
      return;
    }
    expected.get(allowed.reason)?.add(hit.pattern.secret.name);
    unseen.delete(allowed);
  };
  for (const path of await filesBelow(folder)) {
    const file = relative(folder, path);
    const kind = file.split('/')[0] as string;
    const counted = searched.get(kind) ?? { files: 0, bytes: 0 };
    searched.set(kind, { files: counted.files + 1, bytes: counted.bytes + (await stat(path)).size });
    for (const hit of [...(await search.file(path)), ...search.bytes(Buffer.from(file), `the name ${file}`)]) judge(hit, file);
    if (kind === 'crashes') violations.push(`${file} is a core dump, whose registers can hold any secret`);
    if (kind === 'traffic' && /^content-encoding:/im.test(await readFile(path, 'latin1')))
      violations.push(`${file} is compressed, so it cannot be searched`);
  }
  for (const file of overlooked) violations.push(`the reading that was planted in ${file} was not reported`);
  for (const { file, secret, reason } of unseen)
    violations.push(`an expected secret was not found (${reason}): no file like ${file.source} holds ${secret.source}`);
  return { secrets: secrets.length, patterns: patterns.length, searched, expected, violations };
}

/** Puts a reading into each dataset folder of a home, and returns the new files. The check must report each of them as a leak. */
async function plantReadings(folder: string, secrets: readonly Secret[]): Promise<string[]> {
  const reading = secrets.find(({ name }) => name === 'a reading as text');
  if (reading === undefined) return [];
  const planted = (await filesBelow(folder))
    .filter((path) => basename(path) === 'table.json')
    .map((path) => join(dirname(path), 'planted'));
  assert(planted.length >= 2, "the owner's and the buyer's homes must hold the data");
  for (const path of planted) await writeFile(path, reading.bytes);
  return planted.map((path) => relative(folder, path));
}

/** For each encoding, writes all secrets into a copy of a file. Reports the secrets that the search fails to find there. */
async function canaries(search: Search, secrets: readonly Secret[], { from, copy }: { from: string; copy: string }): Promise<string[]> {
  // The search reads a file in chunks. Pad the file so that the first leak crosses the boundary between two chunks.
  const before = Buffer.alloc(chunkBytes - 10, await beginningOf(from));
  const violations: string[] = [];
  const leaks = secrets.flatMap((secret) => leaksOf(secret).map(([encoding, leak]) => ({ secret, encoding, leak })));
  for (const [encoding, group] of Map.groupBy(leaks, (leak) => leak.encoding)) {
    await writeFile(copy, Buffer.concat([before, ...group.flatMap(({ leak }) => [leak, Buffer.from('\n')])]));
    const found = new Set((await search.file(copy)).map(({ pattern }) => pattern.secret));
    await rm(copy);
    for (const { secret } of group) if (!found.has(secret)) violations.push(`the search does not find ${secret.name} as ${encoding}`);
  }
  return violations;
}

/** Returns the first chunk of a file. */
async function beginningOf(path: string): Promise<Buffer> {
  const file = await open(path, 'r');
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(chunkBytes), 0, chunkBytes, 0);
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}

/** Lists all files in a folder recursively. Skips links, because their targets are in the folder too. */
async function filesBelow(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true, recursive: true });
  return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
}

/** Follows the dependencies in a lock file. */
import path from 'node:path';

/** Returns the lock file entries that the root package needs, directly or indirectly. */
export function neededPackages(locked) {
  const find = (from, name) => {
    const folder = path.posix.join(from, 'node_modules', name);
    if (folder in locked) return [folder];
    return from === '.' ? [] : find(path.posix.dirname(from), name);
  };
  const needed = new Set(['']);
  // The loop also visits the entries that it adds.
  for (const from of needed) {
    const { dependencies, devDependencies, optionalDependencies, peerDependencies = {}, peerDependenciesMeta } = locked[from];
    const peers = Object.keys(peerDependencies).filter((name) => !peerDependenciesMeta?.[name]?.optional);
    const names = [...Object.keys({ ...dependencies, ...devDependencies, ...optionalDependencies }), ...peers];
    for (const folder of names.flatMap((name) => find(from, name))) needed.add(folder);
  }
  return Object.fromEntries([...needed].map((folder) => [folder, locked[folder]]));
}

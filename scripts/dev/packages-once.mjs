/**
 * A Vite plugin for `npm run dev`. It puts the pages' npm packages into separate bundles.
 * Each rebuild can reuse these bundles, and is therefore about three times as fast.
 */
import { linkSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { rolldown } from 'rolldown';
import { buildFolder, projectRoot } from '../setup/places.mjs';

const folder = path.join(buildFolder, 'dev-packages');

export function packagesOnce() {
  /** For each package, the names that the pages import from it. */
  const used = new Map();
  const external = (id) => {
    const isPackage = /^[@a-z]/.test(id) && !/^vite\/|\.css$/.test(id);
    if (isPackage && !used.has(id)) used.set(id, new Set());
    return isPackage;
  };
  return {
    name: 'packages-once',
    config: () => ({ build: { rolldownOptions: { external, output: { paths: (id) => `./${fileName(id)}.js` } } } }),
    async writeBundle({ dir }, output) {
      const code = Object.values(output).map((chunk) => chunk.code ?? '');
      const isNew = [...used].filter(([id, names]) => {
        const before = names.size;
        for (const name of importedNames(code, `./${fileName(id)}.js`)) names.add(name);
        return names.size > before;
      });
      if (isNew.length > 0) await bundle(used);
      for (const name of readdirSync(folder)) linkSync(path.join(folder, name), path.join(dir, 'assets', name));
    },
  };
}

/** Returns the names that `code` imports from `file`, as in `import one, { two as t } from './file.js'`. */
function importedNames(code, file) {
  return code.flatMap((text) =>
    [...text.matchAll(/\bimport\s*([\w$\s,{}]+?)\s*from\s*["'](.+?)["']/g)]
      .filter(([, , from]) => from === file)
      .flatMap(([, names]) => [
        ...(names.startsWith('{') ? [] : ['default']),
        ...(/\{(.+)\}/s.exec(names)?.[1] ?? '').split(',').map((name) => name.trim().split(/\s/)[0]),
      ])
      .filter((name) => name !== ''),
  );
}

async function bundle(used) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const entries = new Map([...used].map(([id, names]) => [`package:${id}`, `export { ${[...names].join(', ')} } from '${id}';`]));
  const packages = await rolldown({
    cwd: projectRoot,
    input: Object.fromEntries([...used.keys()].map((id) => [fileName(id), `package:${id}`])),
    platform: 'browser',
    logLevel: 'silent',
    transform: { define: { 'process.env.NODE_ENV': '"production"' } },
    plugins: [{ name: 'entries', resolveId: (id) => (entries.has(id) ? id : null), load: (id) => entries.get(id) ?? null }],
  });
  await packages.write({ dir: folder, format: 'esm', chunkFileNames: 'package-[name]-[hash].js', minify: true });
  await packages.close();
}

function fileName(id) {
  return `package-${id.replace(/\W+/g, '-')}`;
}

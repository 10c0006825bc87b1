/**
 * The build script that bundles the command line, because loading hundreds of modules one by one would take a third of a short command's
 * time. Most child processes also start from the bundle, which saves them time and memory: a node's services, the prover, the keeper of the
 * key share, and the connections to machines. So does the import's worker thread. Other threads and the job that makes proving keys run
 * from source. `core/cli/main.ts` also runs without this bundle, with exact stack traces.
 */

import { readdirSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join, normalize, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type OutputOptions, type Plugin, rolldown } from 'rolldown';
import { jsonPlans } from './json/json-fields.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const core = join(root, 'core', sep);

/** The packages that most commands need. The others stay in node_modules, where they find their native code and data files. */
const bundledPackages =
  /^(?:@ethereumjs|@noble|@scure|canonicalize|chardet|commander|ethers|hash-wasm|http-message-signatures|mcl-wasm\/dist|structured-headers|zod)(?:\/|$)/;

const childPrograms = [
  'core/platform/proving/prover-process.ts',
  'core/features/sources/connectors/source-process.ts',
  'core/network/authority/keeper/keeper-process.ts',
  'core/platform/tables/import/scan-thread.ts',
];

/** Each of these chunks holds the named files, and those of their imports that no earlier chunk has. */
const chunks = [
  chunkOf('definitions', 'cli/command-line.ts', 'platform/http/connection/slow-services.ts', 'cli/output/wait-notices.ts'),
  chunkOf('before-action', 'platform/system/node-curves.ts'),
  chunkOf(
    'home',
    'cli/homes/unlock.ts',
    'cli/homes/stored-handlers.ts',
    'platform/member/home/person-home.ts',
    'program/member/run/client.ts',
    'program/home/current-format.ts',
    'platform/tables/keyed-folder.ts',
  ),
  chunkOf('member', 'program/home/home-opening.ts', 'program/member/program.ts'),
  chunkOf('trades', 'program/history/trades/handlers.ts'),
];

/** Defines a chunk by its files. Throws if a file has moved, which would otherwise make commands slower without notice. */
function chunkOf(name: string, ...files: string[]) {
  const paths = files.map((file) => realpathSync(join(core, file)));
  return { name, test: (id: string) => paths.includes(normalize(id)) };
}

/** The number of earlier builds to keep, because a running service still loads chunks from the build that started it. */
const BUILDS_KEPT = 5;

if (import.meta.main) await buildForCheckout();

async function buildForCheckout(): Promise<void> {
  const folder = join(root, 'build', 'cli');
  const name = String(Date.now());
  await bundleCommands(join(folder, name));
  const entry = join(folder, 'main.js');
  writeFileSync(`${entry}.partial`, `import './${name}/main.js';`);
  renameSync(`${entry}.partial`, entry);
  const earlier = readdirSync(folder).filter((each) => /^\d+$/.test(each) && each !== name);
  for (const old of earlier.toSorted().slice(0, -BUILDS_KEPT)) rmSync(join(folder, old), { recursive: true });
}

/** Writes `main.js`, `command-line.js`, the child programs and their chunks to `folder`, which must be inside the project. */
export function bundleCommands(folder: string, plugins: readonly Plugin[] = []): Promise<void> {
  return bundlePrograms(folder, ['core/cli/main.ts', 'core/cli/command-line.ts'], { codeSplitting: { groups: chunks } }, plugins);
}

/** Bundles the entry files, and the child programs that they start. The children have their own chunks, so they load less. */
export async function bundlePrograms(
  folder: string,
  entries: readonly string[],
  output: OutputOptions = {},
  plugins: readonly Plugin[] = [],
): Promise<void> {
  await writeBundle(folder, entries, output, plugins);
  await writeBundle(folder, childPrograms, { chunkFileNames: 'child-[name]-[hash].js' }, plugins);
}

async function writeBundle(folder: string, entries: readonly string[], output: OutputOptions, plugins: readonly Plugin[]): Promise<void> {
  const bundle = await rolldown({
    input: entries.map((file) => join(root, file)),
    cwd: root,
    platform: 'node',
    preserveEntrySignatures: 'allow-extension',
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    external: (id, importer = '') => importer.startsWith(core) && isPackage(id) && !bundledPackages.test(id),
    // Let the bundler drop this copy of `ws`. It is imported only by an ethers provider that Vouchsafe does not use.
    treeshake: { moduleSideEffects: [{ test: /node_modules.ws\b/, sideEffects: false }] },
    plugins: [sourceUrls(folder), bundledChildren(), plainHttp(), nativeBase64(), precomputedJson(), ...plugins],
  });
  await bundle.write({ dir: folder, format: 'esm', comments: { jsdoc: false }, ...output });
  await bundle.close();
}

function isPackage(id: string): boolean {
  return !isAbsolute(id) && !/^(?:\.|\0|node:)/.test(id);
}

/** Lets each module keep the URL of its source file, from which it finds programs and data files. */
function sourceUrls(folder: string): Plugin {
  return {
    name: 'source-urls',
    transform: {
      filter: { id: /\.ts$/, code: 'import.meta.url' },
      handler(code, id) {
        const source = JSON.stringify(relative(folder, id).replaceAll(sep, '/'));
        return code.replaceAll('import.meta.url', `new URL(${source}, import.meta.url).href`);
      },
    },
  };
}

/** Makes a bundle start its child processes from its own folder. */
function bundledChildren(): Plugin {
  const handler = (code: string) => `${code}startProgramsFrom(import.meta.dirname);`;
  return { name: 'bundled-children', transform: { filter: { id: /own-process\.ts$/ }, handler } };
}

/** Replaces json-fields.ts with its precomputed data, so that a command does not build the JSON schemas of all commands when it starts. */
function precomputedJson(): Plugin {
  const handler = () => `export const jsonPlans = JSON.parse(${JSON.stringify(JSON.stringify(jsonPlans))});`;
  return { name: 'precomputed-json', load: { filter: { id: /cli.json.json-fields\.ts$/ }, handler } };
}

/** Importing `node:http` reads all its exports, and `WebSocket` loads Node's whole fetch client. This plugin reads only the used ones. */
function plainHttp(): Plugin {
  return {
    name: 'plain-http',
    resolveId: { filter: { id: /^(?:node:)?http$/ }, handler: () => '\0plain-http.cjs' },
    load: { filter: { id: /plain-http\.cjs$/ }, handler: () => "module.exports = process.getBuiltinModule('node:http');" },
  };
}

/**
 * Makes mcl-wasm decode its WebAssembly with `Buffer`, instead of one slow callback per byte.
 * If the expected code is not found, the package is left unchanged.
 */
function nativeBase64(): Plugin {
  const slow = 'Uint8Array.from(atob(wasmBase64), function (c) { return c.charCodeAt(0); })';
  return {
    name: 'native-base64',
    transform: { filter: { id: /mcl_c\.js$/ }, handler: (code) => code.replace(slow, "Buffer.from(wasmBase64, 'base64')") },
  };
}

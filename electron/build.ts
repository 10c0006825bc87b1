/**
 * Builds what must be there before a window is: the pages with Vite, the sandboxed preload scripts as CommonJS, the icons, and main as one
 * file (docs/decisions/main-is-one-file.md). The services need no build: Electron's Node runs their TypeScript as it is.
 *
 * An app that runs meanwhile goes on: each folder is replaced when it is complete, and the parts that the running app may still load stay
 * in it for a day. With `--package` they do not.
 */
import { cpSync, existsSync, linkSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import react from '@vitejs/plugin-react';
import { type RolldownOutput, rolldown } from 'rolldown';
import { build, type Plugin } from 'vite';
import { contract, events, secretContract } from './ipc-contract.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
/** `main` is as deep below the root as electron/main is, so that main finds the root from either (places.ts). */
const folders = {
  main: join(root, 'build', 'main'),
  icons: join(root, 'build', 'app', 'icons'),
  preload: join(root, 'build', 'app', 'preload'),
  pages: join(root, 'build', 'app', 'renderer'),
} as const;
const dayMs = 86_400_000;
/** What main loads later and from its source: the command line, which has main's place when there is no window, and the prover. */
const runFromSource = /[\\/]core[\\/](?:cli[\\/]command-line|adapters[\\/]proving[\\/]prover-process)\.ts$/;

if (import.meta.main) {
  await requireKnownInputs(await buildMain());
  buildIcons();
  await buildPreloadScripts();
  // For test/tidy/window-modules.test.ts.
  writeFileSync(join(root, 'build', 'window-modules.json'), JSON.stringify(await buildPages()));
}

/** Bundles main. Gives the files that it is made of. With `debugging` a debugger shows their lines. */
export async function buildMain({ debugging = false } = {}): Promise<string[]> {
  const dir = begin(folders.main);
  const bundle = await rolldown({
    input: join(root, 'electron', 'main', 'main.ts'),
    platform: 'node',
    external: (id) => ['electron', 'electron-updater', '@node-rs/argon2'].includes(id) || runFromSource.test(id),
  });
  const { output } = await bundle.write({
    dir,
    format: 'esm',
    entryFileNames: '[name].js',
    chunkFileNames: '[name]-[hash].js',
    sourcemap: debugging,
  });
  await bundle.close();
  settle(folders.main, '.');
  return modulesOf(output);
}

/** The tray's icon in two densities, by the names that Electron looks for, and the windows' own on Linux. */
function buildIcons(): void {
  const dir = begin(folders.icons);
  for (const [size, name] of Object.entries({ 24: 'tray', 48: 'tray@2x', 256: 'window' }))
    cpSync(join(root, 'resources', 'icons', 'linux', `${size}x${size}.png`), join(dir, `${name}.png`));
  settle(folders.icons);
}

/** Bundles the preload scripts. */
export async function buildPreloadScripts(): Promise<void> {
  const dir = begin(folders.preload);
  /** A bridge asks the contract for its names alone, and a page's first frame waits for the bridge: it gets no schemas, which take long to make. */
  const namesOfContract = {
    name: 'names-of-contract',
    load: (id: string) =>
      id === join(root, 'electron', 'ipc-contract.ts')
        ? Object.entries({ contract, events, secretContract })
            .map(
              ([table, entries]) =>
                `export const ${table} = ${JSON.stringify(Object.fromEntries(Object.keys(entries).map((name) => [name, true])))};`,
            )
            .join('\n')
        : null,
  };
  for (const file of readdirSync(join(root, 'electron', 'preload'))) {
    const input = join(root, 'electron', 'preload', file);
    const bundle = await rolldown({ input, platform: 'node', external: ['electron'], plugins: [namesOfContract] });
    await bundle.write({ dir, format: 'cjs', entryFileNames: '[name].cjs' });
    await bundle.close();
  }
  settle(folders.preload);
}

/** Builds the pages, with further plugins of Vite. Gives the files that they are made of. */
export async function buildPages(plugins: readonly Plugin[] = []): Promise<string[]> {
  const built = await build({
    root: join(root, 'renderer'),
    base: './',
    configFile: false,
    logLevel: 'warn',
    plugins: [react(), ...plugins],
    build: {
      outDir: begin(folders.pages),
      emptyOutDir: true,
      target: 'chrome148',
      // Everything comes from app://, where a data: URL of the build would need its own permission.
      assetsInlineLimit: 0,
      // Chunks come from the disk, so their number and size matter less than over a network.
      chunkSizeWarningLimit: 2048,
      rolldownOptions: {
        input: { main: join(root, 'renderer', 'index.html'), secret: join(root, 'renderer', 'secret.html') },
        // An icon is a few lines; a request for each would be most of what a window waits for.
        output: { codeSplitting: { groups: [{ name: 'icons', test: /lucide-react/ }] } },
      },
    },
  });
  settle(folders.pages, 'assets');
  return modulesOf((built as RolldownOutput).output);
}

function modulesOf(output: RolldownOutput['output']): string[] {
  return output.flatMap((chunk) => (chunk.type === 'chunk' ? chunk.moduleIds : []));
}

/** The folder in which the new version of another is made: empty. */
function begin(folder: string): string {
  rmSync(`${folder}.new`, { recursive: true, force: true });
  return `${folder}.new`;
}

/** Replaces a folder by its new version. The files in `parts` have names that no other version uses for something else. */
function settle(folder: string, parts?: string): void {
  const earlier = parts === undefined ? undefined : join(folder, parts);
  const kept = earlier !== undefined && existsSync(earlier) && !process.argv.includes('--package') ? readdirSync(earlier) : [];
  for (const name of kept) {
    const [source, target] = [join(folder, parts as string, name), join(`${folder}.new`, parts as string, name)];
    if (!existsSync(target) && Date.now() - statSync(source).mtimeMs < dayMs) linkSync(source, target);
  }
  rmSync(`${folder}.old`, { recursive: true, force: true });
  if (existsSync(folder)) renameSync(folder, `${folder}.old`);
  renameSync(`${folder}.new`, folder);
  rmSync(`${folder}.old`, { recursive: true, force: true });
}

/** The set-up runs this program when one of the files that it knows has changed: it must know all that main is made of. */
async function requireKnownInputs(modules: readonly string[]): Promise<void> {
  const steps = (await import(new URL('../scripts/setup/build-steps.mjs', import.meta.url).href)) as { inputsOf(step: string): string[] };
  const known = new Set(steps.inputsOf('windows').map((file) => join(root, file)));
  const unknown = modules.filter((file) => file.startsWith(root) && !file.includes('node_modules') && !known.has(file));
  if (unknown.length > 0) throw new Error(`scripts/setup/build-steps.mjs must count these as inputs of the windows: ${unknown.join(', ')}`);
}

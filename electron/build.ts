/**
 * The build script of the desktop app. It builds the pages, the sandboxed preload scripts, the icons and Electron's main process into
 * `build/`. With `--package`, it also bundles the command line. The app's background services are bundled separately, by build-services.ts.
 */
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import react from '@vitejs/plugin-react';
import { type RolldownOutput, rolldown } from 'rolldown';
import { build, type Plugin } from 'vite';
import { bundleCommands } from '../core/cli/build.ts';
import { begin, settle } from './build-output.ts';
import { contract, events, secretContract } from './ipc-contract.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
/** build/main and electron/main are both two levels below the project root, so folders.ts finds the root from either folder. */
const folders = {
  main: join(root, 'build', 'main'),
  icons: join(root, 'build', 'app', 'icons'),
  preload: join(root, 'build', 'app', 'preload'),
  pages: join(root, 'build', 'app', 'renderer'),
} as const;
/**
 * Matches the modules that stay out of the main bundle, because the main process loads their source files on demand: the command line, and
 * the processes for proving, the ceremony, the key share keeper and data sources.
 */
const runFromSource = /[\\/]core[\\/](?:cli[\\/]command-line|(?:\w+[\\/])+(?:prover|ceremony|keeper|source)-process)\.ts$/;

if (import.meta.main) {
  await requireKnownInputs(await buildMain());
  if (process.argv.includes('--package')) await bundleCommands(join(folders.main, 'cli'));
  buildIcons();
  await buildPreloadScripts();
  // test/tidy/window-modules.test.ts reads this file.
  writeFileSync(join(root, 'build', 'window-modules.json'), JSON.stringify(await buildPages()));
}

/** Bundles the main process, and returns the paths of the bundled source files. `debugging` adds source maps. */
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

/** Builds the Linux window icon and the tray icon. Electron finds the tray icon's two resolutions by their file names. */
function buildIcons(): void {
  const dir = begin(folders.icons);
  for (const [size, name] of Object.entries({ 24: 'tray', 48: 'tray@2x', 256: 'window' }))
    cpSync(join(root, 'resources', 'icons', 'linux', `${size}x${size}.png`), join(dir, `${name}.png`));
  settle(folders.icons);
}

export async function buildPreloadScripts(): Promise<void> {
  const dir = begin(folders.preload);
  /**
   * Gives the preload scripts only the channel names from ipc-contract.ts, without the schemas.
   * Creating the schemas would delay the page's first frame.
   */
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

/** Builds the pages and returns the paths of the bundled source files. `plugins` are additional Vite plugins. */
export async function buildPages(plugins: readonly Plugin[] = []): Promise<string[]> {
  // With another NODE_ENV, Vite would bundle React's development build. It runs effects twice, so a redirect can undo a later navigation.
  process.env.NODE_ENV = 'production';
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
      // Do not inline assets, because the Content Security Policy would then have to allow `data:` URLs.
      assetsInlineLimit: 0,
      // The app loads chunks from the disk, not over a network, so their number and size matter little.
      chunkSizeWarningLimit: 2048,
      rolldownOptions: {
        input: { main: join(root, 'renderer', 'index.html'), secret: join(root, 'renderer', 'secret.html') },
        // Put all icons into one chunk. Icons are tiny, so separate requests for them would take up most of the load time.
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

/**
 * Checks that the set-up script lists every source file of the main process as an input of this build.
 * A change to an unlisted file would not trigger a rebuild.
 */
async function requireKnownInputs(modules: readonly string[]): Promise<void> {
  const steps = (await import(new URL('../scripts/setup/build-steps.mjs', import.meta.url).href)) as { inputsOf(step: string): string[] };
  const known = new Set(steps.inputsOf('windows').map((file) => join(root, file)));
  const unknown = modules.filter((file) => file.startsWith(root) && !file.includes('node_modules') && !known.has(file));
  if (unknown.length > 0) throw new Error(`scripts/setup/build-steps.mjs must count these as inputs of the windows: ${unknown.join(', ')}`);
}

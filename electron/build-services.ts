/**
 * Bundles the programs that the desktop app runs in Electron's utility processes.
 * Bundling makes them start faster, which matters because "Try with sample data" starts 14 of them, and a packaged app has no compile
 * cache. `npm run dev` runs them from source instead (scripts/dev/in-app.mjs).
 */
import { fileURLToPath } from 'node:url';
import { bundlePrograms } from '../core/cli/build.ts';
import { begin, settle } from './build-output.ts';
import { serviceKind } from './views.ts';

const folder = fileURLToPath(new URL('../build/services', import.meta.url));
/** The service `front` needs no program of its own. It exists only as part of a node, so the `node-role` program always runs it. */
const programs = [...serviceKind.exclude(['front']).options, 'node-role', 'unseal', 'backup', 'connection-test'];

await bundlePrograms(
  begin(folder),
  programs.map((name) => `electron/processes/${name}.ts`),
);
settle(folder, '.');

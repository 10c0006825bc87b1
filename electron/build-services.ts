/**
 * Bundles the programs of the app's utility processes. The sample starts 14 of them, and a packaged app has no compile cache.
 * `npm run dev` runs them from source instead (scripts/dev/in-app.mjs).
 */
import { fileURLToPath } from 'node:url';
import { bundlePrograms } from '../core/cli/build.ts';
import { begin, settle } from './build-output.ts';
import { serviceKind } from './views.ts';

const folder = fileURLToPath(new URL('../build/services', import.meta.url));
/** A front exists only in a node, so it always runs as `node-role`. */
const programs = [...serviceKind.exclude(['front']).options, 'node-role', 'unseal', 'backup', 'connection-test'];

await bundlePrograms(
  begin(folder),
  programs.map((name) => `electron/processes/${name}.ts`),
);
settle(folder, '.');

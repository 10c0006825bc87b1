/** Writes the install scripts and shell completions for the Linux packages. electron-builder.yml expects them in build/linux. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { buildFolder, projectRoot } from '../setup/places.mjs';

export function makeLinuxFiles() {
  const folder = path.join(buildFolder, 'linux');
  mkdirSync(folder, { recursive: true });
  // Append our script to electron-builder's script instead of replacing that script, which sets up Chromium's sandbox and AppArmor.
  for (const name of ['after-install', 'after-remove']) {
    const parts = [`node_modules/app-builder-lib/templates/linux/${name}.tpl`, `scripts/package/linux/${name}.sh`];
    writeFileSync(path.join(folder, `${name}.sh`), parts.map((file) => readFileSync(path.join(projectRoot, file), 'utf8')).join('\n\n'));
  }
  for (const shell of ['bash', 'zsh', 'fish']) {
    const script = execFileSync(process.execPath, ['core/cli/main.ts', 'completion', shell], { cwd: projectRoot });
    writeFileSync(path.join(folder, `completion.${shell}`), script);
  }
}

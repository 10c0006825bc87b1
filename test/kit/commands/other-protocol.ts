/** Bundles this command line with another protocol number. It then stands in for an older or a newer release. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { protocol } from '../../../core/base/release.ts';
import { bundleCommands } from '../../../core/cli/build.ts';
import { projectRoot } from '../../tidy/project.ts';

/** Returns the folder for `Run.bundle`, which is deleted when the test ends. */
export async function bundleWithProtocol(other: number): Promise<string> {
  const folder = mkdtempSync(join(projectRoot, 'build', 'other-protocol-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const handler = (code: string) => code.replace(`protocol = ${protocol};`, `protocol = ${other};`);
  await bundleCommands(folder, [{ name: 'other-protocol', transform: { filter: { id: /base.release\.ts$/ }, handler } }]);
  return folder;
}

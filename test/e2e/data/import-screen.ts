/** Steps on the import screen that several files share. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '../kit/app.ts';
import { hands, running } from '../kit/journey.ts';
import { settled } from '../kit/settled.ts';

export const dropData = 'Drop files or a folder here';

/** Opens the screen at `route` afresh, by way of Home. */
export async function reopen(route: string): Promise<void> {
  for (const hash of ['#/', `#${route}`]) {
    await running.window.evaluate((target) => location.assign(target), hash);
    await settled(running.window);
  }
}

/** Opens the import screen, and discards the files of its draft. */
export async function openImport(): Promise<void> {
  await reopen('/datasets/import');
  const other = hands.button('Other files');
  const zone = running.window.getByText(dropData).first();
  await zone.or(other).first().waitFor();
  if (await other.isVisible()) await other.click();
  await zone.waitFor();
}

/** Writes a file into a new folder, and returns its path. */
export function file(name: string, content: string | Uint8Array): string {
  const path = join(newFolder(), name);
  writeFileSync(path, content);
  return path;
}

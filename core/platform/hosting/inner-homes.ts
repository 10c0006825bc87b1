/** Finds homes inside the folder of a profile, network or node, without opening them. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '../system/atomic-file.ts';

/** Matches the subfolders that can contain the home of a delegate, a validator or a storage node. */
const innerHome = /^(?:delegate|validators|(?:validator|proxy)-[\d-]+)$/;

/** Returns the homes that contain `file`. The result can include `folder` itself. */
export async function homesWith(folder: string, file: string): Promise<string[]> {
  const homes = existsSync(join(folder, file)) ? [folder] : [];
  for (const entry of (await readdir(folder, { withFileTypes: true }).catch(unlessMissing)) ?? [])
    if (!entry.isFile() && innerHome.test(entry.name)) homes.push(...(await homesWith(join(folder, entry.name), file)));
  return homes;
}

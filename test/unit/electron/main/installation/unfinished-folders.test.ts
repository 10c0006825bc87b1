/**
 * The app marks a new folder as unfinished until the folder is listed in the installation state. At the next start, the app removes each
 * folder that is still marked and is not listed.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { clearUnfinished, whileMaking } from '../../../../../electron/main/installation/unfinished-folders.ts';

let parent: string;
beforeEach(() => {
  parent = join(mkdtempSync(join(tmpdir(), 'unfinished-')), 'profiles');
});
afterEach(() => rmSync(join(parent, '..'), { recursive: true }));

const nothingToUndo = async () => undefined;
function fill(id: string): void {
  mkdirSync(join(parent, id), { recursive: true });
  writeFileSync(join(parent, id, 'data'), 'of somebody');
}

test('a new folder loses its unfinished mark if its set-up succeeds, and is removed if the set-up fails', async () => {
  await whileMaking(join(parent, 'made'), async () => fill('made'), nothingToUndo);
  const undone: string[] = [];
  const fail = async () => {
    fill('failed');
    throw new Error('the disk is full');
  };
  await expect(whileMaking(join(parent, 'failed'), fail, async () => undone.push('stopped'))).rejects.toThrow('the disk is full');
  expect([readdirSync(parent), undone]).toEqual([['made'], ['stopped']]);
});

test('at start-up, the app removes only folders that are marked as unfinished and are not listed', async () => {
  await clearUnfinished(parent, []); // No folder exists yet.
  // The app was killed while it created the folder `begun`. It was also killed after it had listed `known`, but before it removed that
  // folder's mark. The folder `old` is neither marked nor listed.
  for (const id of ['begun', 'known', 'old']) fill(id);
  for (const id of ['begun', 'known', 'never-there']) writeFileSync(join(parent, `${id}.unfinished`), '');
  await clearUnfinished(parent, ['known']);
  expect(readdirSync(parent).sort()).toEqual(['known', 'old']);
  expect(readdirSync(join(parent, 'known'))).toEqual(['data']);
});

test('if both the set-up and its clean-up fail, the next start removes the folder', async () => {
  const fail = async () => {
    fill('failed');
    throw new Error('the service does not stop');
  };
  await expect(whileMaking(join(parent, 'failed'), fail, fail)).rejects.toThrow('does not stop');
  await clearUnfinished(parent, []);
  expect(readdirSync(parent)).toEqual([]);
});

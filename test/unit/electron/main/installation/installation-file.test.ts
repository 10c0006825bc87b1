/**
 * Tests the settings files of the main process. Only the user who owns the files can read them, and writes are atomic. The app ignores
 * errors in the file that stores the window position, because losing that position is harmless.
 */

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { emptyInstallation } from '../../../../../electron/main/installation/installation.ts';
import { openInstallationFile } from '../../../../../electron/main/installation/installation-file.ts';
import { chosenTheme, readSavedBounds, readSavedScreen, saveWindowState } from '../../../../../electron/main/windows/window-state-file.ts';
import { shownMode } from '../../../../kit/runner/file-mode.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'vouchsafe-installation-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const place = { x: 1, y: 2, width: 1280, height: 820, maximized: false };

test('the installation state can be saved and read back, and a disk error is reported', () => {
  const { store, unreadable } = openInstallationFile(folder);
  expect(unreadable).toBeNull();
  expect(store.read()).toBeUndefined();
  store.write(emptyInstallation);
  expect(openInstallationFile(folder).store.read()).toEqual(emptyInstallation);
  expect(statSync(join(folder, 'installation.json')).mode & 0o777).toBe(shownMode(0o600));
  const occupied = join(folder, 'file');
  writeFileSync(occupied, '');
  expect(() => openInstallationFile(occupied)).toThrow(expect.objectContaining({ code: 'DISK_NOT_WRITABLE' }));
});

test('the window position is saved, and a malformed or unwritable file is ignored', () => {
  saveWindowState(folder, place, '');
  expect(readSavedBounds(folder)).toEqual(place);
  for (const text of ['{"main": ', 'null', '{"main": null}', '{"main": {"x": "1"}}', JSON.stringify({ main: { ...place, width: 1 } })]) {
    writeFileSync(join(folder, 'window.json'), text);
    expect(readSavedBounds(folder)).toBeUndefined();
  }
  const occupied = join(folder, 'file');
  saveWindowState(occupied, place, '');
  expect(readSavedBounds(occupied)).toBeUndefined();
});

test('the chosen theme can be read before the app is ready', () => {
  expect(chosenTheme(folder)).toBe('system');
  const { store } = openInstallationFile(folder);
  store.write({ ...emptyInstallation, settings: { ...emptyInstallation.settings, theme: 'dark' } });
  expect(chosenTheme(folder)).toBe('dark');
});

test('the window keeps its screen, but not the name of the open item', () => {
  const file = join(folder, 'window.json');
  saveWindowState(folder, { x: 0, y: 0, width: 1280, height: 820, maximized: false }, 'app://vouchsafe/index.html#/feeds/sources/press');
  expect(readSavedScreen(folder)).toBe('#/feeds');
  expect(readFileSync(file, 'utf8')).not.toContain('press');
  for (const text of ['{}', 'null', '{"screen":7}', '{"screen":"/../secret.html"}']) {
    writeFileSync(file, text);
    expect(readSavedScreen(folder)).toBe('');
  }
});

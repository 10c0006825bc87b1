/**
 * If the set-up of a clone cannot download Electron, it installs a third party's build (scripts/setup/electron-runtime.mjs).
 * That build could read every key that the app opens, so the app runs on it as a trial, with its own data folder and keychain entry.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { app } from 'electron';
import type { AppView } from '../views.ts';

/** The version of the third party's build. A test compares it with the set-up. */
const fallbackVersion = '42.0.0';

/** The value 1 lets the third party's build open the user's real data. */
export const trustVariable = 'VOUCHSAFE_TRUST_ELECTRON_FALLBACK';

export const trustsFallback = () => process.env[trustVariable] === '1';
export const isTrial = () => process.versions.electron === fallbackVersion && !trustsFallback();

/** Returns the data folder outside a trial. It does not ask Electron for this path, because Electron would create the folder. */
export function realFolder(): string {
  return resolve(app.commandLine.getSwitchValue('user-data-dir') || join(app.getPath('appData'), 'Vouchsafe'));
}

/** Call this before anything uses the data folder or the keychain. */
export function chooseProfile(): void {
  // Electron names the keychain entry after the app.
  app.setName(isTrial() ? 'Vouchsafe Trial' : 'Vouchsafe');
  if (isTrial()) app.setPath('userData', `${realFolder()}-trial`);
}

export function describeTrial(): AppView['trial'] {
  return isTrial() ? { hasRealProfile: existsSync(join(realFolder(), 'installation.json')), trustVariable } : null;
}

/** Paths of the app's own files and of the user's data. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ServiceKind } from '../views.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The folder with the built HTML pages. The `app://` protocol serves files only from this folder. */
export const rendererFolder = join(root, 'build', 'app', 'renderer');
export const sampleFile = join(root, 'resources', 'sample', 'machine-temperature.csv');

/** Returns the path of an icon. Electron itself finds the icon's high-resolution version in the same folder. */
export function iconFile(name: 'tray' | 'window'): string {
  return join(root, 'build', 'app', 'icons', `${name}.png`);
}

export function preloadScript(window: 'main' | 'secret'): string {
  return join(root, 'build', 'app', 'preload', `${window}.cjs`);
}

/** Returns the entry file of a utility process. */
export function serviceProgram(kind: ServiceKind | 'node-role' | 'unseal' | 'backup' | 'connection-test'): string {
  return join(root, 'build', 'services', `${kind}.js`);
}

export function userFolders(userData: string) {
  return {
    profiles: join(userData, 'profiles'),
    profile: (id: string) => join(userData, 'profiles', id),
    drafts: (profileId: string | null) => join(userData, ...(profileId === null ? [] : ['profiles', profileId]), 'drafts'),
    networks: join(userData, 'networks'),
    network: (id: string) => join(userData, 'networks', id),
    validators: join(userData, 'validators'),
    validator: (id: string) => join(userData, 'validators', id),
    artifacts: join(userData, 'artifacts'),
    sample: join(userData, 'sample'),
    sampleFleet: (networkId: string) => join(userData, 'sample', networkId),
  };
}
export type UserFolders = ReturnType<typeof userFolders>;

/** Stores the installation's state with electron-store, and turns disk failures into errors for the user. */
import { join } from 'node:path';
import Store from 'electron-store';
import { writingTo } from './disk.ts';
import { type InstallationState, type InstallationStore, setAside, setAsideIfUnreadable } from './installation.ts';

/**
 * Opens the installation file. An unreadable file is renamed, and its new name is returned in `unreadable`.
 * @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export function openInstallationFile(userData: string): { readonly store: InstallationStore; readonly unreadable: string | null } {
  const path = join(userData, 'installation.json');
  const unreadable = writingTo(userData, () => setAsideIfUnreadable(path, Date.now()));
  // Only the current user of the operating system may read the file, because it holds the encrypted key to all secrets (sealing-key.ts).
  const file = writingTo(
    userData,
    () => new Store<{ state?: InstallationState }>({ name: 'installation', cwd: userData, configFileMode: 0o600 }),
  );
  const store = {
    read: () => file.get('state'),
    write: (state: InstallationState) => writingTo(userData, () => file.set('state', state)),
    setAside: () => writingTo(userData, () => setAside(path, 'locked', Date.now())),
  };
  return { store, unreadable };
}

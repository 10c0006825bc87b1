/** Adapts Electron's safeStorage to {@link SystemKeychain}, and runs passphrase encryption in a separate process. */
import { safeStorage } from 'electron';
import type { PassphraseSealing, SystemKeychain } from './sealing-key.ts';
import { askOnce } from './short-lived-service.ts';

const backends: Partial<Record<NodeJS.Platform, string>> = { darwin: 'keychain', win32: 'dpapi' };

/** Returns the system's keychain. `available` says whether the keychain can protect a secret right now. */
export function systemKeychain(): SystemKeychain {
  const backend = process.platform === 'linux' ? safeStorage.getSelectedStorageBackend() : (backends[process.platform] ?? 'unknown');
  return {
    // On Linux without a keyring, Chromium falls back to `basic_text`. That backend is not secure, because its password is hard-coded.
    available: safeStorage.isEncryptionAvailable() && backend !== 'basic_text' && backend !== 'unknown',
    backend,
    seal: (text) => safeStorage.encryptString(text),
    open: (sealed) => safeStorage.decryptString(Buffer.from(sealed)),
  };
}

/** Runs Argon2id in a separate process, because Argon2id would block the event loop of the main process. */
export const passphraseSealing: PassphraseSealing = {
  seal: (passphrase, key) => askOnce('unseal', 'seal', { passphrase, key }),
  open: (passphrase, sealed) => askOnce('unseal', 'open', { passphrase, sealed: new Uint8Array(sealed) }),
};

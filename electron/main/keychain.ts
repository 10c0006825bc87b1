/** Adapts Electron's safeStorage to {@link SystemKeychain}, and runs passphrase encryption in a separate process. */
import { safeStorage } from 'electron';
import type { PassphraseSealing, SystemKeychain } from './sealing-key.ts';
import { askOnce } from './short-lived-service.ts';

const backends: Partial<Record<NodeJS.Platform, string>> = { darwin: 'keychain', win32: 'dpapi' };

/** Returns the keychain with its current availability. */
export function systemKeychain(): SystemKeychain {
  const backend = process.platform === 'linux' ? safeStorage.getSelectedStorageBackend() : (backends[process.platform] ?? 'unknown');
  return {
    // `basic_text`, the fallback on Linux without a keyring, is not secure: its password is hard-coded in Chromium.
    available: safeStorage.isEncryptionAvailable() && backend !== 'basic_text' && backend !== 'unknown',
    backend,
    seal: (text) => safeStorage.encryptString(text),
    open: (sealed) => safeStorage.decryptString(Buffer.from(sealed)),
  };
}

/** Runs Argon2id in a separate process, because it would block main's event loop. */
export const passphraseSealing: PassphraseSealing = {
  seal: (passphrase, key) => askOnce('unseal', 'seal', { passphrase, key }),
  open: (passphrase, sealed) => askOnce('unseal', 'open', { passphrase, sealed: new Uint8Array(sealed) }),
};

/** Adapts Electron's safeStorage to {@link SystemKeychain}, and runs passphrase encryption in a separate process. */
import { safeStorage } from 'electron';
import { askOnce } from '../services/short-lived-service.ts';
import type { PassphraseSealing, SystemKeychain } from './sealing-key.ts';

const backends: Partial<Record<NodeJS.Platform, string>> = { darwin: 'keychain', win32: 'dpapi' };

/** Returns the system's keychain. `available` says whether the keychain can protect a secret right now. */
export async function systemKeychain(): Promise<SystemKeychain> {
  const backend = keychainBackend();
  return {
    available: backend !== 'basic_text' && backend !== 'unknown' && (await encryptsSecretly()),
    backend,
    seal: (text) => safeStorage.encryptStringAsync(text),
    open: async (sealed) => (await safeStorage.decryptStringAsync(Buffer.from(sealed))).result,
  };
}

export function keychainBackend(): string {
  return process.platform === 'linux' ? safeStorage.getSelectedStorageBackend() : (backends[process.platform] ?? 'unknown');
}

/**
 * If a Linux keyring is locked or missing, Chromium encrypts with a public password, and still reports the keyring as its backend.
 * Only the ciphertext's prefix `v10` reveals this. On macOS and Windows, the same prefix stands for the real keychain.
 */
async function encryptsSecretly(): Promise<boolean> {
  try {
    const probe = await safeStorage.encryptStringAsync('probe');
    return process.platform !== 'linux' || probe.toString('latin1', 0, 3) !== 'v10';
  } catch {
    return false; // the system has no keychain, or the user denied access
  }
}

/** Runs Argon2id in a separate process, because Argon2id would block the event loop of the main process. */
export const passphraseSealing: PassphraseSealing = {
  seal: (passphrase, key) => askOnce('unseal', 'seal', { passphrase, key }),
  open: (passphrase, sealed) => askOnce('unseal', 'open', { passphrase, sealed: new Uint8Array(sealed) }),
};

/**
 * The sealing key: 32 random bytes that protect the secrets of every profile, network and validator in this installation. The stored
 * key is encrypted with the system's keychain, a passphrase, or both (docs/spec/app.md).
 * Invariant: the unencrypted key exists only in memory. The app never overwrites a stored key that it cannot decrypt.
 */
import { randomBytes } from 'node:crypto';
import { AppError, isAppError } from '../../../core/base/app-error.ts';
import { fromHex, isHex, toHex } from '../../../core/base/bytes.ts';
import { type Sentence, say } from '../../../core/base/sentence.ts';
import type { KeychainRecord } from '../installation/installation.ts';

/** The operating system's keychain, which the app accesses through Electron's `safeStorage`. */
export interface SystemKeychain {
  /**
   * Whether a secure keychain exists. The Linux fallback `basic_text` is not secure, because it encrypts with a publicly known password.
   */
  readonly available: boolean;
  readonly backend: string;
  seal(text: string): Promise<Uint8Array>;
  /** Decrypts `sealed`. @throws the system's error if `sealed` was not encrypted by this keychain */
  open(sealed: Uint8Array): Promise<string>;
}

/**
 * Encrypts and decrypts the sealing key with a passphrase.
 * The work runs in a separate process, because Argon2id would block the main process for half a second.
 */
export interface PassphraseSealing {
  seal(passphrase: string, key: Uint8Array): Promise<Uint8Array>;
  /** @throws AppError `SEALED_WRONG_PASSPHRASE`, `SEALED_DAMAGED` */
  open(passphrase: string, sealed: Uint8Array): Promise<Uint8Array>;
}

export type KeychainMode = Exclude<KeychainRecord['mode'], 'none'>;

/** Chooses how a new installation protects its sealing key. */
export function modeFor(system: SystemKeychain, withPassphrase: boolean): KeychainMode {
  if (!system.available) return 'passphrase';
  return withPassphrase ? 'keychain-and-passphrase' : 'keychain';
}

export function createSealingKey(): Uint8Array {
  return randomBytes(32);
}

/** Encrypts the sealing key for storage. `passphrase` must be null for the mode `keychain`, and must be set for the other modes. */
export async function sealKey(
  system: SystemKeychain,
  sealing: PassphraseSealing,
  mode: KeychainMode,
  key: Uint8Array,
  passphrase: string | null,
): Promise<KeychainRecord> {
  if (mode === 'keychain') return { mode, sealed: (await system.seal(toHex(key))).toBase64() };
  if (passphrase === null) throw new TypeError('this mode needs a passphrase');
  const sealed = await sealing.seal(passphrase, key);
  return { mode, sealed: (mode === 'passphrase' ? sealed : await system.seal(toHex(sealed))).toBase64() };
}

/**
 * Decrypts the stored sealing key.
 * @throws AppError `SEALED_WRONG_PASSPHRASE`
 * @throws AppError `KEYCHAIN_RESET` if the keychain cannot decrypt the key
 * @throws AppError `KEYCHAIN_UNAVAILABLE` if the keychain is missing
 */
export async function openKey(
  system: SystemKeychain,
  sealing: PassphraseSealing,
  record: Exclude<KeychainRecord, { mode: 'none' }>,
  passphrase: string | null,
): Promise<Uint8Array> {
  const sealed = Buffer.from(record.sealed, 'base64');
  if (record.mode === 'keychain') return parseKey(await decryptWithKeychain(system, sealed));
  if (passphrase === null) throw new TypeError('this mode needs a passphrase');
  const document = record.mode === 'passphrase' ? sealed : parseHex(await decryptWithKeychain(system, sealed));
  try {
    return await sealing.open(passphrase, document);
  } catch (error) {
    throw isAppError(error, 'SEALED_DAMAGED') ? keychainReset() : error;
  }
}

/**
 * Checks that the keychain can decrypt the stored record. Call this function before asking the user for the passphrase.
 * @throws AppError `KEYCHAIN_RESET`, `KEYCHAIN_UNAVAILABLE`
 */
export async function requireSystemOpens(system: SystemKeychain, record: KeychainRecord): Promise<void> {
  if (record.mode === 'keychain-and-passphrase') await decryptWithKeychain(system, Buffer.from(record.sealed, 'base64'));
}

async function decryptWithKeychain(system: SystemKeychain, sealed: Uint8Array): Promise<string> {
  if (!system.available) throw keychainUnavailable(system);
  try {
    return await system.open(sealed);
  } catch (cause) {
    // Electron's errors have no codes. Only the message tells a locked keychain from a wrong key.
    throw String(cause).includes('temporarily unavailable') ? keychainUnavailable(system) : keychainReset(cause, system);
  }
}

function keychainUnavailable({ backend }: SystemKeychain): AppError {
  return new AppError(
    'KEYCHAIN_UNAVAILABLE',
    {
      what: say`The system's keychain, which holds the key to your data, cannot be reached (${backend}).`,
      consequence: 'Your data is intact and stays locked.',
      remedy: withDesktopAdvice(
        say`Unlock the system's keychain and start Vouchsafe again. Or restore your profile from your recovery phrase or a backup.`,
        backend,
      ),
    },
    { data: { backend } },
  );
}

function keychainReset(cause?: unknown, system?: SystemKeychain): AppError {
  return new AppError(
    'KEYCHAIN_RESET',
    {
      what: "The system's keychain was reset or replaced, and cannot unlock the key to your data.",
      consequence: 'The data on this machine is intact, but nothing can open it without that key. Nothing was changed.',
      remedy: withDesktopAdvice(
        say`Restore the system's old keychain. Or restore your profile from your 24 words or a backup.`,
        system?.backend,
      ),
    },
    cause === undefined ? {} : { cause },
  );
}

/** On Linux, Electron chooses the keychain by the desktop: KWallet on KDE, and the Secret Service on most others. */
function withDesktopAdvice(remedy: Sentence, backend = ''): Sentence {
  if (!/^(?:gnome_libsecret|kwallet\d?|basic_text)$/.test(backend)) return remedy;
  return say`If you have changed your desktop, for example from GNOME to KDE, the key is still in the old desktop's keychain. Log in to that desktop again. Or quit Vouchsafe, and start it with \`--password-store=kwallet6\` if the old desktop was KDE Plasma 6, \`--password-store=kwallet5\` for Plasma 5, or \`--password-store=gnome-libsecret\` for any other. If you have not changed it: ${remedy}`;
}

function parseKey(text: string): Uint8Array {
  const key = parseHex(text);
  if (key.length !== 32) throw keychainReset();
  return key;
}

function parseHex(text: string): Uint8Array {
  if (!isHex(text)) throw keychainReset();
  return fromHex(text);
}

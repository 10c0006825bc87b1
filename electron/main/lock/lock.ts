/**
 * Locks and unlocks the desktop app (docs/spec/app.md, "Locking"). One key, the sealing key, encrypts all secrets of the installation.
 * Unlocking decrypts that key with the system's keychain, a passphrase, or both, and locking erases it from memory.
 * The main process holds the key only while the app is unlocked, or briefly to start background services without the user.
 * It passes the key to each service that it starts.
 */

import { AppError, cancelled, isAppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import type { SecretPurpose } from '../../ipc-contract.ts';
import type { Installation, InstallationState } from '../installation/installation.ts';
import type { Acceptance } from '../windows/secret-window.ts';
import { askForKey, askUntilValid, passphraseProblem } from './phrase-checks.ts';
import {
  createSealingKey,
  modeFor,
  openKey,
  type PassphraseSealing,
  requireSystemOpens,
  type SystemKeychain,
  sealKey,
} from './sealing-key.ts';

export interface LockPorts {
  readonly system: () => Promise<SystemKeychain>;
  readonly sealing: PassphraseSealing;
  ask(purpose: SecretPurpose, accept: Acceptance): Promise<boolean>;
  /** Called once the key is available. */
  unlocked(): void;
  /** Cancels any open prompt for a passphrase or another secret. */
  dismiss(): void;
  /** Stops the processes that hold the user's keys. The sealing key is already erased, so none of these processes can restart. */
  locking(): Promise<void>;
  /** Stops the services that keep running while the app is locked. Called before {@link Lock.startOver} empties the installation. */
  leaving(): Promise<void>;
  changed(): void;
  wait(ms: number): Promise<void>;
}

/** The number of wrong passphrases in a row before a delay starts. Each further failure doubles the delay. */
const attemptsWithoutDelay = 3;
const retryDelayMs = { first: 1000, max: 30_000 } as const;

export class Lock {
  readonly #installation: Installation;
  readonly #ports: LockPorts;
  #key: Uint8Array | undefined;
  /** Holds the sealing key during {@link startUnattended}, while the app still counts as locked. */
  #startKey: Uint8Array | undefined;
  /** The number of wrong passphrases since the last correct one, counted across all windows. */
  #wrong = 0;
  readonly #mutex = createQueue();

  constructor(installation: Installation, ports: LockPorts) {
    this.#installation = installation;
    this.#ports = ports;
  }

  get state(): 'unlocked' | 'locked' | 'first-start' {
    if (this.#installation.state.keychain.mode === 'none') return 'first-start';
    return this.#key === undefined ? 'locked' : 'unlocked';
  }

  /** Returns a copy of the key, for a service's configuration. @throws AppError `LOCKED` */
  key(): Uint8Array {
    if (this.#key === undefined)
      throw new AppError('LOCKED', {
        what: 'Vouchsafe is locked.',
        consequence: 'Nothing was done and nothing was changed.',
        remedy: 'Unlock it and try again.',
      });
    return new Uint8Array(this.#key);
  }

  /** Like {@link key}, but also works during {@link startUnattended}. Use it only for services that may run while the app is locked. */
  serviceKey(): Uint8Array {
    return this.#startKey === undefined ? this.key() : new Uint8Array(this.#startKey);
  }

  /**
   * Runs `start` if the user wants the app to continue unattended, and the keychain alone opens the key. The app stays locked.
   * @throws the AppError of `openKey`
   */
  async startUnattended(start: () => Promise<unknown>): Promise<void> {
    const { keychain, settings } = this.#installation.state;
    if (!settings.continueUnattended || keychain.mode !== 'keychain') return;
    const key = await openKey(await this.#ports.system(), this.#ports.sealing, keychain, null);
    this.#startKey = key;
    try {
      await start();
    } finally {
      key.fill(0);
      this.#startKey = undefined;
    }
  }

  /**
   * Creates the sealing key and stores it encrypted. Null postpones the user's choice, and uses the keychain alone if there is one.
   * If the key exists, the call only applies a postponed choice.
   */
  begin(withPassphrase: boolean | null): Promise<void> {
    return this.#mutex(async () => {
      const { keychain, settings } = this.#installation.state;
      if (this.state === 'first-start') {
        this.#setPostponed(withPassphrase === null);
        const key = createSealingKey();
        await this.#protect(key, await this.#ports.system(), withPassphrase === true);
        this.#unlockWith(key);
      } else if (this.#key !== undefined && settings.isKeyChoicePostponed && withPassphrase !== null) {
        // A passphrase that exists must not be replaced without asking for it.
        if (withPassphrase && keychain.mode === 'keychain') await this.#protect(this.#key, await this.#ports.system(), true);
        this.#setPostponed(false);
      }
    });
  }

  #setPostponed(isKeyChoicePostponed: boolean): void {
    this.#installation.update({ settings: { ...this.#installation.state.settings, isKeyChoicePostponed } });
  }

  /** Asks for the passphrase if one is set. @throws the AppError of `openKey`, or an AbortError if the user cancels */
  unlock(): Promise<void> {
    return this.#mutex(async () => {
      if (this.state !== 'locked') return;
      this.#unlockWith(await this.#openWithPassphrase(true));
    });
  }

  /**
   * Unlocks with the key that `find` returns, and protects that key with a new passphrase. The key and all data stay the same.
   * The only change is one atomic write, so after a crash either the old or the new passphrase works.
   * @throws the error of `find`, or an AbortError if the user cancels
   */
  recover(find: () => Promise<Uint8Array>): Promise<void> {
    return this.#mutex(async () => {
      if (this.state !== 'locked') return;
      const key = await find();
      try {
        await this.#protect(key, await this.#ports.system(), this.#installation.state.keychain.mode !== 'keychain');
      } catch (error) {
        key.fill(0);
        throw error;
      }
      this.#unlockWith(key);
    });
  }

  /**
   * Returns whether the user may replace the locked installation with an empty one. That needs no secret.
   * It is refused if the keychain alone can unlock the app, because the key is then not lost.
   */
  async mayStartOver(): Promise<boolean> {
    if (this.state !== 'locked') return false;
    return this.#installation.state.keychain.mode !== 'keychain' || !(await this.#systemOpens());
  }

  /**
   * Closes any open passphrase prompt, and then erases the key from memory.
   * If the prompt stayed open, this call would wait for it, and would lock the app right after the user unlocked it.
   */
  async lock(): Promise<void> {
    if (this.state === 'first-start') return;
    this.#ports.dismiss();
    await this.#mutex(() => this.#eraseKey());
  }

  /** Runs `work` if the app is locked. An unlock waits for it. */
  ifLocked(work: () => Promise<void>): Promise<void> {
    return this.#mutex(async () => {
      if (this.state === 'locked') await work();
    });
  }

  async #eraseKey(): Promise<void> {
    if (this.state !== 'unlocked') return;
    this.#key?.fill(0);
    this.#key = undefined;
    this.#ports.changed();
    await this.#ports.locking();
  }

  /**
   * Starts an empty installation if {@link mayStartOver} allows it. Nothing is deleted: the data folders stay, and the old
   * installation file is renamed. Returns that file's new name.
   * @throws AppError `KEY_NOT_LOST`
   */
  startOver(): Promise<string> {
    return this.#mutex(async () => {
      if (!(await this.mayStartOver())) throw notLost();
      await this.#ports.leaving();
      return this.#installation.beginAnew();
    });
  }

  /**
   * Undoes {@link startOver}: the `earlier` installation replaces the empty one, and stays locked.
   * @throws AppError `INSTALLATION_NOT_EMPTY`
   */
  goBack(earlier: InstallationState): Promise<void> {
    return this.#mutex(async () => {
      const { profiles, networks, validators } = this.#installation.state;
      if (profiles.length + networks.length + validators.length > 0) throw notEmpty();
      await this.#eraseKey();
      this.#installation.update(earlier);
    });
  }

  async isPassphrase(text: string): Promise<boolean> {
    const record = this.#installation.state.keychain;
    if (record.mode === 'none' || record.mode === 'keychain') return false;
    try {
      (await openKey(await this.#ports.system(), this.#ports.sealing, record, text)).fill(0);
      return true;
    } catch (error) {
      if (isAppError(error, 'SEALED_WRONG_PASSPHRASE')) return false;
      throw error;
    }
  }

  /** Asks for the old passphrase, if any, and for a new one. Returns false if the user cancels. */
  changePassphrase(): Promise<boolean> {
    return this.#mutex(async () => this.#protectAnew(await this.#ports.system(), true));
  }

  /** Removes the passphrase, so only the system's keychain protects the key. @throws AppError `KEYCHAIN_UNAVAILABLE` */
  removePassphrase(): Promise<boolean> {
    return this.#mutex(async () => {
      const system = await this.#ports.system();
      if (!system.available)
        throw new AppError('KEYCHAIN_UNAVAILABLE', {
          what: 'This system has no keychain, so Vouchsafe needs a passphrase to protect your key.',
          consequence: 'The passphrase stays as it is.',
          remedy: 'Set up a keyring (GNOME Keyring or KWallet) and start Vouchsafe again.',
        });
      return this.#protectAnew(system, false);
    });
  }

  /** Decrypts the stored key. If a passphrase is set, the user must enter it. @throws AppError `PASSPHRASE_FORGOTTEN` */
  async #openWithPassphrase(offersRecovery = false): Promise<Uint8Array> {
    const record = this.#installation.state.keychain;
    if (record.mode === 'none') throw new TypeError('there is no key yet');
    const system = await this.#ports.system();
    if (record.mode === 'keychain') return openKey(system, this.#ports.sealing, record, null);
    await requireSystemOpens(system, record);
    return askForKey(this.#ports.ask, { kind: 'unlock', offersRecovery }, async (text) => {
      // The prompt's button for a forgotten passphrase submits an empty text, which is never a valid passphrase.
      if (offersRecovery && text === '') throw forgotten();
      await this.#ports.wait(tryDelayMs(this.#wrong));
      try {
        const key = await openKey(system, this.#ports.sealing, record, text);
        this.#wrong = 0;
        return key;
      } catch (error) {
        if (!isAppError(error, 'SEALED_WRONG_PASSPHRASE')) throw error;
        this.#wrong++;
        const problem = say`This is not the passphrase. Check capital letters and the keyboard layout, and try again.`;
        return this.#wrong > attemptsWithoutDelay ? say`${problem} Each further wrong attempt increases the waiting time.` : problem;
      }
    });
  }

  /** Whether the system's keychain can still decrypt what it encrypted. The passphrase is not checked. */
  async #systemOpens(): Promise<boolean> {
    const record = this.#installation.state.keychain;
    const system = await this.#ports.system();
    try {
      if (record.mode === 'keychain') (await openKey(system, this.#ports.sealing, record, null)).fill(0);
      else await requireSystemOpens(system, record);
      return true;
    } catch (error) {
      if (isAppError(error, 'KEYCHAIN_RESET') || isAppError(error, 'KEYCHAIN_UNAVAILABLE')) return false;
      throw error;
    }
  }

  /** Stores `key` encrypted, and first asks for a new passphrase if one is needed. @throws an AbortError if the user cancels */
  async #protect(key: Uint8Array, system: SystemKeychain, withPassphrase: boolean): Promise<void> {
    const mode = modeFor(system, withPassphrase);
    const purpose = { kind: 'new-passphrase', reason: mode === 'passphrase' ? 'no-keychain' : 'wanted' } as const;
    const passphrase = mode === 'keychain' ? null : await askUntilValid(this.#ports.ask, purpose, passphraseProblem);
    if (mode !== 'keychain' && passphrase === null) throw cancelled();
    this.#installation.update({ keychain: await sealKey(system, this.#ports.sealing, mode, key, passphrase) });
  }

  /** Returns false if the user cancels. */
  async #protectAnew(system: SystemKeychain, withPassphrase: boolean): Promise<boolean> {
    try {
      await this.#protect(await this.#openWithPassphrase(), system, withPassphrase);
      return true;
    } catch (error) {
      if (error instanceof DOMException && error.name === 'AbortError') return false;
      throw error;
    }
  }

  #unlockWith(key: Uint8Array): void {
    this.#key = key;
    this.#ports.unlocked();
    this.#ports.changed();
  }
}

function forgotten(): AppError {
  return new AppError('PASSPHRASE_FORGOTTEN', {
    what: 'Vouchsafe is locked.',
    consequence: 'Nothing was changed.',
    remedy: 'Unlock it with your 24 words or a backup.',
  });
}

function notLost(): AppError {
  return new AppError('KEY_NOT_LOST', {
    what: 'A new key is not needed, because the key to your data still exists.',
    consequence: 'Nothing was changed.',
    remedy: 'Unlock Vouchsafe.',
  });
}

function notEmpty(): AppError {
  return new AppError('INSTALLATION_NOT_EMPTY', {
    what: 'Vouchsafe cannot go back to your earlier data, because you have added a profile, network or validator since you started over.',
    consequence: 'Nothing was changed.',
    remedy: 'To go back anyway, follow "Back up and restore" in Help.',
  });
}

/** Returns the delay before the next passphrase is checked, after `wrong` failures. */
export function tryDelayMs(wrong: number): number {
  return wrong < attemptsWithoutDelay ? 0 : Math.min(retryDelayMs.max, retryDelayMs.first * 2 ** (wrong - attemptsWithoutDelay));
}

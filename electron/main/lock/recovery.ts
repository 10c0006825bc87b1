/**
 * Recovers the sealing key, which encrypts all of the app's secrets, for a user who has lost the passphrase or the keychain
 * (docs/spec/app.md, "Recovery"). Each profile and hosted network has a data folder, its home. A home stores spare keys: encrypted copies
 * of the sealing key that the recovery phrase or a backup can open. A short-lived process tries to open them. This module writes nothing.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AppError, isAppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import { type SpareKind, spareKeyFile } from '../../../core/platform/home/spare-key-file.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import type { SecretPurpose } from '../../ipc-contract.ts';
import type { UserFolders } from '../folders.ts';
import type { Installation } from '../installation/installation.ts';
import type { Acceptance } from '../windows/secret-window.ts';
import { askForKey, phraseProblem } from './phrase-checks.ts';

export type SpareRequest = { readonly homes: string[] } & ({ phrase: string } | { file: string; passphrase: string });

export interface RecoveryPorts {
  readonly installation: Installation;
  readonly appFolders: UserFolders;
  ask(purpose: SecretPurpose, accept: Acceptance): Promise<boolean>;
  /**
   * Tries to open the homes' spare keys with a phrase or a backup.
   * Returns the sealing key, or null if the secret belongs to none of the homes.
   */
  openSpare(request: SpareRequest): Promise<Uint8Array | null>;
}

export class Recovery {
  readonly #ports: RecoveryPorts;

  constructor(ports: RecoveryPorts) {
    this.#ports = ports;
  }

  /** Says which kinds of spare keys exist. A home gets them when it is first opened. */
  ways(): Record<SpareKind, boolean> {
    const has = (kind: SpareKind) => this.#homes().some((home) => existsSync(join(home, spareKeyFile(kind))));
    return { phrase: has('phrase'), backup: has('backup') };
  }

  /**
   * Asks for a recovery phrase until it matches a profile on this computer, and returns the sealing key.
   * @throws an AbortError if the user cancels
   */
  byPhrase(): Promise<Uint8Array> {
    return askForKey(this.#ports.ask, { kind: 'enter-phrase' }, async (phrase) => {
      const found = (await phraseProblem(phrase)) ?? (await this.#ports.openSpare({ homes: this.#homes(), phrase }));
      return found ?? say`These words belong to no profile on this computer. Try the words of another profile, or a backup.`;
    });
  }

  /**
   * Asks for a backup's passphrase, and returns the sealing key. The backup's data is not restored.
   * @throws AppError `BACKUP_NOT_FROM_HERE`, or an AbortError
   */
  byBackup(file: string): Promise<Uint8Array> {
    return askForKey(this.#ports.ask, { kind: 'backup-passphrase', fresh: false }, async (passphrase) => {
      try {
        const key = await this.#ports.openSpare({ homes: this.#homes(), file, passphrase });
        if (key === null) throw notFromHere();
        return key;
      } catch (error) {
        if (!isAppError(error, 'BACKUP_WRONG_PASSPHRASE')) throw error;
        return say`This is not the passphrase. Check capital letters and the keyboard layout, and try again.`;
      }
    });
  }

  /**
   * Returns the homes that the installation lists.
   * Folders left from before "Start over" are excluded, because they have another sealing key.
   */
  #homes(): string[] {
    const { installation, appFolders } = this.#ports;
    const { profiles, networks } = installation.state;
    const operatorOf = (id: string) => networkFolders(appFolders.network(id), { proxies: 0, groups: [] }).operator;
    return [...profiles.map(({ id }) => appFolders.profile(id)), ...networks.map(({ id }) => operatorOf(id))];
  }
}

function notFromHere(): AppError {
  return new AppError('BACKUP_NOT_FROM_HERE', {
    what: 'This backup belongs to no profile or network on this computer.',
    consequence: 'Vouchsafe stays locked. Nothing was changed.',
    remedy: 'Choose a backup that you saved on this computer, or use your 24 words.',
  });
}

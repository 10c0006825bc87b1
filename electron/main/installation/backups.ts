/**
 * Saves and restores backups in the desktop app. A backup is one file with its own passphrase.
 * It holds the home (the folder of keys and data) of a user's profile, or of a network that this app hosts.
 * This class asks the user for the file and the passphrase, and a short-lived process does the work. Services keep running during a backup.
 */

import { rm } from 'node:fs/promises';
import { basename, dirname, extname } from 'node:path';
import { cancelled } from '../../../core/base/app-error.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import { readSchedule } from '../../../core/network/company/backup-schedule.ts';
import { clearInterruptedRestores } from '../../../core/platform/home/interrupted-restores.ts';
import type { CallContext, Handlers } from '../../../core/platform/hosting/link.ts';
import type { RequestOf, ResponseOf, SecretPurpose } from '../../ipc-contract.ts';
import { askUntilValid, passphraseProblem } from '../lock/phrase-checks.ts';
import type { MainPorts } from '../main-ports.ts';
import type { Networks } from '../networks/networks.ts';
import type { Copies } from '../profiles/copies.ts';
import { delegateHome, delegateKey } from '../profiles/delegate-key.ts';
import type { Delegates } from '../profiles/delegates.ts';
import { type Profiles, summaryResponse, vaultId } from '../profiles/profiles.ts';
import { askOnce } from '../services/short-lived-service.ts';
import { newLocalId } from '../services/tasks.ts';
import type { Acceptance } from '../windows/secret-window.ts';
import { requireBackupFolder } from './disk.ts';

export interface BackupPorts extends MainPorts {
  readonly networks: Networks;
  readonly profiles: Profiles;
  readonly delegates: Delegates;
  readonly copies: Copies;
  key(): Uint8Array;
  ask(purpose: SecretPurpose, accept: Acceptance): Promise<boolean>;
  askWhereToSave(suggestion: string): Promise<string | null>;
}

export class Backups {
  readonly #ports: BackupPorts;
  /** Runs profile backups one at a time, because each needs temporary room for its delegate's data. */
  readonly #mutex = createQueue();

  constructor(ports: BackupPorts) {
    this.#ports = ports;
  }

  /** Backs up the active profile, together with its delegate (the second home, which runs its feeds and subscriptions). */
  async save({ readings }: RequestOf<'backup.save'>, context: CallContext): Promise<ResponseOf<'backup.save'>> {
    const { installation, profiles, delegates, appFolders } = this.#ports;
    const id = profiles.activeId();
    const homes = () => ({ ...this.#home(appFolders.profile(id)), ...(delegates.has(id) && this.#delegate(id)), readings });
    const saved = await this.#mutex(() => this.#save(installation.profile(id).name, homes, context));
    if (saved.saved) installation.updateProfile(id, { lastBackupAtMs: Date.now() });
    return saved;
  }

  async saveNetwork(id: string, context: CallContext): Promise<ResponseOf<'ownNetwork.saveBackup'>> {
    const { installation, networks, appFolders } = this.#ports;
    const copyLedger = ({ folder }: { readonly folder: string }) => networks.copyLedger(id, folder);
    const saved = await this.#save(networks.nameOf(id), () => this.#home(appFolders.network(id)), context, { copyLedger });
    if (saved.saved) installation.updateNetwork(id, { lastBackupAtMs: Date.now() });
    return saved;
  }

  /** Sets or changes a network's backup schedule. A new schedule asks for its folder and passphrase. */
  async schedule({ networkId, newFolder, ...rhythm }: RequestOf<'ownNetwork.setSchedule'>, askForFolder: () => Promise<string | null>) {
    const { networks, log } = this.#ports;
    const home = networks.homeOf(networkId);
    const before = await readSchedule(home);
    const folder = before === null || newFolder ? await askForFolder() : before.folder;
    if (folder !== null) await requireBackupFolder(folder);
    const passphrase = folder !== null && before === null ? await this.#passphrase(true) : null;
    if (folder === null || (before === null && passphrase === null)) return { saved: false };
    await askOnce('backup', 'schedule', { ...this.#home(home), ...rhythm, folder, passphrase }, { log });
    await networks.followSchedule(networkId);
    return { saved: true };
  }

  async #save(name: string, homes: () => object, context: CallContext, handlers: Handlers = {}): Promise<ResponseOf<'backup.save'>> {
    const file = await this.#ports.askWhereToSave(`${name.replaceAll(/[^\p{L}\p{N} _-]/gu, '')}.vouchsafe-backup`);
    if (file !== null) await requireBackupFolder(dirname(file));
    const passphrase = file === null ? null : await this.#passphrase(true);
    if (file === null || passphrase === null) return { saved: false, bytes: 0 };
    const request = { ...homes(), file, passphrase };
    const { bytes } = await askOnce<{ bytes: number }>('backup', 'save', request, { ...context, log: this.#ports.log, handlers });
    return { saved: true, bytes };
  }

  /** Restores a backup file. The file's content decides whether the result is a new profile or a local network. */
  async restore(file: string, context: CallContext): Promise<ResponseOf<'backup.restore'>> {
    const { networks, appFolders, log } = this.#ports;
    this.#ports.key();
    const passphrase = await this.#passphrase(false);
    if (passphrase === null) throw cancelled();
    const id = newLocalId();
    const request = { ...this.#home(appFolders.profile(id)), ...this.#delegate(id), network: appFolders.network(id), file, passphrase };
    type Restored = { groups: number[] | null; createdAtMs: number };
    const { groups, createdAtMs } = await askOnce<Restored>('backup', 'restore', request, { ...context, log });
    if (groups === null) return this.#takeIn(id, file, createdAtMs);
    try {
      await networks.takeIn(id, groups, createdAtMs);
      this.#ports.installation.updateNetwork(id, { restoredFromMs: createdAtMs });
    } catch (error) {
      await rm(appFolders.network(id), { recursive: true, force: true });
      throw error;
    }
    await networks.start(id, context);
    return { networkId: id };
  }

  /** Adds a restored profile folder to the installation, and makes that profile active. */
  async #takeIn(profileId: string, file: string, lastBackupAtMs: number): Promise<{ readonly profileId: string }> {
    const { services, profiles, appFolders } = this.#ports;
    try {
      const vault = await profiles.startVault(profileId);
      const { roles, isStandalone } = summaryResponse.parse(await services.call(vault, 'summary', {}));
      const name = basename(file, extname(file)).slice(0, 80);
      const network = await profiles.networkFields(profileId);
      profiles.add({ id: profileId, name, ...network, roles: isStandalone ? ['owner'] : roles, lastBackupAtMs });
    } catch (error) {
      await services.stop(vaultId(profileId));
      await rm(appFolders.profile(profileId), { recursive: true, force: true });
      throw error;
    }
    if (this.#ports.delegates.has(profileId)) await this.#ports.delegates.of(profileId);
    // The delegate sells from copies of the profile's datasets.
    // The backup read the two homes at different moments, so they may disagree about which copies exist.
    await this.#ports.copies.reconcile(profileId);
    return { profileId };
  }

  /** Removes the leftovers of an interrupted restore. Call it once at startup. */
  async clearInterrupted(): Promise<void> {
    const { profiles, networks } = this.#ports.appFolders;
    for (const folder of [profiles, networks]) await clearInterruptedRestores(folder);
  }

  #home(home: string) {
    return { home, key: this.#ports.key(), artifactFolder: this.#ports.appFolders.artifacts };
  }

  #delegate(profile: string) {
    const { home, key } = this.#home(this.#ports.appFolders.profile(profile));
    return { delegate: { home: delegateHome(home), key: delegateKey(key, profile) } };
  }

  #passphrase(fresh: boolean): Promise<string | null> {
    return askUntilValid(this.#ports.ask, { kind: 'backup-passphrase', fresh }, passphraseProblem);
  }
}

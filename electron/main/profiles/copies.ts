/**
 * Lets a profile keep selling datasets while the app is locked (docs/spec/app.md, "Selling while locked").
 * Locking stops the vault, the process that holds the profile's keys and datasets.
 * The delegate, a background process with its own data folder (home), can keep running, so it gets a copy of each dataset that it should
 * sell. This module hands over and deletes those copies, and keeps the records of both processes consistent.
 */
import { createKeyedQueue } from '../../../core/base/task-queue.ts';
import { type CallContext, viewOfError } from '../../../core/platform/hosting/link.ts';
import type { Copied } from '../../../core/trade/datasets/copy-records.ts';
import type { Installation } from '../installation/installation.ts';
import type { Services } from '../services/supervisor.ts';
import type { Delegates } from './delegates.ts';
import type { Profiles } from './profiles.ts';

export interface CopyPorts {
  readonly services: Pick<Services, 'call'>;
  readonly installation: Installation;
  readonly profiles: Pick<Profiles, 'startVault'>;
  readonly delegates: Pick<Delegates, 'has' | 'of' | 'fundedSale'>;
  log(line: string): void;
}

interface Sale {
  readonly datasetId: string;
  readonly price: bigint;
}

export class Copies {
  readonly #ports: CopyPorts;
  readonly #mutexOf = createKeyedQueue<string>();
  /** The sales that are being set up, and may therefore be missing from the delegate's reports. */
  readonly #starting = new Set<Sale>();

  constructor(ports: CopyPorts) {
    this.#ports = ports;
  }

  /**
   * Lists the profile's datasets of which a delegate has or had a copy. Only the vault is asked, so this does not wait for the delegate.
   */
  list(profile: string): Promise<Copied[]> {
    return this.#askVault(profile, 'copiedDatasets', {});
  }

  /** Runs `publish` once the delegate has a copy and the coins for its deposits. Call this only with the owner's consent. */
  async sell<Result>(profile: string, sale: Sale, { signal }: CallContext, publish: () => Promise<Result>): Promise<Result> {
    this.#starting.add(sale);
    try {
      // The mutex prevents a deletion between granting the copy and taking it.
      await this.#mutexOf(profile, async () =>
        this.#askDelegate(profile, 'takeCopy', await this.#askVault(profile, 'grantCopy', sale.datasetId)),
      );
      signal.throwIfAborted();
      const { limit } = await this.#askVault<{ limit: string }>(profile, 'listing.deposits', {});
      await this.#askDelegate(profile, 'listing.limitDeposits', { limit });
      return await this.#ports.delegates.fundedSale(profile, sale.price, publish);
    } finally {
      this.#starting.delete(sale);
      await this.reconcile(profile);
    }
  }

  /**
   * Turns on the setting "Keep running while locked", which needs the owner's consent.
   * Call it before {@link sell}, because the app may lock while the dataset is being recorded.
   */
  keepRunning(): void {
    const { installation } = this.#ports;
    if (!installation.state.settings.keepRunning) installation.update({ settings: { ...installation.state.settings, keepRunning: true } });
  }

  /**
   * Deletes the copies of the given datasets, and calls `deleteOwn` to delete the originals.
   * The delegate stores its decision to delete first, so a crash cannot leave a copy of a deleted dataset on sale.
   */
  async delete<Result>(profile: string, datasetIds: readonly string[], deleteOwn: () => Promise<Result>): Promise<Result> {
    const copyIds = await this.#mutexOf(profile, () => this.#askDelegate(profile, 'deleteCopies', datasetIds));
    const result = await deleteOwn();
    await this.#askDelegate(profile, 'finishDeletions', copyIds);
    await this.reconcile(profile);
    return result;
  }

  /**
   * Deletes all of the delegate's copies.
   * Call it before archiving a delegate's home, because later deletions would miss copies in that home.
   */
  async deleteAll(profile: string): Promise<void> {
    const datasetIds = (await this.list(profile)).map(({ datasetId }) => datasetId);
    if (datasetIds.length > 0) await this.delete(profile, datasetIds, async () => undefined);
  }

  /** Brings the vault and the delegate of every profile up to date with each other. Call this after each unlock. */
  async reconcileAll(): Promise<void> {
    for (const { id } of this.#ports.installation.state.profiles) if (this.#ports.delegates.has(id)) await this.reconcile(id);
  }

  /**
   * Reports the delegate's copies to the vault, deletes those that the vault reports as orphans, and suspends the listings of corrected
   * ones. A failure is only logged. The datasets then still count as on sale, and the next call repeats the steps.
   */
  reconcile(profile: string): Promise<void> {
    return this.#mutexOf(profile, async () => {
      const starting = [...this.#starting].map(({ datasetId }) => datasetId);
      const reports = this.#ports.delegates.has(profile) ? await this.#askDelegate(profile, 'reportCopies', {}) : [];
      const orphans = await this.#askVault<string[]>(profile, 'noteCopies', { reports, starting });
      if (orphans.length > 0) await this.#askDelegate(profile, 'deleteCopies', orphans);
      const corrected = (await this.list(profile)).flatMap(({ datasetId, isCorrected }) => (isCorrected ? datasetId : []));
      if (corrected.length === 0) return;
      if (this.#ports.delegates.has(profile)) await this.#askDelegate(profile, 'suspendCopies', corrected);
      await this.#askVault(profile, 'noteSuspended', corrected);
    }).catch((error: unknown) => this.#ports.log(`the copies were not compared: ${viewOfError(error).code}`));
  }

  async #askVault<Result>(profile: string, method: string, value: unknown): Promise<Result> {
    return this.#ports.services.call(await this.#ports.profiles.startVault(profile), method, value);
  }

  async #askDelegate(profile: string, method: string, value: unknown): Promise<unknown> {
    return this.#ports.services.call(await this.#ports.delegates.of(profile), method, value);
  }
}

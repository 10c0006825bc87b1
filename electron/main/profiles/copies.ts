/** Gives a profile's delegate the copies that it sells, and keeps both homes in step (docs/spec/app.md, "Selling while locked"). */
import { createKeyedQueue } from '../../../core/base/task-queue.ts';
import { viewOfError } from '../../../core/services/hosting/link.ts';
import type { Copied } from '../../../core/services/member/data/datasets/copy-records.ts';
import type { CallContext } from '../calls/call-routing.ts';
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
  /** The sales that the delegate may not report yet. */
  readonly #starting = new Set<Sale>();

  constructor(ports: CopyPorts) {
    this.#ports = ports;
  }

  /** Lists the profile's datasets that a delegate has or had. It does not wait for the delegate. */
  list(profile: string): Promise<Copied[]> {
    return this.#askVault(profile, 'copiedDatasets', {});
  }

  /** Runs `publish` once the delegate has a copy and the coins for its deposits. Call this only with the owner's consent. */
  async sell<Result>(profile: string, sale: Sale, { signal }: CallContext, publish: () => Promise<Result>): Promise<Result> {
    this.#starting.add(sale);
    try {
      // A deletion must not pass between these two steps.
      await this.#mutexOf(profile, async () =>
        this.#askDelegate(profile, 'takeCopy', await this.#askVault(profile, 'grantCopy', sale.datasetId)),
      );
      await this.exchangeOutlets(profile);
      signal.throwIfAborted();
      const { limit } = await this.#askVault<{ limit: string }>(profile, 'listing.deposits', {});
      await this.#askDelegate(profile, 'listing.limitDeposits', { limit });
      return await this.#ports.delegates.fundedSale(profile, sale.price, publish);
    } finally {
      this.#starting.delete(sale);
      await this.reconcile(profile);
    }
  }

  /** Turns "Keep running while locked" on with the owner's consent. Call it first, because the app may lock during a recording. */
  keepRunning(): void {
    const { installation } = this.#ports;
    if (!installation.state.settings.keepRunning) installation.update({ settings: { ...installation.state.settings, keepRunning: true } });
  }

  /** The delegate stores its decision first. After a crash, no copy of a deleted dataset is therefore on sale. */
  async delete<Result>(profile: string, datasetIds: readonly string[], deleteOwn: () => Promise<Result>): Promise<Result> {
    const copyIds = await this.#mutexOf(profile, () => this.#askDelegate(profile, 'deleteCopies', datasetIds));
    const result = await deleteOwn();
    await this.#askDelegate(profile, 'finishDeletions', copyIds);
    await this.reconcile(profile);
    return result;
  }

  /** A home that is put aside must keep no copy, because a later deletion would miss it. */
  async deleteAll(profile: string): Promise<void> {
    const datasetIds = (await this.list(profile)).map(({ datasetId }) => datasetId);
    if (datasetIds.length > 0) await this.delete(profile, datasetIds, async () => undefined);
  }

  /** Call this after each unlock. */
  async reconcileAll(): Promise<void> {
    for (const { id } of this.#ports.installation.state.profiles) {
      if (!this.#ports.delegates.has(id)) continue;
      await this.reconcile(id);
      await this.exchangeOutlets(id);
    }
  }

  /**
   * Tells each home which readings the other has sealed, or sent without a seal. Only a plan needs that before the first sealed share.
   * After a failure, a home goes by what it knew before. The vault's datasets thus do not depend on the delegate's process.
   */
  async exchangeOutlets(profile: string, { isForPlan = false } = {}): Promise<void> {
    if (!this.#ports.delegates.has(profile)) return;
    const vault = (method: string, value: unknown = {}) => this.#askVault(profile, method, value);
    const delegate = (method: string, value: unknown = {}) => this.#askDelegate(profile, method, value);
    try {
      if (!isForPlan && !(await vault('hasSeals')) && !(await delegate('hasSeals'))) return;
      await vault('noteOutlets', await delegate('reportOutlets'));
      await delegate('noteOutlets', await vault('reportOutlets'));
    } catch (error) {
      this.#ports.log(`the sealed and unsealed readings were not compared: ${viewOfError(error).code}`);
    }
  }

  /** Tells the vault what the delegate has. A failure is safe: the datasets go on counting as on sale. */
  reconcile(profile: string): Promise<void> {
    return this.#mutexOf(profile, async () => {
      const starting = [...this.#starting].map(({ datasetId }) => datasetId);
      const reports = this.#ports.delegates.has(profile) ? await this.#askDelegate(profile, 'reportCopies', {}) : [];
      const orphans = await this.#askVault<string[]>(profile, 'noteCopies', { reports, starting });
      if (orphans.length > 0) await this.#askDelegate(profile, 'deleteCopies', orphans);
    }).catch((error: unknown) => this.#ports.log(`the copies were not compared: ${viewOfError(error).code}`));
  }

  async #askVault<Result>(profile: string, method: string, value: unknown): Promise<Result> {
    return this.#ports.services.call(await this.#ports.profiles.startVault(profile), method, value);
  }

  async #askDelegate(profile: string, method: string, value: unknown): Promise<unknown> {
    return this.#ports.services.call(await this.#ports.delegates.of(profile), method, value);
  }
}

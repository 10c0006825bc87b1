/**
 * Lets several validators in one process share one open ledger, their database of blocks (docs/spec/ledger.md#the-shared-ledger).
 * The ledger is replaced if it is damaged, or if it was far behind and a fresh copy has arrived from peers.
 * Invariants: no validator runs while the ledger is opened, replaced or closed. Each replacement restarts every validator once.
 */

import { isAppError } from '../../base/app-error.ts';
import { once } from '../../base/once.ts';
import { createQueue } from '../../base/task-queue.ts';
import { genesisHash } from '../../ledger/genesis.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { setAsideDamaged } from '../../platform/ledger/ledger-folder.ts';
import { chooseLedger } from '../../platform/ledger/spare-ledgers.ts';
import { failureLog } from '../../platform/scheduler/service-scheduler.ts';
import { type Stoppable, stopAll } from '../../platform/scheduler/supervised-service.ts';
import { type LedgerSettings, type OpenLedger, openLedger } from './open-ledger.ts';
import type { LedgerCopyStorage } from './ports/snapshot-client.ts';

/** The requests that a running validator can make of its shared ledger. */
export interface LedgerControls {
  readonly copyLocation: LedgerCopyStorage;
  /** Restarts this validator alone. */
  readonly restart: () => void;
  /** Reports an error. Damage is repaired if possible. Any other error ends all validators of the ledger. */
  readonly onFailure: (error: unknown) => void;
}

/** A validator, as its ledger sees it. */
export interface LedgerUser {
  readonly settings: LedgerSettings;
  start(opened: OpenLedger, controls: LedgerControls): Promise<Stoppable>;
  onFailure(error: unknown): void;
}

const ledgersByKey = new Map<string, SharedLedger>();

/** Returns the shared ledger for these settings. Validators with the same chain and the same folders get the same object. */
export function ledgerFor({ sharedFolders, genesis }: LedgerSettings): SharedLedger {
  if (sharedFolders.length === 0) return new SharedLedger();
  const key = JSON.stringify([genesisHash(genesis), sharedFolders.toSorted()]);
  return ledgersByKey.getOrInsertComputed(key, () => new SharedLedger());
}

class SharedLedger {
  readonly #mutex = createQueue();
  /** The validators, in the order in which they joined. Only the first copies the ledger from peers. */
  readonly #users = new Set<LedgerUser>();
  readonly #running = new Map<LedgerUser, Stoppable>();
  #opened: OpenLedger | undefined;
  #hasFailed = false;

  /** Starts a validator. The first one opens the ledger. */
  join(user: LedgerUser): Promise<void> {
    return this.#mutex(async () => {
      if (this.#hasFailed) {
        // Start again with an empty list.
        // The earlier validators were notified of the failure, and their supervisors are about to stop them.
        this.#users.clear();
        this.#hasFailed = false;
        await this.#close();
      }
      this.#users.add(user);
      try {
        await this.#start(user).catch((error: unknown) => this.#repair(error));
      } catch (error) {
        await this.#remove(user);
        if (this.#running.size < this.#users.size) this.#fail(error);
        throw error;
      }
    });
  }

  /** Stops a validator. The last one closes the ledger. */
  leave(user: LedgerUser): Promise<void> {
    return this.#mutex(() => this.#remove(user));
  }

  /** Resolves when the restarts that are due have ended. */
  settled(): Promise<void> {
    return this.#mutex.idle();
  }

  async #remove(user: LedgerUser): Promise<void> {
    try {
      await this.#stop(user);
    } finally {
      this.#users.delete(user);
      if (this.#users.size === 0) await this.#close();
    }
  }

  async #start(user: LedgerUser): Promise<void> {
    this.#opened ??= await this.#open(user.settings);
    const opened = this.#opened;
    const controls: LedgerControls = {
      copyLocation: this.#copyLocation(user, opened),
      restart: once(async () => this.#schedule(opened, () => this.#restart(user))),
      onFailure: (error) => this.#schedule(opened, () => this.#repair(error)),
    };
    this.#running.set(user, await user.start(opened, controls));
  }

  async #stop(user: LedgerUser): Promise<void> {
    const running = this.#running.get(user);
    this.#running.delete(user);
    await running?.stop();
  }

  async #restart(user: LedgerUser): Promise<void> {
    if (!this.#users.has(user)) return;
    user.settings.log('The ledger has its lost blocks again. The validator restarts with it.');
    await this.#stop(user);
    await this.#start(user);
  }

  /**
   * Opens the best ledger folder. If it is damaged, moves it aside and chooses again.
   * Each folder is moved aside at most once, so the recursion ends.
   */
  async #open(settings: LedgerSettings): Promise<OpenLedger> {
    const { folder, sharedFolders, genesis, onEvent } = settings;
    const choice = await chooseLedger(folder, sharedFolders, genesisHash(genesis), failureLog(onEvent, 'ledger-unusable'));
    try {
      const opened: OpenLedger = await openLedger(settings, choice, (error) => this.#schedule(opened, () => this.#repair(error)));
      return opened;
    } catch (error) {
      if (!isRepairable(error, settings)) throw error;
      await setAside(choice.folder, error, onEvent);
      return this.#open(settings);
    }
  }

  async #close(): Promise<void> {
    const opened = this.#opened;
    const running = [...this.#running.values()];
    this.#opened = undefined;
    this.#running.clear();
    await stopAll(running).finally(() => opened?.close());
  }

  /** Restarts all validators with another ledger if `error` means damage. Throws `error` otherwise. */
  async #repair(error: unknown): Promise<void> {
    const opened = this.#opened;
    const [first] = this.#users;
    if (opened === undefined || first === undefined || !isRepairable(error, first.settings)) throw error;
    await this.#close();
    await setAside(opened.folder, error, first.settings.onEvent);
    await this.#startAll();
  }

  async #startAll(): Promise<void> {
    for (const user of this.#users) await this.#start(user);
  }

  #copyLocation(user: LedgerUser, opened: OpenLedger): LedgerCopyStorage {
    const { log } = user.settings;
    const isCopier = () => [...this.#users][0] === user;
    return {
      begin: async (isWanted) => {
        if (!isCopier()) return null;
        log('The ledger is far behind. The validator copies it from the others.');
        return opened.copyLocation.begin(isWanted);
      },
      discard: async () => {
        if (isCopier()) await opened.copyLocation.discard();
      },
      install: () => {
        opened.copyLocation.install();
        this.#schedule(opened, async () => {
          log('The copy of the ledger is complete. The validator restarts with it.');
          await this.#close();
          await this.#startAll();
        });
      },
    };
  }

  /** Queues `step`, but skips it if `opened` has been replaced meanwhile, because several validators may report the same damage. */
  #schedule(opened: OpenLedger, step: () => Promise<void>): void {
    void this.#mutex(async () => {
      if (this.#opened === opened && !this.#hasFailed) await step().catch((error: unknown) => this.#fail(error));
    });
  }

  #fail(error: unknown): void {
    this.#hasFailed = true;
    for (const user of this.#users) user.onFailure(error);
  }
}

function isRepairable(error: unknown, { replacesDamaged }: LedgerSettings): boolean {
  return replacesDamaged && isAppError(error, 'LEDGER_STORE_CORRUPT');
}

async function setAside(folder: string, damage: unknown, log: ServiceLog): Promise<void> {
  const keptIn = await setAsideDamaged(folder);
  if (keptIn === null) throw damage;
  log({ event: 'ledger-damaged', data: { keptIn } });
}

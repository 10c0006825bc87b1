/**
 * Creates, starts and funds the profiles' delegates (docs/spec/app.md). A delegate is a background process that collects, sells and buys
 * machine readings for a user's profile. It has its own data folder (its home) and its own coins. It is created when it is first needed,
 * and gets its coins from the vault, the process with the profile's keys. With the setting "Keep running while locked", a delegate
 * continues after the app locks.
 * Invariant: while the app is locked, the main process keeps no key except those that open the running delegates' homes.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { AppError, isAppError } from '../../../core/base/app-error.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import type { DelegateView } from '../../../core/features/delegates/operations/delegates.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import type { OperationName, RequestOf, ResponseOf } from '../../../core/platform/operations/table.ts';
import { renameDurably } from '../../../core/platform/system/atomic-file.ts';
import { sampleFile } from '../folders.ts';
import type { MainPorts } from '../main-ports.ts';
import type { Services } from '../services/supervisor.ts';
import { delegateHome, delegateId, delegateKey } from './delegate-key.ts';
import type { Profiles } from './profiles.ts';
import { type Entered, reserveOutOf, workingBalanceFor } from './working-balance.ts';

export interface DelegatePorts extends Omit<MainPorts, 'services'> {
  readonly services: Pick<Services, 'start' | 'stop' | 'stopKinds' | 'call'>;
  readonly profiles: Pick<Profiles, 'startVault'>;
  /** Returns a copy of the sealing key, which encrypts all of the app's secrets. @throws AppError `LOCKED` */
  key(): Uint8Array;
  onEvent(service: string, event: string, value: unknown): void;
  /** Called before an ended delegate's home is put aside. */
  beforeReplacing?(profile: string): Promise<void>;
}

export class Delegates {
  readonly #ports: DelegatePorts;
  /** The key of each started delegate. With it, the supervisor restarts a crashed delegate while the app is locked. */
  readonly #keys = new Map<string, Uint8Array>();
  readonly #making = createQueue();
  readonly #funding = createQueue();
  /** The dataset sales that are being set up. They need coins, but their delegates do not report them yet. */
  readonly #startingSales = new Set<{ readonly profile: string; readonly price: bigint }>();

  constructor(ports: DelegatePorts) {
    this.#ports = ports;
  }

  has(profile: string): boolean {
    return this.#isNoted(profile) || this.#hasHome(profile);
  }

  /** Returns the id of a profile's delegate. Makes and starts the delegate if needed. @throws AppError `LOCKED` */
  async of(profile: string): Promise<string> {
    if (!this.#isNoted(profile)) await this.#making(() => this.#make(profile));
    return this.#start(profile);
  }

  /** Starts the delegates that exist. Call it after each unlock. */
  async startAll(): Promise<void> {
    for (const { id } of this.#ports.installation.state.profiles) if (this.has(id)) await this.of(id).catch(() => undefined); // the service's state shows the error
  }

  async stop(profile: string): Promise<void> {
    this.#forgetKey(profile);
    await this.#ports.services.stop(delegateId(profile));
  }

  /**
   * Archives the home of a delegate that has ended, by renaming its folder. The next source or subscription creates a new delegate.
   * If the app crashes before the renaming, it finds the old home again, and the user repeats the step.
   * @throws AppError `DELEGATE_NOT_ENDED`
   */
  replace(profile: string): Promise<void> {
    const { installation, appFolders } = this.#ports;
    return this.#making(async () => {
      const { delegate } = installation.profile(profile);
      if (delegate === null) return;
      const delegateView = await this.#viewOf(profile);
      if (delegateView?.state !== 'ended') throw notEnded();
      await this.#ports.beforeReplacing?.(profile);
      installation.updateProfile(profile, { delegate: null });
      await this.stop(profile);
      const home = delegateHome(appFolders.profile(profile));
      if (existsSync(home)) await renameDurably(home, `${home}-ended-${delegateView.number}`);
    });
  }

  /** Ends the connections for browsing machines. They hold passwords, and no window needs them while the app is locked. */
  async endConnections(): Promise<void> {
    const failed = (error: unknown) => this.#ports.log(`no connection ended: ${viewOfError(error).code}`);
    await Promise.all([...this.#keys.keys()].map((profile) => this.#ask(delegateId(profile), 'source.disconnect', {}).catch(failed)));
  }

  async stopAll(): Promise<void> {
    for (const profile of [...this.#keys.keys()]) this.#forgetKey(profile);
    await this.#ports.services.stopKinds(['delegate']);
  }

  /**
   * Runs `work`, which adds, changes or ends a feed or a subscription.
   * `entered` is the price or budget that the user typed, and the delegate first gets the coins for it.
   * Afterwards the delegate returns the coins that it does not need. Call this only for a user's action, because it allows further top-ups.
   */
  funded<Result>(profile: string, entered: Entered | null, work: () => Promise<Result>): Promise<Result> {
    return this.#funding(async () => {
      try {
        if (entered !== null) await this.#provide(profile, entered);
        return await work();
      } finally {
        await this.#returnSurplus(profile);
      }
    });
  }

  /**
   * Like {@link funded}, but for the sale of a dataset.
   * Recording a dataset can take long, so `publish` runs outside the funding queue, where it does not block other changes.
   */
  async fundedSale<Result>(profile: string, price: bigint, publish: () => Promise<Result>): Promise<Result> {
    const sale = { profile, price };
    this.#startingSales.add(sale);
    try {
      await this.#funding(() => this.#provide(profile, { sale: price })).catch(explainDeposits);
      return await publish();
    } finally {
      this.#startingSales.delete(sale);
      await this.release(profile);
    }
  }

  /** Gets back the coins that the delegate does not need any more. */
  release(profile: string): Promise<void> {
    return this.#funding(() => this.#returnSurplus(profile));
  }

  async #provide(profile: string, entered: Entered): Promise<void> {
    await this.#balance(profile, entered);
    await this.#shareName(profile);
  }

  /**
   * Takes back the delegate's surplus coins. A failure is only logged, so it does not hide the result of the caller's work.
   * At worst the delegate keeps too many coins until the next change.
   */
  #returnSurplus(profile: string): Promise<void> {
    return this.#balance(profile, null).catch((error: unknown) => this.#ports.log(`no coins returned: ${viewOfError(error).code}`));
  }

  async #reserve(vault: string, workingBalance = 0n): Promise<bigint> {
    return reserveOutOf(workingBalance + BigInt(await this.#ports.services.call<string>(vault, 'coinsForDelegate', {})));
  }

  async #balance(profile: string, entered: Entered | null): Promise<void> {
    const { services, profiles } = this.#ports;
    const delegate = await this.of(profile);
    const vault = await profiles.startVault(profile);
    const delegateView = await this.#viewOf(profile);
    // A delegate that has ended gets no coins. No error is needed here, because the delegate itself reports why it cannot trade.
    if (delegateView?.state !== 'working') return;
    const starting = [...this.#startingSales].filter((sale) => sale.profile === profile).map(({ price }) => price);
    const commitments = {
      sales: [...starting, ...(await services.call<string[]>(delegate, 'salePrices', {})).map(BigInt)],
      feeds: await this.#ask(delegate, 'feed.list', {}),
      subscriptions: await this.#ask(delegate, 'subscription.list', { brief: true }),
    };
    const current = BigInt(delegateView.workingBalance);
    const targetBalance = workingBalanceFor(current, commitments, entered, await this.#reserve(vault, current));
    if (entered === null && targetBalance === current) return;
    await this.#ask(vault, 'delegate.change', { number: delegateView.number, workingBalance: String(targetBalance) });
    await services.call(delegate, 'keepOnly', String(targetBalance));
  }

  #ask<Name extends OperationName>(service: string, name: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
    return this.#ports.services.call(service, name, request);
  }

  /** Creates a profile's delegate. Every step is safe to repeat, and the installation file lists the delegate only once it has started. */
  async #make(profile: string): Promise<void> {
    if (this.#isNoted(profile)) return;
    const { services, installation } = this.#ports;
    const grant = this.#hasHome(profile) ? undefined : await this.#grant(profile);
    const service = await this.#start(profile, grant);
    installation.updateProfile(profile, { delegate: await services.call<string>(service, 'address', {}) });
    await this.#shareName(profile);
  }

  async #grant(profile: string): Promise<unknown> {
    const vault = await this.#ports.profiles.startVault(profile);
    // The delegate's name includes the profile's id.
    // A profile restored from its phrase has a new id, so it never shares a delegate with the lost computer.
    const request = { name: `App ${profile.slice(0, 8)}`, coins: String(await this.#reserve(vault)) };
    return this.#ports.services.call(vault, 'grantDelegate', request);
  }

  /**
   * Requests a public name for the delegate. It is the name of the profile's first pseudonym, the blockchain account that funds the
   * delegate. A failure must not stop sources or feeds, so it is only logged. The settings then show that the name is missing, and the app
   * retries when the user next enters a price or budget.
   */
  async #shareName(profile: string): Promise<void> {
    const { installation, profiles, log } = this.#ports;
    const { delegate } = installation.profile(profile);
    try {
      const vault = await profiles.startVault(profile);
      const names = await this.#ask(vault, 'naming.list', {});
      const name = names.find(({ pseudonymIndex, state }) => pseudonymIndex === 0 && state !== 'refused')?.name;
      if (name === undefined || names.some((named) => named.address === delegate && named.name === name)) return;
      const delegateView = await this.#viewOf(profile);
      if (delegateView?.state === 'working')
        await this.#ask(vault, 'naming.request', { name, pseudonyms: [], delegates: [delegateView.number] });
    } catch (error) {
      log(`the delegate got no name: ${viewOfError(error).code}`);
    }
  }

  async #viewOf(profile: string): Promise<DelegateView | undefined> {
    const { installation, profiles } = this.#ports;
    const all = await this.#ask(await profiles.startVault(profile), 'delegate.list', {});
    return all.find(({ address }) => address === installation.profile(profile).delegate);
  }

  #isNoted(profile: string): boolean {
    return this.#ports.installation.profile(profile).delegate !== null;
  }

  /**
   * Returns whether a complete delegate's home exists on disk.
   * The installation file may not list it yet, if it came from a backup or if the app exited just after creating it.
   */
  #hasHome(profile: string): boolean {
    return existsSync(join(delegateHome(this.#ports.appFolders.profile(profile)), 'identity.sealed'));
  }

  async #start(profile: string, granted?: unknown): Promise<string> {
    const { services, installation, appFolders, onEvent } = this.#ports;
    const id = delegateId(profile);
    let grant = granted;
    await services.start({
      id,
      kind: 'delegate',
      belongsTo: profile,
      configuration: () => {
        const configuration = {
          home: delegateHome(appFolders.profile(profile)),
          key: this.#keyOf(profile),
          artifactFolder: appFolders.artifacts,
          sampleFile: installation.profile(profile).sampleMachine === null ? null : sampleFile,
          grant,
        };
        grant = undefined;
        return configuration;
      },
      peers: [],
      onEvent: (event, value) => onEvent(id, event, value),
    });
    return id;
  }

  #keyOf(profile: string): Uint8Array {
    return this.#keys.getOrInsertComputed(profile, () => {
      const sealingKey = this.#ports.key();
      const key = delegateKey(sealingKey, profile);
      sealingKey.fill(0);
      return key;
    });
  }

  #forgetKey(profile: string): void {
    this.#keys.get(profile)?.fill(0);
    this.#keys.delete(profile);
  }
}

/** Rethrows an error. If the coins do not cover a sale's deposits, it replaces the advice with steps that fit the app. */
function explainDeposits(error: unknown): never {
  if (!isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS')) throw error;
  throw new AppError('CHAIN_INSUFFICIENT_FUNDS', {
    what: error.sentences.what,
    consequence: 'Nothing was published.',
    remedy: 'Lower the price, turn off "Keep delivering while locked", or ask the operator for coins.',
  });
}

function notEnded(): AppError {
  return new AppError('DELEGATE_NOT_ENDED', {
    what: 'The feeds and subscriptions on this computer have not ended yet.',
    consequence: 'Nothing was changed.',
    remedy:
      'In Settings, revoke the key that these feeds and subscriptions use. Then wait until the coins that they hold have returned to you.',
  });
}

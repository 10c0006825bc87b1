/**
 * Starts and stops the validators of a node, the set of services that one company runs. The validators wait until the company founds or
 * joins a network, and then follow the chain without voting until the chain lists them. Each validator has its own folder (its *home*), and
 * runs while that folder contains `genesis.json`. The first one is the *endpoint*, through which programs read the chain. Normally the
 * first three always run, and the others only when needed.
 * A node that created its own network also runs the *original* validators, which the command `network create` made.
 * While that node is the network's only company, the original validators do all the voting, so only the endpoint is needed besides them.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { groupMembersMin } from '../../../consensus/limits.ts';
import { listedValidatorSchema } from '../../../ledger/validators.ts';
import { type ChainState, chainStateFile, dutiesIn } from '../../../network/company/duties.ts';
import { jsonIn, putJson } from '../../../network/company/files.ts';
import { endpointHome, isAloneIn, isFounded, validatorHomes } from '../../../network/company/node-folder.ts';
import { serveLedgerCopies } from '../../../network/node/ledger-copies.ts';
import { ChainGate } from '../../../network/validator/chain-gate.ts';
import { confirmClock } from '../../../platform/hosting/clock-jumps.ts';
import { closing } from '../../../platform/hosting/open-home.ts';
import { networkConfirmsDate } from '../../../platform/network-file/network-date.ts';
import { readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { POLL_MS, type Stoppable, stopAll, superviseService } from '../../../platform/scheduler/supervised-service.ts';
import { ClockWatch } from '../../../platform/system/clock-watch.ts';
import type { Running } from '../../launch/service-home.ts';
import { companiesAgree } from './company-clocks.ts';
import type { RoleContext } from './context.ts';
import { serviceIn } from './services.ts';
import { chainHashIn, chainSource, prepareValidator } from './validator-chain.ts';

/** A replaced validator keeps running for this long, because it may be the only validator known to a peer that missed the change. */
const RETIRE_MS = 60_000;
const COMPARE_MS = 5_000;

export async function startValidators(context: RoleContext): Promise<Stoppable> {
  const validators = new Validators(context);
  try {
    await validators.start();
  } catch (error) {
    await validators.stop();
    throw error;
  }
  return validators;
}

class Validators {
  readonly #context: RoleContext;
  readonly #gate: ChainGate;
  readonly #supervised = new Map<string, Stoppable & { current(): Running | undefined }>();
  /** The next three maps hold, for each validator's home, its consensus key, its genesis hash, and when it was last needed. */
  readonly #keys = new Map<string, string>();
  readonly #chains = new Map<string, string | undefined>();
  readonly #neededAtMs = new Map<string, number>();
  readonly #runningKeys = new WeakMap<Running, string | undefined>();
  #copies: Stoppable | undefined;

  constructor(context: RoleContext) {
    this.#context = context;
    this.#gate = new ChainGate(context.scheduler.world.clock);
  }

  async start(): Promise<void> {
    const { home, names, log, scheduler } = this.#context;
    // In a closed network, only authorised callers may read the chain.
    // The gate enforces this, so it must know the network before any validator listens.
    this.#gate.update(await dutiesIn(join(home, 'validators')));
    for (const name of names) {
      const listed = await jsonIn(join(home, name, 'validator.json'), listedValidatorSchema);
      if (listed !== undefined) this.#keys.set(name, listed.key);
    }
    const neverRetires = (name: string) => !validatorHomes.includes(name) && !isFounded(home);
    await this.#runAll(names.filter((name) => neverRetires(name) || existsSync(join(home, name, 'genesis.json'))));
    this.#copies = await serveLedgerCopies(home, () => this.#running(), log);
    scheduler.repeat('clocks-not-compared', COMPARE_MS, () => this.#compareClocks());
    scheduler.repeat('validators-waiting', POLL_MS, () => this.#reconcile());
  }

  async stop(): Promise<void> {
    await this.#copies?.stop();
    await stopAll([...this.#supervised.values()]);
  }

  async #reconcile(): Promise<void> {
    const { home, open, scheduler } = this.#context;
    const nowMs = scheduler.world.clock.nowMs();
    const duties = await dutiesIn(join(home, 'validators'));
    this.#gate.update(duties);
    const listed = await this.#listedKeys();
    const source = chainSource(duties);
    if (source === undefined) return;
    const requiredKeys = [...source.founders, ...(duties.validators ?? []), ...(listed ?? [])];
    const alwaysNeeded = (await isAloneIn(home)) ? 1 : groupMembersMin;
    // A different genesis hash means that the node has abandoned that chain.
    // Stop all validators of that chain first, because they share one ledger, which is then deleted.
    for (const name of validatorHomes) if (this.#chains.get(name) !== source.hash) await this.#end(name);
    for (const [position, name] of validatorHomes.entries()) {
      const isNeeded = position < alwaysNeeded || requiredKeys.includes(this.#keys.get(name) as string);
      if (isNeeded || listed === undefined) this.#neededAtMs.set(name, nowMs);
      if (isNeeded && !this.#supervised.has(name)) {
        const chain = await source.fetch();
        await closing(await open(name), (store) => prepareValidator(store, chain));
        await this.#run(name);
      }
      if (!isNeeded) await this.#retireIfDue(name, nowMs);
    }
    if (isFounded(home)) await this.#retireFirstValidators(listed, nowMs);
  }

  /**
   * Stops each original validator (from `network create`) once the chain does not list it.
   * A validator with a public port keeps running, because members with an old network file may still connect to it.
   */
  async #retireFirstValidators(listed: readonly string[] | undefined, nowMs: number): Promise<void> {
    for (const [name, supervisor] of [...this.#supervised].filter(([each]) => !validatorHomes.includes(each))) {
      const service = supervisor.current();
      const key = service && this.#keyOf(service);
      const isNeeded = listed === undefined || key === undefined || listed.includes(key) || service?.url.startsWith('https:');
      if (isNeeded) this.#neededAtMs.set(name, nowMs);
      else await this.#retireIfDue(name, nowMs);
    }
  }

  /** Records the chain's validators and returns their keys. Returns undefined while the endpoint is behind. */
  async #listedKeys(): Promise<string[] | undefined> {
    const status = this.#supervised.get(endpointHome)?.current()?.status?.();
    if (!status?.isCaughtUp) return undefined;
    const running = this.#running().flatMap((service) => this.#keyOf(service) ?? []);
    const state: ChainState = { groups: status.groups, own: [...new Set([...this.#keys.values(), ...running])] };
    await putJson(join(this.#context.home, chainStateFile), state);
    return status.groups.flat();
  }

  async #compareClocks(): Promise<void> {
    const { home, scheduler } = this.#context;
    const { clock } = scheduler.world;
    const statuses = [...this.#supervised].map(([name, supervisor]) => ({ name, status: supervisor.current()?.status?.() }));
    const withoutDate = statuses.filter(({ status }) => status?.isDateUnset);
    const withClockJump = statuses.filter(({ status }) => status?.cannotVote === 'clock-jumped');
    if (withoutDate.length === 0 && withClockJump.length === 0) return;
    const { networkFile } = await dutiesIn(join(home, 'validators'));
    if (networkFile === undefined) return;
    const { network } = readNetworkFile(networkFile);
    if (withoutDate.length > 0 && (await networkConfirmsDate(network, clock)))
      for (const { name } of withoutDate) await new ClockWatch(join(home, name), clock).endUnsetDate();
    if (withClockJump.length > 0 && (await companiesAgree(network, [...this.#keys.values()], clock)))
      for (const { name } of withClockJump) await confirmClock(join(home, name), clock);
  }

  /**
   * Returns a running validator's key.
   * The key is cached, because `status()` reads the clock and the disk, which is too much work for every validator at each poll.
   */
  #keyOf(service: Running): string | undefined {
    return this.#runningKeys.getOrInsertComputed(service, () => service.status?.().key);
  }

  #running(): Running[] {
    return [...this.#supervised.values()].flatMap((supervisor) => supervisor.current() ?? []);
  }

  /** Starts the endpoint first, so that a new shared ledger is created in its home. The other validators then start in parallel. */
  async #runAll(names: readonly string[]): Promise<void> {
    if (names.includes(endpointHome)) await this.#run(endpointHome);
    const outcomes = await Promise.allSettled(names.filter((name) => name !== endpointHome).map((name) => this.#run(name)));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  }

  async #run(name: string): Promise<void> {
    this.#chains.set(name, await chainHashIn(join(this.#context.home, name)));
    this.#neededAtMs.set(name, this.#context.scheduler.world.clock.nowMs());
    this.#supervised.set(name, await superviseService(serviceIn(this.#context, name, this.#gate)));
  }

  async #end(name: string): Promise<void> {
    await this.#supervised.get(name)?.stop();
    this.#supervised.delete(name);
  }

  /**
   * Stops a validator that has not been needed for `RETIRE_MS`. Its vote log is kept, because the chain may list its key again.
   * Its ledger is kept too, because other validators may share it.
   */
  async #retireIfDue(name: string, nowMs: number): Promise<void> {
    if (!this.#supervised.has(name) || Math.abs(nowMs - (this.#neededAtMs.get(name) as number)) <= RETIRE_MS) return;
    await this.#end(name);
    await rm(join(this.#context.home, name, 'genesis.json'));
    this.#context.log({ event: 'validator-retired', data: { home: name } });
  }
}

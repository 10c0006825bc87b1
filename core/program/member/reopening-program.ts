/**
 * Keeps a member's program open in a long-running process.
 * When a newer network file (the signed list of the network's services) arrives, the program is closed and opened again.
 * New calls wait during that time, and the sources, which collect readings from machines, stay connected.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { AppError } from '../../base/app-error.ts';
import { createQueue } from '../../base/task-queue.ts';
import { KeptSources } from '../../features/sources/connectors/kept-sources.ts';
import { fetchNewerNetwork, type HomeConfig } from '../../platform/member/home/home-opening.ts';
import type { OpenHomeConfig } from '../../platform/member/home/open-home.ts';
import type { MemberContext, MemberHost } from '../../platform/member/work/member-context.ts';
import { unlockMemberHome } from '../home/home-opening.ts';
import { type RestoreOptions, type RestoreReport, restoreHome } from '../recovery/restore/restore.ts';
import { type MemberProgram, openProgram } from './program.ts';
import { runEnded } from './run/messages.ts';

/** How long a stop waits for calls that do not react to being cancelled. Every step is safe to repeat after it is cut off. */
const STOP_MS = 5000;

export interface Restored {
  readonly report: RestoreReport;
  readonly hasPseudonyms: boolean;
}

/** Restores a member's accounts, datasets and trades from the network into its home (its data folder), and closes the home again. */
export async function restoreAndClose(config: OpenHomeConfig, options: RestoreOptions = {}): Promise<Restored> {
  const { openHome, report } = await restoreHome(config, options);
  await openHome.close();
  return { report, hasPseudonyms: openHome.pseudonyms.length > 0 };
}

function disconnect(program: MemberProgram | undefined): void {
  const openHome = program?.member.openHome;
  if (!openHome?.isStandalone) openHome?.index.provider.destroy();
}

export class ReopeningProgram {
  readonly #config: HomeConfig;
  readonly #host: MemberHost;
  readonly #warnings: MemberContext['warnings'];
  readonly #onFailure: (error: unknown) => void;
  /** Every call starts through this queue, so no call can start while a reopening occupies it. */
  readonly #gate = createQueue();
  readonly #calls = createQueue(Number.POSITIVE_INFINITY);
  readonly #sources = new KeptSources();
  #program: MemberProgram | undefined;
  #isStopping = false;

  /** `onFailure` gets the error if the program cannot be opened. */
  constructor(config: HomeConfig, host: MemberHost, warnings: MemberContext['warnings'], onFailure: (error: unknown) => void) {
    this.#config = config;
    this.#host = { ...host, keptSources: this.#sources };
    this.#warnings = warnings;
    this.#onFailure = onFailure;
  }

  async use<Result>(work: (program: MemberProgram) => Promise<Result>): Promise<Result> {
    const { result } = await this.#gate(async () => {
      const program = this.#program;
      if (program === undefined || this.#isStopping) throw runEnded();
      return { result: this.#calls(() => work(program)) };
    });
    return result;
  }

  /** Opens the program, replacing `old` if it is given. Does nothing if `old` has already been replaced. */
  open(old?: MemberProgram): Promise<void> {
    return this.#gate(async () => (this.#program === old ? this.#reopenAfter(async () => undefined) : undefined));
  }

  /** Looks for a newer network file now, and reopens the program if there is one. */
  async renew(onUnusable: (error: AppError) => void): Promise<void> {
    const hasNewer = ({ member }: MemberProgram) => fetchNewerNetwork(member.openHome, onUnusable);
    const old = await this.use(async (program) => ((await hasNewer(program)) ? program : undefined));
    if (old !== undefined) await this.open(old);
  }

  restore(options: RestoreOptions): Promise<Restored> {
    return this.#gate(() => this.#reopenAfter(() => restoreAndClose(this.#config, options)));
  }

  /**
   * Shuts the program down. The background jobs are stopped first, so they stay stored and resume at the next start.
   * `cancelCalls` must then cancel all running calls.
   */
  async stop(cancelCalls: () => Promise<void>): Promise<void> {
    this.#isStopping = true;
    const jobs = this.#program?.member.agenda.close();
    await Promise.all([cancelCalls(), this.#sources.close()]);
    const ended = Promise.all([jobs, this.#calls.idle(), this.#gate.idle()]);
    await Promise.race([ended, delay(STOP_MS, undefined, { ref: false })]);
    // Some steps cannot be cancelled while they wait for a transaction, so we close the connection to the chain to make them fail.
    // The signed transaction stays stored in the outbox.
    disconnect(this.#program);
    await this.#close();
  }

  async #reopenAfter<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.#calls.idle();
    // A job may be waiting for a transaction at blockchain servers that the new network file has replaced, so we cut the connection after a
    // timeout.
    const cutOff = setTimeout(disconnect, STOP_MS, this.#program);
    await this.#close().finally(() => clearTimeout(cutOff));
    try {
      return await work();
    } finally {
      if (!this.#isStopping) await this.#open().catch(this.#onFailure);
    }
  }

  async #open(): Promise<void> {
    const notify: MemberHost['notify'] = (event, value) => {
      if (event === 'renewed') this.open(program).catch(this.#onFailure);
      this.#host.notify(event, value);
    };
    const program = await openProgram(await unlockMemberHome(this.#config), { ...this.#host, notify }, this.#warnings);
    this.#program = program;
    await program.begin();
  }

  async #close(): Promise<void> {
    const program = this.#program;
    this.#program = undefined;
    await program?.close();
  }
}

/** Runs the rounds of one order or subscription: when it is woken, when its pause is over, and again after a failure. */
import { isAppError } from '../../../base/app-error.ts';
import { takeTurns } from '../../../base/in-turn.ts';
import type { ErrorView } from '../../../operations/shapes.ts';
import { passingErrors } from '../../../sharing/service-ports.ts';
import { viewOfError } from '../../hosting/link.ts';
import { isCancelled } from '../agenda/schedule.ts';
import type { Member } from '../member.ts';
import type { OnFault } from '../part.ts';
import type { Caller } from '../progress.ts';

const RETRY_MS = { first: 1000, most: 60_000 };
/** A lost race with another computer fails once or twice. After this many failures in a row, the user is told. */
const FAILURES_TOLD = 4;

export interface RoundPorts {
  /** Returns the pause before the next round, or null if only {@link Rounds.wake} starts one. */
  round(caller: Caller): Promise<number | null>;
  /** Called when the obstacle has come or gone. `isTrouble` is set once, if it does not look as if it passes by itself. */
  onObstacle(obstacle: ErrorView | null, isTrouble: boolean): void;
  readonly onFault: OnFault;
}

export class Rounds {
  /** Why the last round failed. */
  obstacle: ErrorView | null = null;
  /** Runs a step between two rounds. */
  readonly inTurn = takeTurns();
  readonly #closing: AbortSignal;
  readonly #ports: RoundPorts;
  #timer: NodeJS.Timeout | undefined;
  #hasBegun = false;
  #isQueued = false;
  #failures = 0;
  #isTold = false;

  constructor({ closing }: Pick<Member, 'closing'>, ports: RoundPorts) {
    this.#closing = closing;
    this.#ports = ports;
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  begin(): void {
    this.#hasBegun = true;
    this.wake();
  }

  /** Does nothing before {@link begin}. */
  wake(): void {
    this.#wakeIn(0);
  }

  /** Resolves when the last round has ended. */
  close(): Promise<void> {
    this.#hasBegun = false;
    clearTimeout(this.#timer);
    return this.inTurn.idle();
  }

  #wakeIn(ms: number): void {
    if (!this.#hasBegun || this.#isQueued || this.#closing.aborted) return;
    clearTimeout(this.#timer);
    this.#isQueued = ms === 0;
    this.#timer = setTimeout(() => {
      this.#isQueued = true;
      this.inTurn(() => this.#run()).catch(this.#ports.onFault);
    }, ms);
  }

  async #run(): Promise<void> {
    this.#isQueued = false;
    if (!this.#hasBegun || this.#closing.aborted) return;
    try {
      const pauseMs = await this.#ports.round({ signal: this.#closing, onProgress: () => undefined });
      if (this.obstacle !== null) this.#ports.onObstacle(null, false);
      [this.obstacle, this.#failures, this.#isTold] = [null, 0, false];
      if (pauseMs !== null) this.#wakeIn(pauseMs);
    } catch (error) {
      if (this.#closing.aborted) return;
      this.#note(error);
      this.#wakeIn(Math.min(RETRY_MS.first * 2 ** this.#failures, RETRY_MS.most));
    }
  }

  #note(error: unknown): void {
    const obstacle = viewOfError(error);
    const isNew = obstacle.code !== this.obstacle?.code;
    const isTrouble = ++this.#failures >= FAILURES_TOLD && !this.#isTold && !passingErrors.includes(obstacle.code);
    this.obstacle = obstacle;
    this.#isTold ||= isTrouble;
    if (isTrouble || (isNew && !isAppError(error) && !isCancelled(error))) this.#ports.onFault(error);
    if (isNew || isTrouble) this.#ports.onObstacle(obstacle, isTrouble);
  }
}

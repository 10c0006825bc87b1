/** Decides whether a validator may trust its clock. The chain's time never goes back, so one block from the future does lasting harm. */
import { LONG_JUMP_MS, SHORT_JUMP_MS } from '../../base/clock-jump.ts';
import { type Clock, steadyMs } from '../../base/ports.ts';
import type { BlockHeader } from '../../ledger/block.ts';
import { clockFault } from '../../ledger/block-time.ts';
import type { OrderedLedger } from '../../ledger/ordering.ts';
import { ClockWatch } from '../system/clock-watch.ts';

interface Refusal {
  readonly header: BlockHeader;
  readonly parent: BlockHeader;
  readonly steadyMs: number;
}

export class ValidatorClock {
  readonly #ledger: Pick<OrderedLedger, 'head'>;
  readonly #clock: Clock;
  readonly #watch: ClockWatch;
  #refused: Refusal | undefined;
  /** Set if the last final block is the refused one. A quorum has then accepted its time. */
  #overruled: Refusal | undefined;

  constructor(home: string, ledger: Pick<OrderedLedger, 'head'>, clock: Clock) {
    this.#ledger = ledger;
    this.#clock = clock;
    const { height, timestampSeconds } = ledger.head().header;
    // The genesis block says nothing about the clock of a validator that joins years later.
    this.#watch = new ClockWatch(home, clock, height === 0 ? undefined : 1000 * timestampSeconds);
  }

  /** Whether the validator must neither propose nor accept a new block. */
  hasJumped(): boolean {
    return this.#watch.jumpedMs() > LONG_JUMP_MS;
  }

  /** Whether the clock, as it is set now, would have refused the last final block. A correction therefore shows without a new block. */
  differsFromQuorum(): boolean {
    const overruled = this.#overruled;
    if (overruled === undefined) return false;
    const thenMs = this.#clock.nowMs() - (steadyMs(this.#clock) - overruled.steadyMs);
    return clockFault(overruled.header, overruled.parent, { nowMs: () => thenMs }) !== null;
  }

  /** Notes a new proposal that this validator has refused. */
  onRefused(header: BlockHeader): void {
    this.#refused = { header, parent: this.#ledger.head().header, steadyMs: steadyMs(this.#clock) };
  }

  onCommitted(): void {
    const { height, timestampSeconds } = this.#ledger.head().header;
    const header = this.#refused?.header;
    this.#overruled = header?.height === height && header.timestampSeconds === timestampSeconds ? this.#refused : undefined;
  }

  /** Saves the reading. A final block of about the same time confirms a jump, because a quorum has signed it. */
  save(): Promise<void> {
    const headAgeMs = this.#clock.nowMs() - 1000 * this.#ledger.head().header.timestampSeconds;
    return this.#watch.jumpedMs() > 0 && headAgeMs < SHORT_JUMP_MS ? this.#watch.confirm() : this.#watch.save();
  }
}

/**
 * Decides whether a validator may trust its system clock. Block timestamps never go back, so one block from the future would do lasting
 * harm. After a long forward jump of the clock, the validator therefore neither proposes nor accepts blocks until the time is corrected or
 * confirmed. This file also detects a clock that disagrees with a quorum of validators.
 */
import { LONG_JUMP_MS, SHORT_JUMP_MS } from '../../../base/clock-jump.ts';
import { type Clock, steadyMs } from '../../../base/ports.ts';
import type { BlockHeader } from '../../../ledger/block.ts';
import { clockFault } from '../../../ledger/block-time.ts';
import type { OrderedLedger } from '../../../ledger/ordering.ts';
import { ClockWatch } from '../../../platform/system/clock-watch.ts';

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
  /** Set if the last final block is one that this validator refused. A quorum has then accepted that block's timestamp. */
  #overruled: Refusal | undefined;

  constructor(home: string, ledger: Pick<OrderedLedger, 'head'>, clock: Clock) {
    this.#ledger = ledger;
    this.#clock = clock;
    const { height, timestampSeconds } = ledger.head().header;
    // Use the last block's time as the reference, except for the genesis block, because a validator may join years after it.
    this.#watch = new ClockWatch(home, clock, height === 0 ? undefined : 1000 * timestampSeconds);
  }

  /** Whether the clock has jumped so far ahead that the validator must neither propose nor accept a new block. */
  hasJumped(): boolean {
    return this.#watch.jumpedMs() > LONG_JUMP_MS;
  }

  /** Whether the computer has booted without the date, so others must not rely on this clock. */
  isDateUnset(): boolean {
    return this.#watch.isDateUnset();
  }

  /** Whether the date is unset, or the clock has made an unconfirmed jump of any length. */
  isInDoubt(): boolean {
    return this.isDateUnset() || this.#watch.jumpedMs() > 0;
  }

  /**
   * Whether this validator would still refuse the last final block's timestamp with its present clock setting.
   * A corrected clock is therefore noticed without a new block.
   */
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

  /**
   * Saves the clock's reading.
   * A jump counts as confirmed if the last final block has about the same time, because a quorum has signed that block.
   */
  save(): Promise<void> {
    const headAgeMs = this.#clock.nowMs() - 1000 * this.#ledger.head().header.timestampSeconds;
    return this.#watch.jumpedMs() > 0 && headAgeMs < SHORT_JUMP_MS ? this.#watch.confirm() : this.#watch.save();
  }
}

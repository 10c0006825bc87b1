/**
 * Detects forward jumps of the system clock, so that a wrong date does not cause data to be deleted as too old (docs/spec/background-work.md). It
 * saves the wall clock and the uptime in a file in the home, the program's data folder, and compares later readings with them. A jump is
 * distrusted until it is confirmed. The file is not encrypted, so a command can confirm the time while a service has the home open.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { utf8 } from '../../base/bytes.ts';
import { type ClockReading, judgeClock } from '../../base/clock-jump.ts';
import { tryParseJson } from '../../base/json.ts';
import type { Clock } from '../../base/ports.ts';
import { ifWritable, unlessMissing, writeFileAtomically } from './atomic-file.ts';

export const clockFile = 'clock.json';
const SAVE_MS = 3_600_000;

const stateSchema = z.object({
  version: z.literal(1),
  reading: z.object({ wallMs: z.number(), uptimeMs: z.number(), bootId: z.string() }),
  jumpedMs: z.number(),
  isDateUnset: z.boolean().default(false),
  confirmedAtMs: z.number().nullable(),
});
type ClockState = z.infer<typeof stateSchema>;

export class ClockWatch {
  readonly #path: string;
  readonly #clock: Clock;
  #state: ClockState;
  #saved: ClockState | undefined;

  /** @param knownMs a time at which the home is known to have been in use. It replaces the saved reading if that is missing or damaged. */
  constructor(home: string, clock: Clock, knownMs = clock.nowMs()) {
    this.#path = join(home, clockFile);
    this.#clock = clock;
    this.#saved = this.#load();
    const now = this.#read();
    const reading = { ...now, wallMs: Math.min(knownMs, now.wallMs), bootId: 'unknown' };
    this.#state = this.#saved ?? { version: 1, reading, jumpedMs: 0, isDateUnset: false, confirmedAtMs: null };
    if (this.#saved === undefined) this.#advance(this.#state);
  }

  /** Whether the file records a jump that a running program has detected. This is false for a home that was merely unused for long. */
  get hasSavedJump(): boolean {
    return (this.#saved?.jumpedMs ?? 0) > 0;
  }

  /** Returns how far the clock has jumped ahead without a confirmation, or 0. */
  jumpedMs(): number {
    if (this.#clock.uptimeMs === undefined) return 0;
    this.#advance(this.#state);
    if (this.#state.jumpedMs > 0) this.#adoptConfirmation();
    return Math.max(0, this.#state.jumpedMs);
  }

  /** Whether the computer has booted without the date, and nobody has set or confirmed it since. */
  isDateUnset(): boolean {
    this.#advance(this.#state);
    if (this.#state.isDateUnset) this.#adoptConfirmation();
    return this.#state.isDateUnset;
  }

  /** Returns the time without its unconfirmed jumps. Everything that deletes by age uses it. */
  trustedMs(): number {
    return this.#clock.nowMs() - this.jumpedMs();
  }

  /**
   * Caps a blockchain timestamp at the trusted time while a jump is unconfirmed, because the validators may share this computer's wrong
   * clock.
   */
  trustedSeconds(chainSeconds: bigint): bigint {
    return this.jumpedMs() === 0 ? chainSeconds : BigInt(Math.min(Number(chainSeconds), Math.floor(this.trustedMs() / 1000)));
  }

  /**
   * Saves the clock's reading, and should be called regularly. It writes only hourly, after a reboot, and when the verdict changes.
   * If the disk is full, the older reading stays.
   */
  async save(): Promise<void> {
    if (this.#clock.uptimeMs === undefined) return;
    this.jumpedMs();
    const isDateUnset = this.isDateUnset();
    const { reading, jumpedMs } = this.#state;
    const saved = this.#saved;
    const isSameBoot = saved?.reading.bootId === reading.bootId;
    const isSameVerdict = isSameBoot && saved.jumpedMs === jumpedMs && saved.isDateUnset === isDateUnset;
    const isCurrent = isSameVerdict && Math.abs(reading.wallMs - saved.reading.wallMs) < SAVE_MS;
    if (!isCurrent) await ifWritable(() => this.#write(this.#state));
  }

  /** Accepts the present time. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
  async confirm(): Promise<void> {
    const reading = this.#read();
    const confirmed: ClockState = { version: 1, reading, jumpedMs: 0, isDateUnset: false, confirmedAtMs: reading.wallMs };
    await this.#write(confirmed);
    this.#state = confirmed;
  }

  /**
   * Accepts that the date was set before this program started. Unlike {@link confirm}, it leaves a jump unconfirmed.
   * If the disk is full, the date stays unset.
   */
  async endUnsetDate(): Promise<void> {
    if (!this.isDateUnset()) return;
    // Other programs of this home notice the change by the new time of confirmation.
    const ended: ClockState = { ...this.#state, isDateUnset: false, confirmedAtMs: this.#state.reading.wallMs };
    await ifWritable(async () => {
      await this.#write(ended);
      this.#state = ended;
    });
  }

  #adoptConfirmation(): void {
    const stored = this.#load();
    if (stored !== undefined && stored.confirmedAtMs !== this.#state.confirmedAtMs) this.#advance(stored);
  }

  #advance(from: ClockState): void {
    // Reading the hardware clock can be slow, so ask the system only until the date is set.
    const isSettled = !from.isDateUnset && from.reading.bootId === this.#clock.bootId?.();
    const bootDate = isSettled ? 'set' : (this.#clock.bootDate?.() ?? 'set');
    this.#state = { ...from, ...judgeClock(from, this.#read(), bootDate) };
  }

  #read(): ClockReading {
    const clock = this.#clock;
    return { wallMs: clock.nowMs(), uptimeMs: clock.uptimeMs?.() ?? 0, bootId: clock.bootId?.() ?? '' };
  }

  #load(): ClockState | undefined {
    try {
      return stateSchema.safeParse(tryParseJson(readFileSync(this.#path, 'utf8'))).data;
    } catch (error) {
      return unlessMissing(error as NodeJS.ErrnoException);
    }
  }

  async #write(state: ClockState): Promise<void> {
    // The file is readable by all users, because root may confirm the time for a service that runs as another user.
    await writeFileAtomically(this.#path, utf8(JSON.stringify(state)), 0o644);
    this.#saved = state;
  }
}

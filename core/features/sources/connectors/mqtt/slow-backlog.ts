/**
 * Estimates whether an MQTT broker is still sending its backlog, the messages that it queued while we were offline. Their arrival time must
 * not be used as their timestamp. Some brokers, such as AWS IoT, send the backlog slowly and do not mark it, so only the rate of messages
 * with QoS 1 reveals it (docs/spec/sources.md#machines). One object serves all connections of a source, so that it knows the usual rate.
 */

/** The rate at which such a broker sends its backlog. All rates are in messages per second. */
const BACKLOG_RATE = 10;
const BACKLOG_RATE_MIN = 4;
const BACKLOG_RATE_JITTER = 2;
/** If the first second brings over this many messages more than the next, the broker has sent its backlog at once. */
const BURST = 15;
/** When a backlog ends, the rate falls below this share of its mean. */
const DROP = 0.7;
/**
 * If the rate shows no end, we assume that a backlog lasts as long as we were offline, and at least this long.
 * The longer minimum applies if the mean rate comes near `BACKLOG_RATE` or exceeds it.
 */
const PATIENCE_MS = 10_000;
const LONG_PATIENCE_MS = 30_000;
const TICK_MS_MIN = 900;
const TICKS_MAX = 60;

/** How many messages a connection had brought by this time. Ticks lie about a second apart. */
interface Tick {
  readonly ms: number;
  readonly messages: number;
}

export class SlowBacklog {
  isPossible = false;
  #messages = 0;
  #first: Tick;
  #ticks: Tick[];
  #usualRate: number | undefined;
  #untilMs = 0;

  constructor(offlineSinceMs: number) {
    this.#first = { ms: offlineSinceMs, messages: 0 };
    this.#ticks = [this.#first];
  }

  begin(nowMs: number, isPossible: boolean): void {
    const offlineMs = nowMs - (this.#ticks.at(-1) as Tick).ms;
    // A backlog that the last connection has left unfinished comes first.
    const leftMs = this.isPossible ? Math.max(0, this.#untilMs - (nowMs - offlineMs)) : 0;
    this.#untilMs = nowMs + leftMs + offlineMs;
    this.isPossible = isPossible;
    this.#messages = 0;
    this.#first = { ms: nowMs, messages: 0 };
    this.#ticks = [this.#first];
  }

  count(): void {
    this.#messages++;
  }

  /** Samples the rate, and checks whether the backlog has ended. Call this when everything that the broker had sent by `ms` has arrived. */
  tick(ms: number): void {
    if (Math.abs(ms - (this.#ticks.at(-1) as Tick).ms) < TICK_MS_MIN) return;
    const tick = { ms, messages: this.#messages };
    this.#ticks = [...this.#ticks.slice(-TICKS_MAX), tick];
    if (!this.isPossible) this.#usualRate = rateOf(this.#ticks[0] as Tick, tick);
    else if (this.#hasEnded(tick)) {
      this.isPossible = false;
      this.#ticks = [tick];
    }
  }

  #hasEnded(now: Tick): boolean {
    const rateInLast = (ticks: number) => {
      const from = this.#ticks.at(-1 - ticks);
      return from === undefined ? Infinity : rateOf(from, now);
    };
    const isQuiet = now.messages === 0 || rateInLast(2) < BACKLOG_RATE_MIN;
    const cameAtOnce = this.#ticks.length === 3 && rateOf(this.#first, this.#ticks[1] as Tick) - rateInLast(1) > BURST;
    const hasDropped = rateInLast(5) < DROP * rateOf(this.#first, now);
    if (isQuiet || cameAtOnce || hasDropped) return true;
    const rate = rateInLast(3);
    const patienceMs = rateOf(this.#first, now) < DROP * BACKLOG_RATE ? PATIENCE_MS : LONG_PATIENCE_MS;
    if (now.ms >= Math.max(this.#untilMs, this.#first.ms + patienceMs)) return true;
    // A return to the usual rate ends the backlog, unless that rate is close to `BACKLOG_RATE`.
    // In that case, live messages may still be queued behind the backlog.
    return rate < (this.#usualRate ?? 0) + BACKLOG_RATE_JITTER && Math.abs(rate - BACKLOG_RATE) > BACKLOG_RATE_JITTER;
  }
}

function rateOf(from: Tick, to: Tick): number {
  return (1000 * (to.messages - from.messages)) / (to.ms - from.ms);
}

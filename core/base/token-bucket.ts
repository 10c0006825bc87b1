/** A token bucket: allows bursts up to a limit, then a steady rate. A token can stand for a request, a byte or a millisecond. */

export interface RateLimit {
  /** The number of tokens that may be used at once. */
  readonly burst: number;
  /** Refill rate. */
  readonly perSecond: number;
}

/** Times are in milliseconds, from any clock. Setting the clock back adds no tokens. */
export class TokenBucket {
  readonly #rate: RateLimit;
  #tokens: number;
  #atMs: number | undefined;

  constructor(rate: RateLimit) {
    this.#rate = rate;
    this.#tokens = rate.burst;
  }

  /** If enough tokens are available, takes them and returns 0. Otherwise returns the number of seconds to wait. */
  take(tokens: number, nowMs: number): number {
    const seconds = this.secondsUntil(tokens, nowMs);
    if (seconds === 0) this.#tokens -= tokens;
    return seconds;
  }

  /** Takes the tokens unconditionally. The balance may become negative. */
  spend(tokens: number, nowMs: number): void {
    this.#fill(nowMs);
    this.#tokens -= tokens;
  }

  /** Seconds until `tokens` are available. */
  secondsUntil(tokens: number, nowMs: number): number {
    this.#fill(nowMs);
    return Math.max(0, tokens - this.#tokens) / this.#rate.perSecond;
  }

  #fill(nowMs: number): void {
    const { burst, perSecond } = this.#rate;
    const seconds = Math.max(0, nowMs - (this.#atMs ?? nowMs)) / 1000;
    this.#tokens = Math.min(burst, this.#tokens + seconds * perSecond);
    this.#atMs = nowMs;
  }
}

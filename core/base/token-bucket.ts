/** A token bucket allows a burst up to a limit, and a steady rate after that. A token can stand for a request, a byte or a millisecond. */

export interface RateLimit {
  /** The number of tokens that may be used at once. */
  readonly burst: number;
  /** The number of tokens that are added to the bucket each second. */
  readonly perSecond: number;
}

/** The caller passes the time in milliseconds, and may use any clock. If that clock is set back, the bucket gains no tokens. */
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

  /** Takes the tokens even if the bucket has too few. The number of tokens in the bucket may then become negative. */
  spend(tokens: number, nowMs: number): void {
    this.#fill(nowMs);
    this.#tokens -= tokens;
  }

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

/** Bounds the memory of the long JSON-RPC responses that guests have not read yet, however many IP addresses they use. */
import { once } from 'node:events';
import type { Writable } from 'node:stream';

export class UnreadResponses {
  readonly #lengthMax: number;
  readonly #lengths = new Map<Writable, number>();

  constructor(lengthMax: number) {
    this.#lengthMax = lengthMax;
  }

  /** Resolves when the response is sent or cut off. Above the limit, cuts off the longest response, or the oldest of equally long ones. */
  async untilClosed(response: Writable, length: number): Promise<void> {
    if (response.destroyed) return;
    const closed = once(response, 'close');
    this.#lengths.set(response, length);
    if (this.#lengths.values().reduce((total, each) => total + each) > this.#lengthMax) {
      const [longest] = this.#lengths.entries().reduce((left, right) => (right[1] > left[1] ? right : left));
      this.#lengths.delete(longest);
      longest.destroy();
    }
    await closed.finally(() => this.#lengths.delete(response));
  }
}

/** Limits how many connections or requests each client has open. */
export class ClientSlots {
  readonly #max: number;
  readonly #taken = new Map<string, number>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Returns false if the client has no free slot. */
  take(client: string): boolean {
    const count = (this.#taken.get(client) ?? 0) + 1;
    if (count > this.#max) return false;
    this.#taken.set(client, count);
    return true;
  }

  release(client: string): void {
    const left = (this.#taken.get(client) ?? 1) - 1;
    if (left > 0) this.#taken.set(client, left);
    else this.#taken.delete(client);
  }
}

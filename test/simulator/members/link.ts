/** One computer's connection to the two chain nodes, and its faults. */
import { down, type Lie, type LyingNode, startLyingNode } from '../../kit/lying-node.ts';
import type { SimulatedNetwork } from './network.ts';

export class ChainLink {
  isDown = false;
  /** The link breaks after this many transactions. The last one reaches the chain, but its response is lost. */
  transactionsLeft = Infinity;
  /** The methods that the chain nodes answer with null. */
  nullMethods: readonly string[] = [];
  calls = 0;
  readonly #relays: LyingNode[] = [];

  get urls(): string[] {
    return this.#relays.map(({ url }) => url);
  }

  async open({ validatorUrl, nodes }: SimulatedNetwork): Promise<void> {
    for (const node of nodes) {
      const relay = await startLyingNode(validatorUrl);
      relay.lie = this.#faultsBefore(node);
      this.#relays.push(relay);
    }
  }

  async close(): Promise<void> {
    for (const relay of this.#relays) await relay.stop();
  }

  #isBroken(): boolean {
    return this.isDown || this.transactionsLeft === 0;
  }

  #faultsBefore(node: LyingNode): Lie {
    return async (call, ask) => {
      if (this.#isBroken()) return down;
      this.calls++;
      if (call.method === 'eth_sendRawTransaction') this.transactionsLeft--;
      const result = this.nullMethods.includes(call.method) ? null : await node.lie(call, ask);
      return this.#isBroken() ? down : result;
    };
  }
}

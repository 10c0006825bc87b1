/** Waits for a node's news (docs/spec/background-work.md), on a connection that no other pseudonym's request shares. */
import type { Agent } from 'node:http';
import { say } from '../../base/sentence.ts';
import { type Destination, msSinceNewConnection, newAgent } from '../http/connection/outgoing.ts';
import { ServiceConnection } from '../http/connection/service-connection.ts';
import { type News, newsHeaders, newsPaths, newsSchema } from '../rules/nodes/news.ts';

const TIMEOUT_MS = 35_000;
/** This is a little longer than the pause between two status messages, whose connections then make a renewal unnecessary. */
const RECONNECT_MS = 330_000;
const responseBytesMax = 4096;

export class NewsClient {
  readonly #agent: Agent;
  readonly #connection: ServiceConnection;

  constructor(node: Destination) {
    this.#agent = newAgent(node);
    this.#connection = new ServiceConnection({ ...node, agent: this.#agent, serviceName: say`node`, timeoutMs: TIMEOUT_MS });
  }

  /** `tickets` has an entry for each of the node's storage nodes. Without `known`, the node does not wait. @throws AppError `SERVICE_*` */
  async next(tickets: readonly (string | undefined)[], known: News | undefined, signal: AbortSignal): Promise<News> {
    // An open connection survives an expired certificate, a changed DNS entry and a new firewall rule, so it would hide them.
    if (msSinceNewConnection(this.#connection.addressOf(newsPaths.wait)) >= RECONNECT_MS) this.#agent.destroy();
    const headers = { [newsHeaders.tickets]: tickets.join(','), [newsHeaders.known]: known?.tag ?? 'none' };
    const request = { method: 'GET', path: newsPaths.wait, headers, isSlow: true, responseBytesMax, signal };
    return this.#connection.readJson(await this.#connection.request(request), newsSchema);
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}

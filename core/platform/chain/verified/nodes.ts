/**
 * Runs requests against the untrusted nodes of a network's own chain, one after another or all at once.
 * A node whose response fails verification is recorded as a "liar", and is tried last for a while (docs/spec/verified-reads.md, rule R7).
 */
import { isError } from 'ethers';
import { isAppError } from '../../../base/app-error.ts';
import { VerificationError } from '../../../ledger/chain-verifier.ts';
import { askFirst } from '../../http/connection/several-hosts.ts';
import type { ServiceLog } from '../../http/server/http-service.ts';
import type { NodeLink } from '../connection/node-link.ts';
import { BlockClient } from '../validators/block-client.ts';
import type { Trust } from './trust.ts';

/** In a search, the other nodes are asked once the first has taken this long. */
const HEAD_START_MS = 1000;

/** The connections of one provider. */
export interface Transport {
  links(): NodeLink[];
  withFailover<Result>(work: (node: NodeLink) => Promise<Result>): Promise<Result>;
  isClosed(): boolean;
}

export interface BlockNode extends NodeLink {
  readonly client: BlockClient;
}

type Work<Result> = (node: BlockNode) => Promise<Result>;
/** Looks for something at one node, and returns null if the node does not have it. The signal aborts once another node has found it. */
export type Search<Found> = (node: BlockNode, signal: AbortSignal) => Promise<Found | null>;
export type Outcome<Result> = { readonly result: Result } | { readonly failures: readonly unknown[] };

export class Nodes {
  readonly #transport: Transport;
  readonly #trust: Trust;
  readonly #log: ServiceLog | undefined;

  constructor(transport: Transport, trust: Trust, log: ServiceLog | undefined) {
    this.#transport = transport;
    this.#trust = trust;
    this.#log = log;
  }

  /** Returns all listed nodes, liars last. */
  all(): NodeLink[] {
    const rank = ({ url }: NodeLink) => Number(this.#trust.avoids(url));
    return this.#transport.links().sort((left, right) => rank(left) - rank(right));
  }

  /** Returns the nodes that have not lied lately. If all have, it returns all. */
  preferred(): NodeLink[] {
    const others = this.all().filter(({ url }) => !this.#trust.avoids(url));
    return others.length > 0 ? others : this.all();
  }

  withClient(link: NodeLink): BlockNode {
    return { ...link, client: new BlockClient(link.send) };
  }

  async one<Result>(link: NodeLink, work: Work<Result>): Promise<Result> {
    try {
      return await work(this.withClient(link));
    } catch (error) {
      if (error instanceof VerificationError) this.#blame(link.url, error.message);
      else if (isError(error, 'BAD_DATA')) this.#blame(link.url, error.shortMessage);
      throw error;
    } finally {
      if (!this.#transport.isClosed()) await this.#trust.save();
    }
  }

  /** Tries one node after another until `work` succeeds. An AppError is thrown at once, because it is not the fault of a node. */
  async any<Result>(work: Work<Result>): Promise<Outcome<Result>> {
    const failures: unknown[] = [];
    const attempt = (link: NodeLink) =>
      this.one(link, work).catch((error: unknown) => {
        failures.push(error);
        throw error;
      });
    try {
      return { result: await this.#transport.withFailover(attempt) };
    } catch (error) {
      if (isAppError(error)) throw error;
      return { failures: [...failures, error] };
    }
  }

  /** Asks the current node, and then all others at once. The result is null if some node answered, but none had it. */
  async search<Found>(search: Search<Found>, signal?: AbortSignal): Promise<Outcome<Found | null>> {
    const links = this.all();
    const ask = (link: NodeLink, ended: AbortSignal) => this.one(link, (node) => search(node, ended));
    const { found, failures } = await askFirst(links, ask, { headStartMs: HEAD_START_MS, signal });
    const fatal = failures.find((failure) => isAppError(failure));
    if (fatal !== undefined) throw fatal;
    return failures.length === links.length ? { failures } : { result: found };
  }

  #blame(url: string, message: string): void {
    if (this.#trust.avoids(url)) return;
    const { reason } = this.#trust.blame(url, message);
    this.#log?.({ event: 'chain-node-lied', data: { url, reason } });
  }
}

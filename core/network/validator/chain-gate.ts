/**
 * Controls who may read the chain from a company's validators in a closed network (docs/spec/chain-access.md). A JSON-RPC client must
 * present an access token from this company's authority service. An observer, a validator that follows the chain without voting, must
 * present its company's card, a signed list of that company's public keys. The settings come from the node's duties file (`Duties`).
 */

import type { Hex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import type { Clock } from '../../base/ports.ts';
import type { KnownAccounts } from '../../ledger/senders.ts';
import type { RpcGate } from '../../platform/ledger/json-rpc-server.ts';
import { isTokenCurrent, isTokenOf, tokenChallenge } from '../../platform/rules/chain/chain-access.ts';
import { type Network, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import type { Duties } from '../company/duties.ts';
import { nodeCardSchema } from '../rules/nodes/card.ts';
import type { Observer, PeerGate } from './ports/peer-transport.ts';

export class ChainGate implements RpcGate, PeerGate {
  readonly #clock: Clock;
  /**
   * Caches the tokens whose signature was verified. An honest authority has at most two valid tokens at a time, so the cache stays small.
   */
  readonly #verified = new Set<string>();
  /** The request key of each observer's company, or null if the observer has shown no valid card. */
  readonly #companies = new WeakMap<Observer, Hex | null>();
  #duties: Duties = {};
  #network: Network | undefined;
  #issuer: Hex | undefined;
  /** The chain counts as closed until `update` shows that it is open. */
  #isClosed = true;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get card(): string | undefined {
    return this.#duties.card;
  }

  get knownAccounts(): KnownAccounts | undefined {
    if (this.#network === undefined) return undefined;
    const { contracts, authorities } = this.#network;
    return { registry: contracts.entityRegistry, services: authorities?.members.map(({ account }) => account) ?? [] };
  }

  /** Applies the latest duties. Once a chain is closed, neither a missing network file nor an older one opens it again. */
  update(duties: Duties): void {
    if (duties.networkFile === undefined && duties.genesis === undefined) return;
    if (duties.card !== this.card) this.#issuer = cardIn(duties.card)?.authority.requestKey;
    const network = duties.networkFile === undefined ? undefined : readNetworkFile(duties.networkFile).network;
    const isSameChain = network !== undefined && network.chain.genesisHash === this.#network?.chain.genesisHash;
    this.#isClosed = network?.closed === true || (isSameChain && this.#isClosed);
    this.#network = network;
    this.#duties = duties;
  }

  challengeFor(token: string): string | null {
    const nowMs = this.#clock.nowMs();
    return isTokenCurrent(token, nowMs) && this.#isGenuine(token, nowMs) ? null : tokenChallenge(nowMs);
  }

  mayRead(observer: Observer): boolean {
    if (!this.isClosed) return true;
    const company = this.#companies.getOrInsertComputed(observer, () => companyOf(observer));
    if (this.#network?.authorities?.members.some(({ requestKey }) => requestKey === company)) return true;
    return (this.#duties.readers ?? []).some(({ key, untilMs }) => key === company && this.#clock.nowMs() < untilMs);
  }

  #isGenuine(token: string, nowMs: number): boolean {
    if (this.#verified.has(token)) return true;
    if (this.#issuer === undefined || !isTokenOf(this.#issuer, token)) return false;
    for (const known of this.#verified) if (!isTokenCurrent(known, nowMs)) this.#verified.delete(known);
    this.#verified.add(token);
    return true;
  }
}

/** Parses a card, or returns undefined if it is invalid. The schema also checks the card's signature. */
function cardIn(text: string | undefined) {
  return nodeCardSchema.safeParse(tryParseJson(text)).data;
}

function companyOf({ transportKey, card }: Observer): Hex | null {
  const shown = cardIn(card);
  return shown?.validators.some((validator) => validator.transportKey === transportKey) ? shown.authority.requestKey : null;
}

/**
 * Caches values that were read from the chain, because windows repeat their calls. The cache is cleared at each new block.
 * Failed reads are not cached. An offer that has ended cannot change, so it stays in the cache even after a new block.
 */

import { loadPoseidon } from '../../adapters/proving/poseidon.ts';
import type { Hex } from '../../base/bytes.ts';
import { type ChainDataRecord, type ChainGrant, outcomeOf } from '../../sharing/chain-reader.ts';
import type { TimelineEntry } from '../../sharing/timeline.ts';
import type { MarketOffer, MarketRequirement } from '../../version-1/market.ts';
import { rememberRequirement } from '../../version-1/requirements-seen.ts';
import type { Participant } from './home/participant.ts';

const noId: Hex = `0x${'00'.repeat(32)}`;

export class ChainMemory {
  readonly #participant: Participant;
  readonly #known = new Map<string, Promise<unknown>>();
  /** Offers that have reached a final state. */
  readonly #over = new Map<string, MarketOffer>();

  constructor(participant: Participant) {
    this.#participant = participant;
  }

  /** Clears the cache after a new block, or after a transaction of this profile. */
  forget(): void {
    this.#known.clear();
  }

  requirement(requestId: Hex): Promise<MarketRequirement | null> {
    const { market, documents } = this.#participant;
    return this.once(`requirement ${requestId}`, async () => {
      const requirement = await market.requirement(requestId);
      if (requirement !== null) await rememberRequirement(documents, requirement, await loadPoseidon());
      return requirement;
    });
  }

  requirementIds(): Promise<Hex[]> {
    return this.once('requirements', () => this.#participant.market.requirementIds());
  }

  async offer(offerId: string): Promise<MarketOffer | null> {
    const over = this.#over.get(offerId);
    if (over !== undefined) return over;
    const offer = await this.once(`offer ${offerId}`, () => this.#participant.market.marketOffer(BigInt(offerId)));
    if (offer !== null && outcomeOf(offer.state) !== undefined) this.#over.set(offerId, offer);
    return offer;
  }

  offersOf(requestId: Hex): Promise<bigint[]> {
    return this.once(`offers ${requestId}`, () => this.#participant.market.offerIds({ requestId }));
  }

  grant(offerId: string): Promise<ChainGrant | null> {
    return this.once(`grant ${offerId}`, () => this.#participant.chain.grant(BigInt(offerId)));
  }

  dataRecord(datasetId: Hex): Promise<ChainDataRecord | null> {
    return this.once(`record ${datasetId}`, () => this.#participant.chain.dataRecord(datasetId));
  }

  /** Whether the operator has revoked a pseudonym. */
  async isRevoked(pseudonym: Hex): Promise<boolean> {
    return (await this.once(`entity ${pseudonym}`, () => this.#participant.chain.entity(pseudonym)))?.revoked === true;
  }

  timeSeconds(): Promise<bigint> {
    return this.once('time', () => this.#participant.market.timeSeconds());
  }

  credit(account: Hex): Promise<bigint> {
    return this.once(`credit ${account}`, () => this.#participant.credit(account));
  }

  /**
   * Reads an account's balance without using the cache. The cache can be some seconds out of date, because the program notices a new block
   * late. A user who has just received coins must see them at once.
   */
  balance(account: Hex): Promise<bigint> {
    return this.#participant.market.balance(account);
  }

  /** Returns the events of an offer, together with the events of the offer's requirement and dataset. */
  timelineOfOffer({ offerId, requestId, datasetId }: MarketOffer): Promise<TimelineEntry[]> {
    return this.#timeline(offerId, requestId, datasetId);
  }

  /** Returns a dataset's events, without the events of its offers. */
  timelineOfDataset(datasetId: Hex): Promise<TimelineEntry[]> {
    return this.#timeline(0n, noId, datasetId);
  }

  /** Returns a requirement's own events: its publication and the changes to its locked money. */
  timelineOfRequirement(requestId: Hex): Promise<TimelineEntry[]> {
    return this.#timeline(BigInt(requestId), noId, noId);
  }

  #timeline(offerId: bigint, requestId: Hex, datasetId: Hex): Promise<TimelineEntry[]> {
    const subject = { offerId, requestId, datasetId, state: 'none', owner: noId, consumer: noId } as const;
    return this.once(`timeline ${offerId} ${requestId} ${datasetId}`, () => this.#participant.market.timeline(subject));
  }

  /** Caches the result of `ask` until the next block. */
  once<Answer>(question: string, ask: () => Promise<Answer>): Promise<Answer> {
    const known = this.#known.get(question) as Promise<Answer> | undefined;
    if (known !== undefined) return known;
    const asked = ask();
    this.#known.set(question, asked);
    asked.catch(() => {
      if (this.#known.get(question) === asked) this.#known.delete(question);
    });
    return asked;
  }
}

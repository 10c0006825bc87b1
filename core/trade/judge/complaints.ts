/**
 * Keeps the buyers' complaints for a judge, and finds the sales about which nobody has complained (docs/spec/trade.md#complaints).
 * A complaint holds both keys of the sold dataset, and is the only way in which a judge gets them.
 * Invariant: a sale gets either a stored complaint or a verdict without a check, whichever is saved first, and never both.
 */
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { PRICE_MIN_WEI } from '../../base/coins.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import type { Random } from '../../base/ports.ts';
import { english, type Sentence, say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { checkIdentityKey } from '../../crypto/identity-encryption.ts';
import type { MessageKey } from '../../crypto/message-box.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import type { PublicParameters } from '../../crypto/scheme-algebra.ts';
import { decodedKey } from '../../platform/clients/pkg.ts';
import type { Freshness } from '../../platform/hosting/service-chain.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { complaintDeadline, soleJudgeOf } from '../../platform/rules/authorities/judges.ts';
import type { ChainReader } from '../../platform/rules/chain/chain-reader.ts';
import { type Documents, documentFamily, hexIdsIn } from '../../platform/rules/documents/documents.ts';
import { marketOutcomes, type TradeOffer, type TradeReader } from '../../platform/rules/market/market.ts';
import { type BoxedComplaint, type Judgement, QUESTION_OFFERS_MAX } from '../../platform/rules/market/messages.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { requireStatedPrice } from '../rules/offer-description.ts';
import { boxComplaint, complaintSchema, openComplaint } from '../rules/seals/complaint.ts';
import { hasTag } from '../rules/seals/inner-key.ts';
import { fitsSeal, readSaleFacts, saleFactsSchema } from '../rules/seals/sale-facts.ts';

/** `facts` are those with which the complaint's keys were confirmed. `dueAt` is the time at which the sale times out. */
const storedSchema = z.strictObject({
  version: z.literal(1),
  complaint: complaintSchema,
  facts: saleFactsSchema,
  market: hexOfLength(20),
  dueAt: z.int(),
});
export type StoredComplaint = z.infer<typeof storedSchema>;
const complaintDocument = documentFamily('judge-complaint-', storedSchema);
const documentOf = (offerId: bigint) => complaintDocument(offerId.toString(16));

/** After an outage, a running buyer has this long to complain. */
const SILENCE_SECONDS = 3600n;
/** A longer pause between two answers counts as an outage, because the judge's computer may have been asleep. */
const PAUSE_SECONDS_MAX = 2n * SILENCE_SECONDS;

export interface ComplaintsOptions {
  readonly documents: Documents;
  readonly engine: PairingEngine;
  readonly parameters: PublicParameters;
  readonly keys: { readonly messageKey: MessageKey };
  readonly followed: { readonly network: Network };
  readonly chain: Pick<ChainReader, 'dataRecord'>;
  readonly trade: TradeReader;
  readonly freshness?: Freshness | undefined;
  readonly access: {
    /** Keeps the offers that are sold, have not timed out, and have this judge among their judges. */
    toJudge(offers: readonly TradeOffer[]): Promise<TradeOffer[]>;
    /** Returns the complaints of each other judge that answers, and how many answers show that a buyer could have complained. */
    askOthers(offerIds: readonly bigint[]): Promise<{ needed: number; answers: BoxedComplaint[][] }>;
  };
  readonly verdicts: {
    stored(offerId: bigint): Promise<Judgement | undefined>;
    store(offerId: bigint, found: Judgement): Promise<Judgement>;
  };
  readonly random: Random;
  readonly log: ServiceLog;
}

export class Complaints {
  readonly #options: ComplaintsOptions;
  /** Orders the saving of complaints and of verdicts without a check. */
  readonly #mutex = createQueue();
  /**
   * For each sale whose time for complaints is over, the first and the last time at which a majority answered that it has none.
   * These times are not stored, because a restart is an outage.
   */
  readonly #silences = new Map<bigint, { readonly first: bigint; readonly last: bigint }>();

  constructor(options: ComplaintsOptions) {
    this.#options = options;
  }

  stored(offerId: bigint): Promise<StoredComplaint | undefined> {
    return this.#options.documents.load(documentOf(offerId));
  }

  /** Checks a complaint and stores it. It needs no storage node. Safe to repeat. @throws AppError `COMPLAINT_REFUSED` */
  async accept(offerId: bigint, box: Hex): Promise<void> {
    const { documents, engine, parameters, keys, followed, chain, trade, access, verdicts, log } = this.#options;
    const offer = await trade.offer(offerId);
    const complaint = offer && (await openComplaint(keys.messageKey, offer, box));
    if (offer === null || complaint === null) throw refused(say`it is not a complaint of this offer's buyer to this judge`);
    if ((await this.stored(offerId)) !== undefined) return;
    if ((await access.toJudge([offer])).length === 0) throw refused(say`the offer is not a running sale that this judge decides`);
    if (((await trade.request(offer.requestId))?.price ?? 0n) <= PRICE_MIN_WEI) throw refused(say`the data was free`);
    await requireStatedPrice(trade, offer);

    const facts = await readSaleFacts({ network: followed.network, trade, chain }, offer);
    const { datasetKey, innerKey } = complaint;
    const key = decodedKey(engine, fromHex(datasetKey));
    const fitsInside = hasTag(facts.offerText) ? innerKey !== null && fitsSeal(fromHex(innerKey), facts) : innerKey === null;
    if (!fitsInside || key === null || !checkIdentityKey(engine, parameters, facts.identity, key))
      throw refused(say`its keys are not those of the sold data`);

    await this.#mutex(async () => {
      if ((await this.stored(offerId)) !== undefined) return;
      // The signature of that verdict may already have left, so a receipt would promise a check that cannot stop the payment.
      if ((await verdicts.stored(offerId))?.ok) throw refused(say`this judge has already decided to pay the owner`);
      await documents.save(documentOf(offerId), { version: 1, complaint, facts, market: offer.market, dueAt: Number(offer.dueAt) });
      log({ event: 'complaint-stored', data: { offerId: String(offerId) } });
    });
  }

  /** Returns the complaints about these offers, boxed for another judge. The sole judge of an earlier market keeps its complaints. */
  async passOn(offerIds: readonly bigint[], judgeKey: Hex): Promise<BoxedComplaint[]> {
    const { followed, random } = this.#options;
    const boxed: BoxedComplaint[] = [];
    for (const offerId of (await this.#offerIds()).intersection(new Set(offerIds))) {
      const stored = await this.stored(offerId);
      if (stored === undefined || soleJudgeOf(followed.network, stored.market) !== null) continue;
      boxed.push({ offerId: String(offerId), box: await boxComplaint(random, judgeKey, offerId, stored.complaint) });
    }
    return boxed;
  }

  /** Asks the other judges for complaints about `offers`, by default about all running sales, and stores those that it gets. */
  async collect(offers?: readonly TradeOffer[]): Promise<void> {
    const { trade, access } = this.#options;
    try {
      const complained = await this.#offerIds();
      const sales = (await access.toJudge(offers ?? (await trade.soldOffers()))).filter(({ offerId }) => !complained.has(offerId));
      for (let from = 0; from < sales.length; from += QUESTION_OFFERS_MAX) await this.#ask(sales.slice(from, from + QUESTION_OFFERS_MAX));
    } catch (error) {
      this.#silences.clear();
      throw error;
    }
  }

  /** Returns the sales that can be decided now, those with a complaint first. Also deletes the complaints of sales that have ended. */
  async dueSales(): Promise<TradeOffer[]> {
    const { trade, access } = this.#options;
    const sales = await access.toJudge(await trade.soldOffers());
    const running = new Set(sales.map(({ offerId }) => offerId));
    const complained = await this.#offerIds();
    for (const offerId of complained.difference(running)) await this.#removeIfEnded(offerId);
    for (const offerId of this.#silences.keys()) if (!running.has(offerId)) this.#silences.delete(offerId);
    const silent = sales.filter(({ offerId }) => !complained.has(offerId) && this.#isSilent(offerId));
    return [...sales.filter(({ offerId }) => complained.has(offerId)), ...silent];
  }

  /** Stores the verdict that pays the owner without a check, if the judges have had no complaint for long enough. */
  payIfSilent(offer: TradeOffer): Promise<void> {
    const { trade, verdicts } = this.#options;
    return this.#mutex(async () => {
      if (!this.#isSilent(offer.offerId) || (await this.stored(offer.offerId)) !== undefined) return;
      // If the offer was sold at a price other than the one it states, its buyer gets no key, and either side may have cheated.
      // Without a verdict, both get their money back.
      await requireStatedPrice(trade, offer);
      await verdicts.store(offer.offerId, { ok: true, isUnseen: true });
    });
  }

  #isSilent(offerId: bigint): boolean {
    const silence = this.#silences.get(offerId);
    return silence !== undefined && silence.last - silence.first >= SILENCE_SECONDS;
  }

  async #ask(offers: readonly TradeOffer[]): Promise<void> {
    const { trade, access, freshness } = this.#options;
    const now = await trade.timeSeconds();
    // While the chain is halted, a buyer gets no key, so its silence means nothing.
    if (offers.some((offer) => now > complaintDeadline(offer))) await freshness?.recentBlock();
    const offerIds = offers.map(({ offerId }) => offerId);
    const { needed, answers } = await access.askOthers(offerIds);
    const boxesByJudge = answers.map((complaints) => new Map(complaints.map(({ offerId, box }) => [BigInt(offerId), box])));
    for (const offer of offers) {
      const { offerId } = offer;
      const boxes = boxesByJudge.flatMap((boxesOfJudge) => boxesOfJudge.get(offerId) ?? []);
      for (const box of boxes) await this.#acceptPassed(offerId, box);
      const earlier = this.#silences.get(offerId);
      const first = earlier !== undefined && now - earlier.last <= PAUSE_SECONDS_MAX ? earlier.first : now;
      if (now > complaintDeadline(offer) && answers.length - boxes.length >= needed) this.#silences.set(offerId, { first, last: now });
      else this.#silences.delete(offerId);
    }
  }

  /** A false complaint from another judge is only logged, because that judge could otherwise stop every payment. */
  async #acceptPassed(offerId: bigint, box: Hex): Promise<void> {
    await this.accept(offerId, box).catch((error: unknown) => {
      if (!isAppError(error) || !['COMPLAINT_REFUSED', 'BOX_NEWER_VERSION', 'OFFER_OTHER_PRICE'].includes(error.code)) throw error;
      this.#options.log({ event: 'complaint-refused', data: { offerId: String(offerId), reason: english(error.sentences.what) } });
    });
  }

  /** Only the chain can show that a sale has ended. A wrong clock or an incomplete index must not make the judge forget a complaint. */
  async #removeIfEnded(offerId: bigint): Promise<void> {
    const { trade, documents } = this.#options;
    const [offer, stored] = [await trade.offer(offerId), await this.stored(offerId)];
    const hasEnded = marketOutcomes.some((outcome) => outcome === offer?.state);
    if (hasEnded || (await trade.blockSeconds()) > (stored?.dueAt ?? 0)) await documents.remove(documentOf(offerId));
  }

  async #offerIds(): Promise<Set<bigint>> {
    return new Set((await hexIdsIn(this.#options.documents, complaintDocument)).map(BigInt));
  }
}

function refused(reason: Sentence): AppError {
  return new AppError('COMPLAINT_REFUSED', {
    what: say`The judge does not accept the complaint: ${reason}.`,
    consequence: 'This judge has not stored the complaint, and does not check the data.',
    remedy: 'If the sale has not ended, keep your program running, because it repeats the complaint. If this lasts, tell the operator.',
  });
}

/**
 * The buyer's side of a trade, as a state machine that can resume after a crash.
 * It downloads the encrypted data and its header (the encrypted key), and locks the price.
 * It then gets the key from the fragments that the storage nodes (proxies) hand out, decrypts and checks the data, and confirms.
 * Invariants (docs/spec/trade.md#complaints):
 * - Before paying, the buyer has stored the facts that the owner has tagged, with their header, their file and the inner key.
 * - The check of the data reads only these stored values. The buyer confirms only if the data is on disk and has passed.
 * - A complaint shows the data to the judges, so only a failed check causes one. An error or a delay never does, because the network's
 *   operator could force those.
 */

import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { decodedOrNothing } from '../../base/codec.ts';
import { isFree } from '../../base/coins.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { decimal, hexOfLength, hexUpTo } from '../../base/hex-shapes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { decodeGrantContext, decodeSourceContext } from '../../crypto/context.ts';
import { type FileLabel, fileLabelOf } from '../../crypto/file-stream.ts';
import { parseIdentity } from '../../crypto/identity.ts';
import { checkIdentityKey, decapsulate } from '../../crypto/identity-encryption.ts';
import { open } from '../../crypto/re-encryption.ts';
import type { Fragment, IdentityKey } from '../../crypto/scheme-algebra.ts';
import { decodeFragment, decodeGrant, decodeHeader, encodeIdentityKey } from '../../crypto/scheme-encodings.ts';
import { grantHash } from '../../crypto/scheme-hashes.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import type { ChainDataRecord } from '../../platform/rules/chain/chain-reader.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { type MarketOutcome, marketOutcomes, type TradeOffer } from '../../platform/rules/market/market.ts';
import { describedHash } from '../../platform/rules/market/messages.ts';
import type { SaleProxy } from '../../platform/rules/market/ports.ts';
import { receiverOf, type TradeTools } from '../../platform/rules/market/tools.ts';
import { downloadFromFastest } from '../../platform/rules/messages/fastest-download.ts';
import { failureToReport, resultsOf } from '../../platform/rules/messages/service-ports.ts';
import type { Guard } from '../../platform/rules/workflows/outbox.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import type { Machine } from '../../platform/rules/workflows/workflow.ts';
import { isBrokenPromise } from './failed-tests.ts';
import { fromBalance } from './from-balance.ts';
import { readHeader } from './header-check.ts';
import { endOf, readOffer, type SeenOffer } from './offer-end.ts';
import { type Complaint, complaintSchema, signComplaint } from './seals/complaint.ts';
import { hasTag, openInnerKey } from './seals/inner-key.ts';
import { fitsSeal, type SaleFacts, saleFactsSchema } from './seals/sale-facts.ts';

const proxyIndexes = z.array(z.int().min(1)).max(255);
/** How the buyer got the data's key. `verified` lists the proxies whose fragments gave that key, by their number in the offer's market. */
const keyDeliverySchema = z.strictObject({ by: z.enum(['proxies', 'authorities']), verified: proxyIndexes, faulty: proxyIndexes });
export type KeyDelivery = z.infer<typeof keyDeliverySchema>;

const storedSaleSchema = z.strictObject({
  facts: saleFactsSchema,
  market: hexOfLength(20),
  price: z.string().regex(/^[0-9]{1,78}$/),
  innerKey: complaintSchema.shape.innerKey,
});
/** All that the check of the data, and a complaint about it, need to know of a sale. */
export type StoredSale = z.infer<typeof storedSaleSchema>;
/** A sale as the chain shows it. Its seal is not checked. */
export type PublishedSale = Omit<StoredSale, 'innerKey'>;

const commonFields = z.strictObject({
  version: z.literal(2),
  offerId: decimal,
  requestId: hexOfLength(32),
  datasetId: hexOfLength(32),
  pseudonymIndex: z.int().min(0),
  /** Missing until the key has arrived, and in the purchases of older versions. */
  keyDelivery: keyDeliverySchema.exactOptional(),
  /** Stored just before the payment. A purchase that another program has paid takes it from the chain once. */
  sale: storedSaleSchema.exactOptional(),
});
const fetched = commonFields.extend({ header: hexUpTo(2048), context: hexUpTo(2048) });
/** `key` decrypts the data. Storing the key here is safe, because the purchase is encrypted on disk. */
const opened = fetched.extend({ key: hexOfLength(32) });

/** A buyer's purchase in each state of its workflow. */
export const boughtWorkSchema = z.discriminatedUnion('state', [
  commonFields.extend({ state: z.literal('found') }),
  fetched.extend({ state: z.literal('fetched') }),
  fetched.extend({ state: z.literal('bought') }),
  opened.extend({ state: z.literal('opened') }),
  opened.extend({ state: z.literal('received') }),
  /** The data differs from its record on the chain or from its preview, fails a test, or cannot be decrypted. */
  commonFields.extend({
    state: z.literal('refused'),
    reason: z.string(),
    /** `stored` once a majority of the judges has stored the complaint. Missing if the purchase has no complaint. */
    complaint: z.enum(['due', 'stored']).exactOptional(),
    /** Kept for repeating the complaint, because a revoked buyer gets no key. */
    datasetKey: complaintSchema.shape.datasetKey.exactOptional(),
  }),
  commonFields.extend({
    state: z.literal('ended'),
    outcome: z.enum(marketOutcomes),
    received: z.boolean(),
    /** These two outlast the keys, so that the buyer can still see who could read the data. */
    hadSeal: z.literal(true).exactOptional(),
    hadComplaint: z.literal(true).exactOptional(),
  }),
]);
export type BoughtWork = z.infer<typeof boughtWorkSchema>;

/** Whether the buyer has kept the data of a refused purchase. It has if only the preview, a quality test or a further column was false. */
export function isKept(work: BoughtWork): boolean {
  return work.state === 'refused' && (work.reason === FALSE_PREVIEW || isBrokenPromise(work.reason));
}

/** Whether the owner could be paid for bad data if the program stopped now. */
export function needsProgram(work: BoughtWork): boolean {
  if (work.state === 'refused') return work.sale === undefined || work.complaint === 'due';
  if (work.sale === undefined) return work.state === 'bought' || work.state === 'opened';
  return work.state !== 'received' && work.state !== 'ended' && !isFree(work.sale.price);
}

/** Returns the name under which a purchase's record is stored. */
export const boughtDocument = documentFamily('bought-', boughtWorkSchema);

/**
 * Decides whether the transaction of an automatic purchase may be signed. It works like a {@link Guard}: it throws to refuse, and
 * otherwise returns the nonce to sign with. `described` is the hash of the offer's description.
 */
export type BuyingRule = (described: Hex) => ReturnType<Guard>;

/** Why data has failed its check. */
export interface Refusal {
  readonly reason: string;
  /** False if the reason depends on something besides the stored sale, which the operator may have forged. */
  readonly mayComplain: boolean;
}

export interface BoughtPorts extends Pick<Watch, 'onFaultyProxy'> {
  readonly ciphertextPath: string;
  /** The hash of the PKG's parameters in the network file. */
  readonly parametersHash: Hex;
  /** Whether the encrypted file is on disk, with this hash if one is given. It can vanish, because a damaged file is deleted. */
  hasCiphertext(sha256?: Hex): Promise<boolean>;
  /** Reads the sale from the chain. All calls of one attempt return the same object. */
  readSale(): Promise<PublishedSale>;
  /** Throws if the file is larger than the buyer has agreed to. */
  requireAgreedSize(facts: SaleFacts): Promise<void>;
  /**
   * Decrypts the data and compares it with the sale, without the chain. Returns null if the data matches.
   * Data that fails only its preview or a quality test is kept.
   */
  unpack(sale: StoredSale, key: Uint8Array, label: FileLabel): Promise<Refusal | null>;
  /**
   * Throws if the offer has changed since the buyer read it, or if the buyer has not agreed to the offer's terms of use.
   * Also throws if the owner lacks a name that the buyer demands, or if too few authorities answer.
   */
  requireAgreed(offer: TradeOffer, sale: StoredSale): Promise<void>;
  /** Sends a complaint to each judge of the sale. Throws unless a majority has stored it. */
  complain(complaint: Complaint): Promise<void>;
  /** Runs lookups together. With `isShared`, they use the newest blocks that the home has read, which include its own transactions. */
  lookUp<Result>(read: () => Promise<Result>, isShared: boolean): Promise<Result>;
  /** The user's choices: whether to buy, and whether to confirm the purchase once the data is checked. */
  readonly decided: { readonly buy: boolean; readonly confirm: boolean };
}

type WorkIn<State extends BoughtWork['state']> = Extract<BoughtWork, { state: State }>;
type EncodedHeader = Pick<WorkIn<'fetched'>, 'header' | 'context'>;

/**
 * Creates the state machine for one attempt at a purchase. The steps share one read of the chain, except that a step reads the chain again
 * before it buys or confirms, if another step came in between.
 */
export function boughtMachine(tools: TradeTools, ports: BoughtPorts): Machine<BoughtWork> {
  const { decided } = ports;
  const save = (work: BoughtWork) => tools.documents.save(boughtDocument(work.offerId), work);
  let isFirstStep = true;
  const look = (work: BoughtWork, mayPay = false) => {
    const isShared = isFirstStep || !mayPay;
    isFirstStep = false;
    return ports.lookUp(() => readOffer(tools, BigInt(work.offerId)), isShared);
  };

  let downloaded: SaleFacts | undefined;
  /** Returns the header of `facts`, and ensures that their file is on disk. A file that this attempt has downloaded is not hashed again. */
  const hold = async ({ header, context, ...work }: BoughtWork & EncodedHeader, facts: SaleFacts): Promise<EncodedHeader> => {
    if (facts === downloaded) return { header, context };
    await ports.requireAgreedSize(facts);
    const isRecorded = readHeader(tools.engine, tools.deployment, recordOf(facts), { header, context }).kind === 'recorded';
    return isRecorded && (await ports.hasCiphertext(facts.ciphertextHash)) ? { header, context } : fetchFile(tools, ports, work, facts);
  };

  /** Stores the sale of a purchase that was paid without it, by an older release or on another computer. */
  const adopt = async (work: BoughtWork & EncodedHeader): Promise<BoughtWork> => {
    const published = await ports.readSale();
    const sale = { ...published, innerKey: await innerKeyOfSale(tools, work, published.facts) };
    const held = await hold(work, sale.facts);
    const isSame = held.header === work.header && held.context === work.context;
    return work.state === 'opened' && isSame ? { ...work, sale } : { ...pickCommonFields(work), ...held, state: 'bought', sale };
  };

  const check = async (work: WorkIn<'opened'>): Promise<BoughtWork> => {
    const { sale } = work;
    if (sale === undefined) return adopt(work);
    if (!(await ports.hasCiphertext())) await fetchFile(tools, ports, work, sale.facts);
    const refusal = await ports.unpack(sale, fromHex(work.key), fileLabelOf(decodeSourceContext(fromHex(work.context))));
    return refusal === null ? { ...work, state: 'received' } : refuse(work, sale, refusal);
  };

  let hasComplained = false;
  const complain = async (work: WorkIn<'refused'>): Promise<BoughtWork | undefined> => {
    const { sale, datasetKey, reason } = work;
    if (sale === undefined) {
      // The older release that refused this data has used no inner key, so its check justifies giving none away.
      const published = await ports.readSale();
      return refuse(work, { ...published, innerKey: null }, { reason, mayComplain: true });
    }
    if (work.complaint === undefined) return undefined;
    if (datasetKey === undefined)
      return { ...work, datasetKey: toHex(encodeIdentityKey(tools.engine, await fetchDatasetKey(tools, work, sale.facts))) };
    hasComplained = true;
    const { account } = tools.keysOf(work.pseudonymIndex);
    await ports.complain(signComplaint(account, BigInt(work.offerId), { datasetKey, innerKey: sale.innerKey }));
    return work.complaint === 'due' ? { ...work, complaint: 'stored' } : undefined;
  };

  return {
    save,
    stages: {
      found: {
        waitsFor: 'proxies',
        step: async (work) => {
          const end = await endIfUnpaid(tools, work, await look(work));
          if (end !== undefined) return end;
          const { facts } = work.sale ?? (await ports.readSale());
          await ports.requireAgreedSize(facts);
          const header = await fetchFile(tools, ports, work, facts);
          downloaded = facts;
          return { ...pickCommonFields(work), state: 'fetched', ...header };
        },
      },
      fetched: {
        waitsFor: 'me',
        step: async (work) => {
          const seen = await look(work, decided.buy);
          const { offer } = seen;
          assert(offer !== null, 'a purchase must begin with an offer on chain');
          if (offer.state === 'sold' || offer.state === 'paid') return { ...work, state: 'bought' };
          const end = await ended(tools, work, seen, false);
          if (end !== undefined) return end;
          if (!decided.buy) return undefined;

          const published = await ports.readSale();
          const sale = { ...published, innerKey: await innerKeyOfSale(tools, work, published.facts) };
          // An earlier payment may still be on its way, and a complaint about it needs its key. An honest owner never changes the key.
          if (work.sale !== undefined && work.sale.innerKey !== sale.innerKey) throw sealInvalid();
          await ports.requireAgreed(offer, sale);
          await requireStillStored(tools, work);
          const ready = { ...work, ...(await hold(work, sale.facts)), sale };
          await save(ready);
          await buy(tools, work, offer, sale);
          return { ...ready, state: 'bought' };
        },
      },
      bought: {
        waitsFor: 'proxies',
        step: async (work) => {
          const end = await endIfUnpaid(tools, work, await look(work));
          if (end !== undefined) return end;
          if (work.sale === undefined) return adopt(work);
          const { key, keyDelivery } = await openHeader(tools, ports, work, work.sale.facts);
          if (key !== null) return { ...work, state: 'opened', key: toHex(key), keyDelivery };
          return refuse({ ...work, keyDelivery }, work.sale, { reason: 'the header cannot be decrypted', mayComplain: true });
        },
      },
      opened: {
        waitsFor: 'me',
        step: async (work) => {
          isFirstStep = false;
          return check(work).catch(async (error: unknown) => {
            const end = isAppError(error)
              ? await whileOnline(async () => endIfUnpaid(tools, work, await look(work)), undefined)
              : undefined;
            if (end === undefined) throw error;
            return end;
          });
        },
      },
      received: {
        waitsFor: 'me',
        step: async (work) => {
          const end = await ended(tools, work, await look(work, decided.confirm), true);
          if (end !== undefined) return end;
          if (!decided.confirm) return undefined;
          await confirm(tools, work);
          return endedAs(work, 'paid', true);
        },
      },
      refused: {
        waitsFor: 'pkg',
        step: async (work) => {
          // An attempt ends with its complaint, so its caller learns of the refusal even if the judges decide at once.
          if (hasComplained) return undefined;
          // The judges can store a complaint while the chain does not answer.
          const end = await whileOnline(async () => ended(tools, work, await look(work), isKept(work)), undefined);
          if (end !== undefined) return end;
          return complain(work).catch((error: unknown) => {
            if (!isAppError(error)) throw error;
            // A stored complaint is repeated only as a precaution, so that may fail until the next attempt.
            if (work.complaint === 'stored') return undefined;
            throw complaintNotStored(error);
          });
        },
      },
      ended: { waitsFor: 'nobody' },
    },
  };
}

function pickCommonFields({ version, offerId, requestId, datasetId, pseudonymIndex, keyDelivery, sale }: BoughtWork) {
  return { version, offerId, requestId, datasetId, pseudonymIndex, ...(keyDelivery && { keyDelivery }), ...(sale && { sale }) };
}

function recordOf({ datasetId, owner, identity, datasetRoot, headerHash, ciphertextHash, ciphertextSize }: SaleFacts): ChainDataRecord {
  const holder = parseIdentity(identity).contract;
  return { datasetId, owner, holder, datasetRoot: BigInt(datasetRoot), headerHash, ciphertextHash, ciphertextSize: BigInt(ciphertextSize) };
}

/** Returns the inner key of an offer, or null if the offer has no tag. @throws AppError `OFFER_NOT_SEALED` unless the tag fits `facts` */
async function innerKeyOfSale({ keysOf }: TradeTools, work: BoughtWork, facts: SaleFacts): Promise<Hex | null> {
  if (!hasTag(facts.offerText)) return null;
  const innerKey = await openInnerKey(keysOf(work.pseudonymIndex).messageKey, BigInt(work.offerId), facts.offerText);
  if (innerKey === null || !fitsSeal(innerKey, facts)) throw sealInvalid();
  return toHex(innerKey);
}

function sealInvalid(): AppError {
  return new AppError('OFFER_NOT_SEALED', {
    what: 'The seal of this offer does not open for you, or does not match what the network shows about the offer.',
    consequence: 'This step has paid nothing, and the data was not opened.',
    remedy: 'Do not buy or confirm this offer. Tell its owner and the operator of the network.',
  });
}

function refuse(work: BoughtWork, sale: StoredSale, { reason, mayComplain }: Refusal): BoughtWork {
  const refused = { ...pickCommonFields(work), sale, state: 'refused', reason } as const;
  return mayComplain && !isFree(sale.price) ? { ...refused, complaint: 'due' } : refused;
}

function complaintNotStored(cause: AppError): AppError {
  const sentences = {
    what: say`The data fails its check, and the operator has not stored your complaint yet. ${cause.sentences.what}`,
    consequence: say`Without a complaint, the owner is paid three days after the purchase.`,
    remedy: say`Keep Vouchsafe running and unlocked, so that it can try again. On the command line, run \`vouchsafe purchase receive\` again.`,
  };
  return new AppError(cause.code, sentences, { cause, data: cause.data });
}

/** Only a paid purchase that still lacks its data keeps the sale, because it may fetch the data again. */
function endedAs(work: BoughtWork, outcome: MarketOutcome, received: boolean): BoughtWork {
  const { sale, ...common } = pickCommonFields(work);
  const hadComplaint = work.state === 'refused' && work.complaint !== undefined;
  const readers = { ...(sale?.innerKey && { hadSeal: true as const }), ...(hadComplaint && { hadComplaint }) };
  return { ...common, state: 'ended', outcome, received, ...readers, ...(sale && outcome === 'paid' && !received && { sale }) };
}

/** Returns a paid purchase at its first step. */
export function restarted(work: BoughtWork): BoughtWork {
  return { ...pickCommonFields(work), state: 'found' };
}

async function ended(tools: TradeTools, work: BoughtWork, seen: SeenOffer, received: boolean): Promise<BoughtWork | undefined> {
  const outcome = await endOf(tools, BigInt(work.offerId), tools.keysOf(work.pseudonymIndex).account, seen);
  return outcome && endedAs(work, outcome, received);
}

/**
 * Returns the purchase in state `ended` if the offer has ended and the owner was not paid. Otherwise returns undefined.
 * This function also ends an expired offer on the chain, which refunds the buyer.
 * A step calls this function before its own work, or after that has failed. That way, a step that keeps failing cannot block the refund.
 */
async function endIfUnpaid(tools: TradeTools, work: BoughtWork, seen: SeenOffer): Promise<BoughtWork | undefined> {
  const end = await ended(tools, work, seen, false);
  return end?.state === 'ended' && end.outcome === 'paid' ? undefined : end;
}

/**
 * Downloads the ciphertext from the first proxy that has it, and returns the dataset's header.
 * @throws AppError `HEADER_MISLEADING`, `HEADER_NOT_RECORDED` or a proxy's error
 */
async function fetchFile(
  { engine, deployment, holders, keysOf, transfer }: TradeTools,
  { ciphertextPath: destination, onFaultyProxy }: BoughtPorts,
  work: Pick<BoughtWork, 'pseudonymIndex'>,
  facts: SaleFacts,
): Promise<EncodedHeader> {
  const record = recordOf(facts);
  const file = { ...transfer, sha256: record.ciphertextHash, bytes: Number(record.ciphertextSize), destination };
  const candidateProxies = holders(keysOf(work.pseudonymIndex));
  const reportFaulty = (position: number) => {
    // Report only proxies of the offer's market, because a report identifies a proxy by its number there.
    if (position < deployment.market.proxies.length) onFaultyProxy?.(position + 1);
  };
  const failures: AppError[] = [];
  for await (const response of resultsOf(candidateProxies, (proxy, _, signal) => proxy.getHeader(record.headerHash, signal))) {
    try {
      if ('failure' in response) throw response.failure;
      const given = { header: toHex(response.value.header), context: toHex(response.value.context) };
      const reading = readHeader(engine, deployment, record, given);
      if (reading.kind === 'misleading') throw invalidHeaderError(reading.reason);
      if (reading.kind === 'other') {
        reportFaulty(response.position);
        continue;
      }
      await downloadFromFastest(candidateProxies, response.position, file);
      return given;
    } catch (error) {
      if (!(error instanceof AppError) || error.code === 'HEADER_MISLEADING') throw error;
      if (error.code === 'DOWNLOAD_HASH_MISMATCH') reportFaulty(response.position);
      failures.push(error);
    }
  }
  throw (
    failureToReport(failures) ??
    new AppError('HEADER_NOT_RECORDED', {
      what: 'No storage node has the recorded header of this dataset, which holds its encrypted key.',
      consequence: 'Nothing was paid.',
      remedy: "Do not buy this offer, and tell the network's operator.",
    })
  );
}

function invalidHeaderError(reason: ReturnType<typeof say>): AppError {
  return new AppError('HEADER_MISLEADING', {
    what: say`The owner recorded an invalid header (the part of a dataset that holds its encrypted key): ${reason}.`,
    consequence: 'It was not used; no money is at risk.',
    remedy: 'The owner is at fault. Do not buy this offer.',
  });
}

/**
 * Checks before the payment that the proxies still store the offer's data. An owner could withdraw an offer, delete the dataset, and make
 * the offer again with the old receipts, and the judges could then not check the sale. A proxy deletes nothing while the offer is open, so
 * the data is safe if the proxy still has the offer's grant (the public part of its re-encryption key). @throws AppError `OFFER_DATA_GONE`,
 * or a proxy's error if none has answered
 */
async function requireStillStored({ deployment, proxies, keysOf }: TradeTools, work: BoughtWork): Promise<void> {
  const { threshold } = deployment.market;
  const candidateProxies = proxies(keysOf(work.pseudonymIndex));
  const failures: AppError[] = [];
  let kept = 0;
  for await (const response of resultsOf(candidateProxies, (proxy, _, signal) => proxy.saleGrant(BigInt(work.offerId), signal))) {
    if ('failure' in response) failures.push(response.failure);
    else if (++kept >= threshold) return;
  }
  const inconclusiveFailures = failures.filter(({ code }) => code !== 'PROXY_GRANT_UNKNOWN');
  if (kept + inconclusiveFailures.length < threshold)
    throw new AppError('OFFER_DATA_GONE', {
      what: 'The storage nodes do not keep the data of this offer any more.',
      consequence: 'Nothing was paid.',
      remedy: 'Do not buy this offer.',
    });
  if (kept === 0) throw failureToReport(inconclusiveFailures);
}

async function buy(
  { trade, outbox, keysOf, transfer }: TradeTools,
  work: BoughtWork,
  offer: TradeOffer,
  { facts, price }: StoredSale,
): Promise<void> {
  const described = describedHash(BigInt(facts.answer), facts.offerText);
  const { account } = keysOf(work.pseudonymIndex);
  const call = { contract: 'tradeMarket', method: 'buy', arguments: [work.offerId, described] } as const;
  const send = (value: bigint) => outbox.perform(`buy-${work.offerId}-${offer.dueAt}`, account, { ...call, value }, transfer.signal);
  await fromBalance(BigInt(price), () => trade.balanceOf(account.address), send).catch((cause: unknown) => {
    if (!isAppError(cause, 'CHAIN_TRANSACTION_REJECTED') || !String(cause.data.reason).startsWith('OfferChanged')) throw cause;
    throw offerChanged(cause);
  });
}

async function confirm({ outbox, keysOf, transfer }: TradeTools, { offerId, pseudonymIndex }: BoughtWork): Promise<void> {
  const call = { contract: 'tradeMarket', method: 'confirm', arguments: [offerId] } as const;
  await outbox.perform(`confirm-${offerId}`, keysOf(pseudonymIndex).account, call, transfer.signal);
}

export function offerChanged(cause?: unknown): AppError {
  return new AppError(
    'OFFER_CHANGED',
    {
      what: 'The owner has changed this offer since you read it.',
      consequence: 'Nothing was paid.',
      remedy: 'Look at the offers for your request again. If you still want this one, buy again.',
    },
    { cause },
  );
}

/**
 * Recovers the key that decrypts the data. First tries to combine the fragments of enough proxies.
 * If that fails, asks the key service (`pkg`, which the authorities run) for the dataset's own private key, and decrypts the header
 * directly. The key is null if the header does not open even with that key.
 */
async function openHeader(
  tools: TradeTools,
  { onFaultyProxy, lookUp, parametersHash }: BoughtPorts,
  work: WorkIn<'bought'>,
  facts: SaleFacts,
): Promise<{ readonly key: Uint8Array | null; readonly keyDelivery: KeyDelivery }> {
  const { engine, parameters, deployment, pkg, keysOf } = tools;
  // Under other parameters, a false key would pass every check.
  if (parametersHash !== facts.parametersHash) throw falseKey();
  const keys = keysOf(work.pseudonymIndex);
  const offerId = BigInt(work.offerId);
  const receiverIdentity = receiverOf(deployment, keys.account.address, offerId);
  const key = await pkg.identityKey(keys, receiverIdentity);
  const faulty = new Set<number>();
  const { grantHash: offeredGrantHash } = await lookUp(() => tools.trade.publishedOffer(offerId), true);
  const opened = await openWithFragments(tools, work, { key, receiverIdentity, facts, offeredGrantHash }, faulty);
  for (const index of faulty) onFaultyProxy?.(index);
  if (opened !== null) return { key: opened.key, keyDelivery: { by: 'proxies', verified: opened.verified, faulty: [...faulty] } };
  const context = decodeSourceContext(fromHex(work.context));
  const datasetKey = await fetchDatasetKey(tools, work, facts);
  return {
    key: decapsulate(engine, parameters, datasetKey, decodeHeader(engine, fromHex(work.header)), context),
    keyDelivery: { by: 'authorities', verified: [], faulty: [...faulty] },
  };
}

/** @throws AppError `PKG_KEY_INVALID`, because a false key would make a good header look bad */
async function fetchDatasetKey({ engine, parameters, pkg, keysOf }: TradeTools, work: BoughtWork, { identity }: SaleFacts) {
  const key = await pkg.datasetKey(keysOf(work.pseudonymIndex), identity, BigInt(work.offerId));
  if (!checkIdentityKey(engine, parameters, identity, key)) throw falseKey();
  return key;
}

function falseKey(): AppError {
  return new AppError('PKG_KEY_INVALID', {
    what: 'The key from the operator does not belong to this dataset.',
    consequence: 'The key was not used. Your price stays locked.',
    remedy: 'Try again. If the error repeats, tell the operator of the network.',
  });
}

async function openWithFragments(
  { engine, parameters, deployment, proxies, keysOf }: TradeTools,
  work: WorkIn<'bought'>,
  {
    key,
    receiverIdentity,
    facts,
    offeredGrantHash,
  }: { readonly key: IdentityKey; readonly receiverIdentity: string; readonly facts: SaleFacts; readonly offeredGrantHash: Hex },
  faulty: Set<number>,
): Promise<{ readonly key: Uint8Array; readonly verified: number[] } | null> {
  const offerId = BigInt(work.offerId);
  const { threshold, proxies: marketProxies } = deployment.market;
  const recorded = {
    headerHash: facts.headerHash,
    grantHash: offeredGrantHash,
    threshold,
    proxies: marketProxies.length,
    receiverIdentity,
  };
  const sourceContext = decodeSourceContext(fromHex(work.context));
  const header = decodeHeader(engine, fromHex(work.header));
  const fragments: Fragment[] = [];
  const ask = (proxy: SaleProxy, _: number, signal: AbortSignal) =>
    Promise.all([proxy.saleFragment(offerId, signal), proxy.saleGrant(offerId, signal)]);
  for await (const given of resultsOf(proxies(keysOf(work.pseudonymIndex)), ask)) {
    if ('failure' in given) continue;
    const [response, stored] = given.value;
    const parts = decodedOrNothing(() => ({
      fragment: decodeFragment(engine, fromHex(response.fragment)),
      grant: decodeGrant(engine, stored.grant),
      grantContext: decodeGrantContext(stored.context),
    }));
    const index = given.position + 1;
    if (parts?.fragment.index !== index || toHex(grantHash(engine, parts.grantContext, parts.grant)) !== offeredGrantHash) {
      faulty.add(index);
      continue;
    }
    fragments.push(parts.fragment);
    if (fragments.length < threshold) continue;
    const { grant, grantContext } = parts;
    const verdict = open(engine, parameters, key, { grant, grantContext, sourceContext, header, fragments, recorded });
    for (const culprit of verdict.faultyProxies) faulty.add(culprit);
    if (verdict.opened) {
      const verified = fragments.map((fragment) => fragment.index).filter((sender) => !faulty.has(sender));
      return { key: verdict.key, verified: verified.sort((left, right) => left - right) };
    }
    // If a proxy is at fault, the fragments of other proxies can still succeed. In all other cases, more fragments do not help.
    if (verdict.party !== 'proxies') return null;
  }
  return null;
}

export function unknownHere(code: ErrorCode, kind: Sentence, id: string): AppError {
  return new AppError(
    code,
    {
      what: say`There is no ${kind} ${id} here.`,
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    },
    { data: { id } },
  );
}

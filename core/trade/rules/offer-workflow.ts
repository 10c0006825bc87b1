/**
 * The owner's side of a trade, as a state machine that can resume after a crash. It proves that the dataset meets the request, creates a
 * re-encryption key for the buyer (whose public part is the grant), and gives each storage node (proxy) one key share. It collects
 * the proxies' receipts, which are signed promises to deliver, and sends the offer to the market. The owner may then go offline.
 * Invariants: the grant is stored before any proxy sees it, so a retry sends the same grant. The offer is sent only after (2t - 1) proxies
 * have signed a receipt for that grant, where t is the number of proxies that a delivery needs.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { storageQuorum } from '../../base/quorums.ts';
import { say } from '../../base/sentence.ts';
import { createSharedTasks } from '../../base/shared-tasks.ts';
import { encodeGrantContext, type GrantContext } from '../../crypto/context.ts';
import { sealBox } from '../../crypto/message-box.ts';
import { generateReEncryptionKey, shareReEncryptionKey } from '../../crypto/re-encryption.ts';
import { encodeGrant, encodeProxyShare } from '../../crypto/scheme-encodings.ts';
import { grantHash } from '../../crypto/scheme-hashes.ts';
import { depositOf, type TradeRequest } from '../../platform/rules/market/market.ts';
import { isReceiptOf } from '../../platform/rules/market/messages.ts';
import type { SaleProxy } from '../../platform/rules/market/ports.ts';
import { receiverOf, type TradeTools } from '../../platform/rules/market/tools.ts';
import { proxyShareLabel } from '../../platform/rules/messages/proxy-messages.ts';
import { failureToReport, resultsOf } from '../../platform/rules/messages/service-ports.ts';
import { type Machine, submitOrAcceptDone } from '../../platform/rules/workflows/workflow.ts';
import type { ProvedStatement } from '../../proofs/proof.ts';
import type { ReadyDataset } from './datasets/dataset-record.ts';
import { contextOfDataset, datasetKeyOf, uploadFiles, uploadToSome } from './datasets/dataset-workflow.ts';
import { fromBalance } from './from-balance.ts';
import { endOf } from './offer-end.ts';
import { contractStatement } from './request-workflow.ts';
import { commonSaleFields, type GrantedWork, type SaleWork, saleDocument } from './sale-record.ts';

export interface SalePorts {
  readonly dataset: ReadyDataset;
  readonly request: TradeRequest;
  readonly ciphertextPath: string;
  prove(work: SaleWork): Promise<{ readonly statement: ProvedStatement; readonly words: string }>;
  /**
   * Proves the readings and the quality tests of the offered columns, as far as the request demands it, and submits the proofs to the chain.
   * It throws before it sends anything if a test fails.
   */
  proveColumns(work: SaleWork): Promise<void>;
  /** Stores who gets the offer. It is called before anything for the buyer leaves the home. */
  noteRecipient(): Promise<void>;
  /**
   * Uploads the offer's terms of use to the proxies. `description` is the offer's JSON description, which contains the hash of the terms.
   */
  leaveTerms(description: string): Promise<void>;
  /** Uploads the preview that `description` names, if any. A proxy accepts a preview only after it has the offer's grant. */
  leavePreview(description: string): Promise<void>;
  /**
   * Throws if the offer must not be sent any more.
   * It is called just before sending, because the network can delay the earlier steps indefinitely.
   */
  requireStillWanted(): Promise<void>;
}

export function saleMachine(tools: TradeTools, ports: SalePorts): Machine<SaleWork> {
  const { documents, keysOf, trade } = tools;
  return {
    save: (work) => documents.save(saleDocument(work.offerId), work),
    stages: {
      drafted: { waitsFor: 'me', step: async (work) => ({ ...work, state: 'proved', ...(await ports.prove(work)) }) },
      proved: { waitsFor: 'me', step: async (work) => ({ ...work, state: 'granted', ...(await makeGrant(tools, ports, work.offerId)) }) },
      granted: {
        waitsFor: 'proxies',
        step: async (work) => {
          // The offer may already exist, if the program crashed right after sending the offer to the chain.
          const existingOffer = await trade.offer(BigInt(work.offerId)).catch(async (error: unknown) => {
            // If the chain is unreachable, compute the proofs of the columns now, because that works offline.
            if (isAppError(error, 'CHAIN_UNREACHABLE')) await ports.proveColumns(work);
            throw error;
          });
          if (existingOffer === null || existingOffer.state === 'unsold') {
            await ports.proveColumns(work);
            await ports.leaveTerms(work.words);
            const receipts = await collectReceipts(tools, ports, work);
            await ports.noteRecipient();
            await ports.leavePreview(work.words);
            await sendOffer(tools, ports, work, receipts);
          }
          return { ...commonSaleFields(work), state: 'offered' };
        },
      },
      offered: {
        waitsFor: 'consumer',
        step: async (work) => {
          const outcome = await endOf(tools, BigInt(work.offerId), keysOf(work.pseudonymIndex).account);
          return outcome && { ...commonSaleFields(work), state: 'ended', outcome };
        },
      },
      ended: { waitsFor: 'nobody' },
    },
  };
}

async function makeGrant(
  { deployment, engine, parameters, random }: TradeTools,
  { dataset, request }: SalePorts,
  offer: string,
): Promise<Pick<GrantedWork, 'context' | 'grant' | 'grantHash' | 'shareBoxes'>> {
  const { market, chainId } = deployment;
  const offerId = BigInt(offer);
  const context: GrantContext = {
    chainId,
    contract: market.address,
    offerId,
    ownerIdentity: contextOfDataset(dataset).ownerIdentity,
    receiverIdentity: receiverOf(deployment, request.buyer, offerId),
    headerHash: dataset.headerHash,
  };
  const key = generateReEncryptionKey(engine, parameters, datasetKeyOf(engine, dataset), context, random);
  const signingKeys = market.proxies.map(({ signingKey }) => fromHex(signingKey));
  const { grant, shares: keyShares } = shareReEncryptionKey(engine, key, market.threshold, signingKeys, random);
  const shareBoxes: Hex[] = [];
  for (const [position, { messageKey }] of market.proxies.entries()) {
    const keyShare = keyShares[position];
    assert(keyShare !== undefined, 'every proxy must have a key share');
    shareBoxes.push(toHex(await sealBox(random, fromHex(messageKey), proxyShareLabel(context), encodeProxyShare(engine, keyShare))));
  }
  return {
    context: toHex(encodeGrantContext(context)),
    grant: toHex(encodeGrant(engine, grant)),
    grantHash: toHex(grantHash(engine, context, grant)),
    shareBoxes,
  };
}

/** Concurrent offers of a dataset use the same upload, because a proxy has only one upload for each file and owner. */
const uploadOnce = createSharedTasks<void>();

/**
 * Collects the proxies' receipts, sorted by account as the contract requires. A proxy that lacks the dataset copies it from another proxy.
 * The owner uploads the dataset again only while too few proxies sign.
 * @throws AppError `OFFER_RECEIPTS_MISSING` or a proxy's error, if too few proxies sign
 */
async function collectReceipts(tools: TradeTools, ports: SalePorts, work: GrantedWork): Promise<readonly Hex[]> {
  const { deployment, proxies, keysOf, transfer } = tools;
  const { market, chainId } = deployment;
  const offerId = BigInt(work.offerId);
  const { requestId, grant, context } = work;
  const { dataset, ciphertextPath } = ports;
  const file = { sha256: dataset.ciphertextHash, bytes: dataset.ciphertextBytes };
  const clients = proxies(keysOf(work.pseudonymIndex));
  const receipts: { readonly account: Hex; readonly receipt: Hex }[] = [];
  const failures: AppError[] = [];
  const needed = storageQuorum(market.threshold);
  const hasQuorum = () => receipts.length >= needed;

  const sign = async (proxy: SaleProxy, _: number, ended: AbortSignal): Promise<Hex> => {
    const signal = AbortSignal.any(transfer.signal ? [transfer.signal, ended] : [ended]);
    const shareBox = work.shareBoxes[clients.indexOf(proxy)] as Hex;
    const storeGrant = () => proxy.keepGrant(offerId, { requestId, grant, context, shareBox }, signal);
    return storeGrant().catch(async (error: unknown) => {
      if (!lacksDataset(error)) throw error;
      await proxy.waitForCopy({ ...transfer, ...file, signal, isNeeded: () => !hasQuorum() });
      return storeGrant();
    });
  };
  /** Returns the proxies that lack the dataset, in their order. `uploaded` has just received the dataset, so it gets no second upload. */
  const ask = async (asked: readonly SaleProxy[], uploaded?: SaleProxy): Promise<SaleProxy[]> => {
    const lacking = new Set<SaleProxy>();
    for await (const response of resultsOf(asked, sign, hasQuorum)) {
      const proxy = asked[response.position] as SaleProxy;
      const { account } = market.proxies[clients.indexOf(proxy)] as (typeof market.proxies)[number];
      if ('value' in response) {
        if (isReceiptOf(account, response.value, { chainId, market: market.address }, offerId, work.grantHash))
          receipts.push({ account, receipt: response.value });
      } else if (lacksDataset(response.failure) && proxy !== uploaded) lacking.add(proxy);
      else failures.push(response.failure);
    }
    transfer.signal?.throwIfAborted();
    return asked.filter((proxy) => lacking.has(proxy));
  };
  const upload = (proxy: SaleProxy, signal: AbortSignal) =>
    uploadOnce(tools.documents, `${market.address} ${clients.indexOf(proxy)} ${file.sha256}`, signal, (shared) =>
      uploadFiles(proxy, dataset, ciphertextPath, { ...transfer, signal: shared }),
    );

  let lacking = await ask(clients);
  // Upload to one proxy at a time, because the others may then copy from that proxy.
  while (!hasQuorum() && receipts.length + lacking.length >= needed) {
    const [uploaded] = await uploadToSome(lacking, { count: 1, sha256: file.sha256, signal: transfer.signal }, upload).catch(
      (error: unknown) => {
        transfer.signal?.throwIfAborted();
        throw isAppError(error) ? failureToReport([error, ...failures]) : error;
      },
    );
    lacking = await ask(lacking, uploaded);
  }
  if (hasQuorum()) return receipts.sort((left, right) => (left.account < right.account ? -1 : 1)).map(({ receipt }) => receipt);
  throw (
    failureToReport(failures) ??
    new AppError('OFFER_RECEIPTS_MISSING', {
      what: say`Only ${receipts.length} storage nodes promised to deliver the data; an offer needs ${needed}.`,
      consequence: 'Nothing was offered and no deposit was locked.',
      remedy: 'Try again later. If the problem continues, tell the operator of the network.',
    })
  );
}

function lacksDataset(error: unknown): boolean {
  return isAppError(error, 'PROXY_HEADER_UNKNOWN') || isAppError(error, 'PROXY_FILE_MISSING');
}

async function sendOffer(
  { trade, outbox, keysOf }: TradeTools,
  { request, requireStillWanted }: SalePorts,
  work: GrantedWork,
  receipts: readonly Hex[],
): Promise<void> {
  const { requestId, datasetId, grantHash: hash, statement, words } = work;
  const { account } = keysOf(work.pseudonymIndex);
  const offer = { requestId, datasetId, grantHash: hash, statement: contractStatement(statement), receipts, words };
  // Use `performAgain`, because an offer that ended unsold can be made again under the same id.
  const send = async (value: bigint) => {
    await requireStillWanted();
    return outbox.performAgain(`offer-${work.offerId}`, account, { contract: 'tradeMarket', method: 'offer', arguments: [offer], value });
  };
  await submitOrAcceptDone(
    async () => (await trade.offer(BigInt(work.offerId)))?.state === 'open',
    () => fromBalance(depositOf(request), () => trade.balanceOf(account.address), send),
  );
}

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
import { contextOfDataset, datasetKeyOf } from './datasets/dataset-workflow.ts';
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

/** Creates the state machine of an offer. */
export function saleMachine(tools: TradeTools, ports: SalePorts): Machine<SaleWork['state'], SaleWork> {
  const { documents, keysOf, trade } = tools;
  return {
    save: (work) => documents.save(saleDocument(work.offerId), work),
    stages: {
      drafted: {
        waitsFor: 'me',
        step: async (work) => (work.state === 'drafted' ? { ...work, state: 'proved', ...(await ports.prove(work)) } : undefined),
      },
      proved: {
        waitsFor: 'me',
        step: async (work) =>
          work.state === 'proved' ? { ...work, state: 'granted', ...(await makeGrant(tools, ports, work.offerId)) } : undefined,
      },
      granted: {
        waitsFor: 'proxies',
        step: async (work) => {
          if (work.state !== 'granted') return undefined;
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
 * Collects the proxies' receipts, sorted by account as the contract requires.
 * @throws AppError `OFFER_RECEIPTS_MISSING` or a proxy's error, if too few proxies sign
 */
async function collectReceipts(tools: TradeTools, ports: SalePorts, work: GrantedWork): Promise<readonly Hex[]> {
  const { deployment, proxies, keysOf } = tools;
  const { market, chainId } = deployment;
  const offerId = BigInt(work.offerId);
  const { requestId, grant, context } = work;
  const sign = async (proxy: SaleProxy, position: number, signal: AbortSignal): Promise<Hex> => {
    const storeGrant = () => proxy.keepGrant(offerId, { requestId, grant, context, shareBox: work.shareBoxes[position] as Hex }, signal);
    return storeGrant().catch(async (error: unknown) => {
      // Upload the files again. The proxy may have been offline during the first upload, or may have lost its data.
      if (!isAppError(error) || (error.code !== 'PROXY_HEADER_UNKNOWN' && error.code !== 'PROXY_FILE_MISSING')) throw error;
      const upload = `${market.address} ${position} ${ports.dataset.ciphertextHash}`;
      await uploadOnce(tools.documents, upload, signal, (shared) => uploadFiles(tools, ports, proxy, shared));
      return storeGrant();
    });
  };
  const receipts: { readonly account: Hex; readonly receipt: Hex }[] = [];
  const failures: AppError[] = [];
  const needed = storageQuorum(market.threshold);
  for await (const response of resultsOf(proxies(keysOf(work.pseudonymIndex)), sign, () => receipts.length >= needed)) {
    if ('failure' in response) {
      failures.push(response.failure);
      continue;
    }
    const { account } = market.proxies[response.position] as (typeof market.proxies)[number];
    if (isReceiptOf(account, response.value, { chainId, market: market.address }, offerId, work.grantHash))
      receipts.push({ account, receipt: response.value });
  }
  if (receipts.length >= needed)
    return receipts.sort((left, right) => (left.account < right.account ? -1 : 1)).map(({ receipt }) => receipt);
  throw (
    failureToReport(failures) ??
    new AppError('OFFER_RECEIPTS_MISSING', {
      what: say`Only ${receipts.length} storage nodes promised to deliver the data; an offer needs ${needed}.`,
      consequence: 'Nothing was offered and no deposit was locked.',
      remedy: 'Try again later. If the problem continues, tell the operator of the network.',
    })
  );
}

export async function uploadFiles(
  { transfer }: TradeTools,
  { dataset, ciphertextPath }: Pick<SalePorts, 'dataset' | 'ciphertextPath'>,
  proxy: SaleProxy,
  signal: AbortSignal,
): Promise<void> {
  await proxy.putHeader(dataset.headerHash, fromHex(dataset.header), fromHex(dataset.context), signal);
  await proxy.uploadCiphertext({
    ...transfer,
    signal,
    path: ciphertextPath,
    sha256: dataset.ciphertextHash,
    bytes: dataset.ciphertextBytes,
  });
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

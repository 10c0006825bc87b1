/**
 * A buyer's actions on trades of the legacy protocol (version 1): buy, receive, check, pay.
 * These let trades finish that began before the network was upgraded. A *requirement* is a buyer's request. Every action is idempotent.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { supervision, transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { advance } from '../../platform/rules/workflows/workflow.ts';
import { datasetPaths } from '../../platform/tables/home-folders.ts';
import { unknownHere } from '../../trade/rules/purchase-workflow.ts';
import { type FirstHome, type HomeAccess, withFirstProxies } from './home.ts';
import type { MarketOffer } from './market.ts';
import { type PurchaseWork, purchaseDocument, purchaseMachine } from './purchase-workflow.ts';
import { type RequirementWork, requirementDocument } from './requirement-workflow.ts';

/** Returns the requirements that this home has drafted or published. */
export function requirements(home: HomeAccess): Promise<RequirementWork[]> {
  return home.records(requirementDocument);
}

/** Reads the offers for a requirement from the chain. @throws AppError `REQUIREMENT_UNKNOWN` */
export async function offersFor({ market }: FirstHome, requestId: Hex): Promise<MarketOffer[]> {
  if ((await market.requirement(requestId)) === null) throw unknownHere('REQUIREMENT_UNKNOWN', say`requirement`, requestId);
  const found = await Promise.all((await market.offerIds({ requestId })).map((offerId) => market.marketOffer(offerId)));
  return found.filter((offer) => offer !== null);
}

/** Starts the purchase of an offer, or returns the existing purchase. */
export async function beginPurchase(home: FirstHome, offerId: bigint): Promise<PurchaseWork> {
  const { documents, market, pseudonyms } = home;
  const known = await documents.load(purchaseDocument(offerId.toString()));
  if (known !== undefined) return known;
  const offer = await market.marketOffer(offerId);
  if (offer === null) throw unknownHere('OFFER_UNKNOWN', say`offer`, offerId.toString());
  const pseudonym = pseudonyms.find(({ address }) => address === offer.consumer);
  if (pseudonym === undefined)
    throw new AppError('OFFER_NOT_YOURS', {
      what: "The offer is for another buyer's request.",
      consequence: 'Nothing was fetched and nothing was paid.',
      remedy: 'Use the home that published the request.',
    });
  const { requestId, datasetId } = offer;
  const work: PurchaseWork = {
    version: 1,
    state: 'found',
    offerId: offerId.toString(),
    requestId,
    datasetId,
    pseudonymIndex: pseudonym.index,
  };
  await documents.save(purchaseDocument(work.offerId), work);
  return work;
}

/** Returns the home's purchases. */
export function purchases(home: FirstHome): Promise<PurchaseWork[]> {
  return home.records(purchaseDocument);
}

/** Advances a purchase as far as possible. If the user has not accepted the offer yet, the purchase stops just before the payment. */
export async function advancePurchase(
  home: FirstHome,
  offerId: bigint,
  decided: { readonly accept: boolean; readonly confirm: boolean },
  watch: Watch = {},
): Promise<PurchaseWork> {
  const { documents, engine, parameters, chain, market, outbox, pkg, keysOf } = home;
  const { network, proxies } = withFirstProxies(home);
  const firstFiles = await home.files();
  const files: Parameters<typeof purchaseMachine>[0]['files'] = {
    ciphertextPath: (datasetId: Hex) => datasetPaths.ciphertext(home.home, datasetId),
    unpack: ({ offerId }, ...rest) => firstFiles.unpack({ kind: 'received', offerId }, ...rest),
  };
  const tools = { documents, network, engine, parameters, chain, market, outbox, pkg, proxies, keysOf };
  const machine = purchaseMachine({ ...tools, files, transfer: transferOf(home, watch), decided });
  return advance(machine, await beginPurchase(home, offerId), supervision(watch));
}

/**
 * Copies the owner's original file from the received dataset to `path`, and verifies the SHA-256 of the copy.
 * An incomplete copy is removed.
 * @throws AppError `PURCHASE_NOT_RECEIVED`, `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `RECEIVED_DATA_DAMAGED`
 */
export async function saveReceivedFile(
  home: FirstHome,
  offerId: string,
  path: string,
  watch: Watch = {},
): Promise<{ readonly sha256: Hex; readonly bytes: number; readonly name: string }> {
  return (await home.files()).saveReceived(offerId, path, transferOf(home, watch));
}

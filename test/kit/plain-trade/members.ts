/** An owner and a buyer play one whole trade with the code of the trade alone. */

import { type HomeConfig, unlockMemberHome } from '../../../core/platform/member/home/home-opening.ts';
import type { WorldAdditions } from '../../../core/platform/member/home/world.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import type { FolderKeys } from '../../../core/platform/tables/home-folders.ts';
import { HomeTables, type PlainTables, type TableWorker } from '../../../core/platform/tables/home-tables.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import type { ChooseBuyerPolicy } from '../../../core/trade/buyer/policy.ts';
import { advanceBoughtWork, saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { importDataset } from '../../../core/trade/datasets/import.ts';
import { advanceTable } from '../../../core/trade/datasets/tables.ts';
import { advanceSale, draftSale } from '../../../core/trade/owner/offers.ts';
import { type OwnerPolicy, plainSale } from '../../../core/trade/owner/policy.ts';

export interface PlainTrade {
  readonly owner: HomeConfig;
  readonly buyer: HomeConfig;
  /** The owner's file, which has a column of temperatures, and where the buyer saves it. */
  readonly file: string;
  readonly savedAs: string;
}

/** Opens tables without the features. A call of a feature's method throws. */
async function openPlainTables(home: string, keys: FolderKeys): Promise<TableWorker> {
  const tables: PlainTables = new HomeTables(home, loadPoseidon, keys);
  // The two types differ only if features are compiled too.
  return tables as TableWorker;
}

/** This trade views no table and has no data of version 1, so it needs no other part. */
const tradeWorld = { openTables: openPlainTables } as WorldAdditions;

const nothing = async () => undefined;

const ownerPolicy: OwnerPolicy = {
  ofSale: async (sale) => plainSale(sale),
  refusalOfDraft: async () => null,
  suspendCorrected: async () => [],
  deletion: { dropCaches: nothing, endLocally: nothing, wasOnSale: async () => false, endAtNodes: nothing },
  openToAll: async (requests) => [...requests],
};

const chooseBuyerPolicy: ChooseBuyerPolicy = async () => ({
  requireAgreedSize: () => undefined,
  requirePayable: nothing,
  open: async () => ({ key: {}, expected: {}, origin: {} }),
  checkAfterDelivery: async () => null,
});

const requirement: Requirement = {
  version: 2,
  keywords: [],
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '110' }] }],
};

/** Returns the buyer's record of the purchase. */
export async function playTrade(trade: PlainTrade) {
  const owner = await unlockMemberHome(tradeWorld, trade.owner);
  const buyer = await unlockMemberHome(tradeWorld, trade.buyer);
  try {
    const deadline = Number(await buyer.trade.timeSeconds()) + 7 * 24 * 3600;
    const terms = { price: String(10n ** 18n), deadline, exclusiveUntil: 0, everyReading: true };
    const { requestId } = await saveRequestDraft(buyer, requirement, terms, 0);
    await publishRequest(buyer, requestId);

    const { datasetId } = (await importDataset(owner, { path: trade.file, columns: null, pseudonymIndex: 0 }, {})).work;
    await advanceTable(owner, datasetId);
    const { offerId } = await draftSale(owner, ownerPolicy, requestId, datasetId);
    await advanceSale(owner, ownerPolicy, offerId);

    const purchase = await advanceBoughtWork(buyer, chooseBuyerPolicy, BigInt(offerId), { buy: true, confirm: true });
    await saveBought(buyer, offerId, trade.savedAs);
    return purchase;
  } finally {
    await owner.close();
    await buyer.close();
  }
}

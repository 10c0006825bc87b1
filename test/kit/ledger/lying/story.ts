/**
 * The history that lying nodes try to change. The homes and the ledger are saved in its middle.
 * Afterwards, one sale is refunded, one dataset is sold, the owner is revoked, and a validator is replaced.
 */
import { join } from 'node:path';
import { toQuantity, Wallet } from 'ethers';
import { assert } from '../../../../core/base/assert.ts';
import { type Hex, toHex } from '../../../../core/base/bytes.ts';
import { advanceSale, draftSale } from '../../../../core/demo/owner-steps.ts';
import { abiOf } from '../../../../core/platform/chain/contracts/contract-artifacts.ts';
import type { OpenHome } from '../../../../core/platform/member/home/open-home.ts';
import { entityRoles } from '../../../../core/platform/rules/chain/chain-reader.ts';
import { describedHash } from '../../../../core/platform/rules/market/messages.ts';
import { advance } from '../../../../core/platform/rules/workflows/workflow.ts';
import { poll } from '../../../../core/platform/system/polling.ts';
import { advanceBuying } from '../../../../core/program/policies/buyer.ts';
import type { Requirement } from '../../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../../core/trade/buyer/requests/publish-request.ts';
import { requireDataset } from '../../../../core/trade/datasets/datasets.ts';
import { importTable } from '../../../../core/trade/datasets/tables.ts';
import { datasetMachine } from '../../../../core/trade/rules/datasets/dataset-workflow.ts';
import { writeReadings } from '../../networks/trade-network.ts';
import { replaceValidator } from '../certified-proposer.ts';
import type { Ask } from '../lying-node.ts';
import { type LyingNetwork, startLyingNetwork } from './network.ts';

export const DAY_MS = 86_400_000;
const PRICE = 1000n;
const requirement: Requirement = {
  version: 2,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '50' }] }],
  keywords: [],
};

export type Story = Awaited<ReturnType<typeof playStory>>;
export type Offer = Awaited<ReturnType<typeof makeOffer>>;

export async function playStory() {
  const net = await startLyingNetwork();
  await net.startServices();
  const owner = await net.join('owner', entityRoles.owner);
  const buyer = await net.join('buyer', entityRoles.consumer);
  const terms = { price: String(PRICE), deadline: Math.floor((Date.now() + 300 * DAY_MS) / 1000), exclusiveUntil: 0, everyReading: false };
  const { requestId } = await saveRequestDraft(buyer, requirement, terms, 0);
  await publishRequest(buyer, requestId);
  const refunded = await makeOffer(net, owner, requestId, 20);
  const sold = await makeOffer(net, owner, requestId, 21);
  const withdrawn = await makeOffer(net, owner, requestId, 22);

  const market = abiOf('tradeMarket');
  const send = (member: OpenHome, data: string, value = 0n) =>
    transact(net.ask, toHex(member.keysOf(0).account.privateKey), { to: net.network.contracts.tradeMarket as Hex, data, value });
  for (const { offerId } of [sold, withdrawn]) await send(owner, market.encodeFunctionData('takeBack', [offerId]));
  await advanceBuying(buyer, refunded.offerId, { buy: true, confirm: false });
  await net.stopPrograms();
  await net.save();

  net.skip(8 * DAY_MS);
  const refund = await send(buyer, market.encodeFunctionData('settle', [refunded.offerId]));
  // The old receipts make the offer again, so the storage node learns of it only from the chain.
  const offer = await send(owner, sold.call, PRICE);
  const sale = await send(buyer, market.encodeFunctionData('buy', [sold.offerId, sold.described]), PRICE);
  const confirmation = await send(buyer, market.encodeFunctionData('confirm', [sold.offerId]));
  await net.startServices();
  await net.withOperator((operator) => operator.decide(owner.applied.applicationId as Hex, 'revoke', 'a reason'));
  await poll(async () => (await heightAt(net.ask)) > confirmation || undefined, { everyMs: 20 });
  await net.stopPrograms();
  const { startHeight } = await replaceValidator(net.validator.rpcUrl, net.treasury);
  const { hash } = (await net.ask({ method: 'eth_getBlockByNumber', params: [toQuantity(startHeight), false] })) as { hash: Hex };
  await addBlock(net.ask);
  return {
    ...net,
    owner: owner.keysOf(0),
    offers: { refunded, sold, withdrawn },
    heights: { refund, offer, sale, confirmation },
    checkpoint: { height: startHeight, hash },
  };
}

async function makeOffer(net: LyingNetwork, owner: OpenHome, requestId: Hex, rows: number) {
  const path = writeReadings(join(net.folder, 'readings.csv'), rows);
  const { datasetId } = await importTable(owner, path, { pseudonymIndex: 0, units: new Map() });
  const { clock, random, tools, transfer } = owner;
  await advance(datasetMachine({ ...tools, clock, random, files: await owner.tables, transfer }), await requireDataset(owner, datasetId));
  const record = await owner.chain.dataRecord(datasetId);
  assert(record !== null, 'the dataset must be recorded');
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, offerId);
  const { answer, words } = await owner.trade.publishedOffer(BigInt(offerId));
  const step = (await owner.outbox.finished()).at(-1);
  const { input } = (await net.ask({ method: 'eth_getTransactionByHash', params: [step?.hash] })) as { input: Hex };
  return { offerId: BigInt(offerId), record, described: describedHash(answer, words), call: input };
}

export async function heightAt(ask: Ask): Promise<number> {
  return Number(await ask({ method: 'eth_blockNumber', params: [] }));
}

export function addBlock(ask: Ask): Promise<number> {
  return transact(ask, toHex(crypto.getRandomValues(new Uint8Array(32))), { to: `0x${'77'.repeat(20)}`, data: '0x', value: 0n });
}

/** Sends a transaction past the code under test, and returns the height of its block. */
async function transact(ask: Ask, privateKey: Hex, call: { to: Hex; data: string; value: bigint }): Promise<number> {
  const wallet = new Wallet(privateKey);
  const chainId = Number(await ask({ method: 'eth_chainId', params: [] }));
  const nonce = Number(await ask({ method: 'eth_getTransactionCount', params: [wallet.address, 'latest'] }));
  const raw = await wallet.signTransaction({ ...call, chainId, nonce, gasLimit: call.data === '0x' ? 21_000 : 2_000_000 });
  const hash = await ask({ method: 'eth_sendRawTransaction', params: [raw] });
  const lookUp = async () => (await ask({ method: 'eth_getTransactionReceipt', params: [hash] })) ?? undefined;
  const { status, blockNumber } = (await poll(lookUp, { everyMs: 5 })) as Record<string, Hex>;
  assert(status === '0x1', 'the transaction must succeed');
  return Number(blockNumber);
}

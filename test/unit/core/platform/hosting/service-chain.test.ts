/** Tests that services release and delete nothing on an old state of the chain, with real HTTP and real cryptography. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import type { Approvals } from '../../../../../core/network/authority/approvals.ts';
import { ChangeHandler } from '../../../../../core/network/authority/changes/handler.ts';
import { memberSeat } from '../../../../../core/network/authority/changes/seats.ts';
import type { AuthorityContext } from '../../../../../core/network/authority/context.ts';
import type { Signatures } from '../../../../../core/network/authority/signatures.ts';
import { rounds } from '../../../../../core/network/rules/changes/document.ts';
import type { ChainIndex } from '../../../../../core/platform/chain/index/chain-index.ts';
import { serviceChainReader } from '../../../../../core/platform/hosting/service-chain.ts';
import { pseudonymSigner } from '../../../../../core/platform/http/request-signature.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import type { SaleState } from '../../../../../core/platform/rules/market/market.ts';
import { tradeOfferId } from '../../../../../core/proofs/conditions/identifiers.ts';
import { paperNetwork, repeated } from '../../../../kit/networks/network-file.ts';
import { ChangeScene } from '../../../../kit/services/change-scene.ts';
import { startPanel } from '../../../../kit/services/panel-scene.ts';
import {
  askOnChain,
  DAY,
  MemoryTrade,
  makeGrant,
  marketOfOne,
  type RecordedDataset,
  recordDataset,
  setOffer,
} from '../../../../kit/services/sale-scene.ts';
import { codeOf, createWorld, freshPseudonym, type World } from '../../../../kit/services/services-scene.ts';

let world: World;
let dataset: RecordedDataset;
beforeEach(async () => {
  world = await createWorld();
  dataset = recordDataset(world, world.publicParameters);
});
afterEach(() => {
  vi.useRealTimers();
  return world.end();
});

function halted(): never {
  throw new AppError('CHAIN_UNREACHABLE', { what: 'No block.', consequence: 'None.', remedy: 'Wait.' }, { data: { halted: true } });
}

function saleIn(trade: MemoryTrade) {
  const asked = askOnChain(world, trade);
  const become = (state: SaleState) => setOffer(trade, dataset, asked, state, trade.now + DAY);
  return { asked, become, offerId: tradeOfferId(asked.requestId, dataset.record.datasetId) };
}

describe('a storage node', () => {
  async function withShare() {
    const trade = new MemoryTrade();
    const market = marketOfOne();
    const { asked, become, offerId } = saleIn(trade);
    const start = () => world.startProxy({ sales: { trade: trade.readerOf(market), index: { reading: async (work) => work() } } });
    const { url, storage, stop } = await start();
    const owner = await world.proxyClient(url, dataset.owner);
    const buyer = await world.proxyClient(url, asked.buyer);
    const { signingKey, messageKey } = await owner.info();
    market.proxies.push({ index: 1, url, signingKey, messageKey, account: await owner.account() });
    const { datasetId, headerHash, ciphertextHash } = dataset.record;
    await owner.putHeader(headerHash, dataset.encoded.header, dataset.encoded.context);
    await owner.uploadCiphertext(dataset.file);
    const sendShare = async () => owner.keepGrant(offerId, await makeGrant(world, market, dataset, asked));
    await sendShare();
    const remove = () => owner.deleteDataset(datasetId, { headerHash, ciphertextHash, mark: repeated('01', 64) });
    return { trade, become, offerId, buyer, sendShare, remove, storage, restart: () => stop().then(start) };
  }

  test('makes no fragment if a recent block shows a refund', async () => {
    const { become, offerId, buyer } = await withShare();
    become('sold');
    await buyer.saleFragment(offerId);
    world.chain.onBlock = () => become('no-verdict');
    expect(await codeOf(buyer.saleFragment(offerId))).toBe('PROXY_OFFER_NOT_SOLD');
  });

  test('deletes only with a new block that shows no sale, and needs no block to refuse', async () => {
    const { become, remove, storage } = await withShare();
    world.chain.onBlock = halted;
    expect(await codeOf(remove())).toBe('SERVICE_BUSY');
    world.chain.onBlock = (kind) => kind === 'new' && become('sold');
    expect(await remove()).not.toBeNull();
    world.chain.onBlock = halted;
    expect(await remove()).not.toBeNull();
    expect((await storage()).ciphertexts).toBe(1);
  });

  test('logs a halted chain as the reason why its daily deletion waits', async () => {
    const { remove, restart } = await withShare();
    world.chain.onBlock = halted;
    expect(await codeOf(remove())).toBe('SERVICE_BUSY');
    await restart();
    await expect.poll(() => world.events.find(({ data }) => data?.code === 'SERVICE_BUSY')?.event).toBe('chain-unreachable');
  });

  test('keeps sold data although its own clock is a year ahead', async () => {
    const { trade, become, remove } = await withShare();
    become('paid');
    trade.timeSeconds = async () => trade.now + 365n * DAY;
    expect(await remove()).not.toBeNull();
  });

  test('shows a buyer no grant that a running deletion removes', async () => {
    const { offerId, buyer, remove } = await withShare();
    let outcome: Promise<string> | undefined;
    world.chain.onBlock = async () => {
      outcome = codeOf(buyer.saleGrant(offerId));
      // These round trips let the first request arrive.
      for (let count = 0; count < 5; count++) await buyer.deletionMark(dataset.record.datasetId);
    };
    expect([await remove(), await outcome]).toEqual([null, 'PROXY_GRANT_UNKNOWN']);
  });

  test('replaces no share if a new block shows its sale', async () => {
    const { become, sendShare } = await withShare();
    world.chain.onBlock = (kind) => kind === 'new' && become('sold');
    expect(await codeOf(sendShare())).toBe('PROXY_GRANT_REFUSED');
  });
});

describe('an authority', () => {
  test('issues a key part only if a recent block confirms the signer', async () => {
    const client = world.pkgClient((await world.startPkg()).url, '0x');
    const { owner } = dataset;
    const identity = dataset.context.ownerIdentity;
    const ask = (keys = owner) => client.keyPart(pseudonymSigner(keys), { version: 3, identity, offerId: null });
    await ask();
    const otherKey = { ...owner, requestKey: freshPseudonym().requestKey };
    world.chain.onBlock = halted;
    expect([await codeOf(ask()), await codeOf(ask(otherKey))]).toEqual(['SERVICE_BUSY', 'REQUEST_SIGNATURE_INVALID']);
    world.chain.onBlock = () => world.enrolOnChain(otherKey, entityRoles.owner);
    expect(await codeOf(ask())).toBe('REQUEST_SIGNATURE_INVALID');
    world.chain.onBlock = () => world.enrolOnChain(otherKey, entityRoles.owner, { revoked: true });
    expect(await codeOf(ask(otherKey))).toBe('REQUEST_ENROLMENT_REVOKED');
  });

  test('tells a buyer that the chain has halted, also among several, and sees a refund afterwards', async () => {
    const panel = await startPanel(world);
    const { asked, become } = saleIn(panel.trade);
    const ask = () => panel.member().client.datasetKey(asked.buyer, dataset.context.ownerIdentity, become('sold'));
    world.chain.onBlock = halted;
    await expect(ask()).rejects.toThrow(
      /needs 3 of the operator's 5 companies.*says: The network is not recording new blocks at the moment/,
    );
    world.chain.onBlock = () => become('no-verdict');
    expect(await codeOf(ask())).toBe('PKG_OFFER_NOT_YOURS');
  });

  test('deals its share to no new authorities on a halted chain', async () => {
    const scene = new ChangeScene('halted');
    await scene.found([await scene.newCompany()]);
    const { attempt } = scene.begin([await scene.newCompany()]);
    const context = { freshness: world.chain.freshness } as AuthorityContext;
    const handler = new ChangeHandler(context, memberSeat(context, {} as Signatures), {} as Approvals, async () => undefined);
    const pieces = rounds.slice(0, rounds.indexOf('deal')).map(() => []);
    world.chain.onBlock = halted;
    expect(await codeOf(handler.handle({ version: 3, attempt, pieces, consents: [], needed: 1 }))).toBe('SERVICE_BUSY');
  });
});

test('a service gives its reason if neither a block nor the index arrives', async () => {
  vi.useFakeTimers();
  const never = () => new Promise(() => undefined);
  world.chain.onBlock = never;
  const reader = serviceChainReader({ network: paperNetwork, isJoining: async () => false, read: never } as unknown as ChainIndex);
  await Promise.all([
    expect(world.chain.freshness.recentBlock()).rejects.toThrow('is not recording new blocks'),
    expect(reader.entity(dataset.record.owner)).rejects.toThrow('still reading'),
    vi.runAllTimersAsync(),
  ]);
});

/** An owner sends an offer only with enough valid receipts, and only once, even if proxies fail or the program crashes. */
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import type { ErrorCode } from '../../../../../core/base/error-codes/index.ts';
import { encodeIdentityKey } from '../../../../../core/crypto/scheme-encodings.ts';
import type { SaleState } from '../../../../../core/platform/rules/market/market.ts';
import { signReceipt } from '../../../../../core/platform/rules/market/messages.ts';
import type { TradeTools } from '../../../../../core/platform/rules/market/tools.ts';
import { advance } from '../../../../../core/platform/rules/workflows/workflow.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { tradeOfferId } from '../../../../../core/proofs/conditions/identifiers.ts';
import { type SalePorts, saleMachine } from '../../../../../core/trade/rules/offer-workflow.ts';
import type { GrantedWork, SaleWork } from '../../../../../core/trade/rules/sale-record.ts';
import { generateIdentityKey } from '../../../../kit/released/first-identity-key.ts';
import { askOnChain, DAY, MemoryTrade, marketOfOne, recordDataset, setOffer } from '../../../../kit/services/sale-scene.ts';
import { createWorld, freshPseudonym, network, type World } from '../../../../kit/services/services-scene.ts';

let world: World;
beforeEach(async () => {
  world = await createWorld();
});
afterEach(() => world.end());

const failure = (code: ErrorCode) => new AppError(code, { what: 'It failed.', consequence: 'None.', remedy: 'None.' });

/** A proxy with an error code fails with that code until it has received the file. One that `copies` has it after a wait. */
type ProxyBehaviour = 'honest' | 'signs another grant' | 'copies' | ErrorCode;

/** Drafts an offer in a market with a threshold of two proxies, which needs three receipts. */
function draft(behaviours: readonly ProxyBehaviour[] = ['honest', 'honest', 'honest'], more: Partial<SaleWork> = {}) {
  const { engine, publicParameters: parameters } = world;
  const trade = Object.assign(new MemoryTrade(), { balanceOf: async () => 30n });
  const dataset = recordDataset(world, parameters);
  const asked = askOnChain(world, trade);
  const offerId = tradeOfferId(asked.requestId, dataset.record.datasetId);
  const setState = (state: SaleState) => setOffer(trade, dataset, asked, state, trade.now + DAY);
  const sorted = behaviours.map(() => freshPseudonym()).sort((left, right) => (left.account.address < right.account.address ? -1 : 1));
  // The proxy with the lowest account comes last.
  const proxyKeys = [...sorted.slice(1), ...sorted.slice(0, 1)];
  const listed = proxyKeys.map(({ account, requestKey, messageKey }) => ({
    account: account.address,
    signingKey: toHex(requestKey.publicKey),
    messageKey: toHex(messageKey.publicKey),
  }));
  const market = { ...marketOfOne(), threshold: 2, proxies: listed };
  const calls: string[] = [];
  const saved: SaleWork[] = [];
  const receipts: Hex[] = [];
  const proxies = proxyKeys.map(({ account }, position) => {
    const behaviour = behaviours[position] ?? 'honest';
    let hasWaited = false;
    const waitForCopy = async () => {
      hasWaited = true;
    };
    const keepGrant = async () => {
      if (behaviour === 'copies' && !hasWaited) throw failure('PROXY_HEADER_UNKNOWN');
      const isFailing = behaviour !== 'honest' && behaviour !== 'signs another grant' && behaviour !== 'copies';
      if (isFailing && !calls.includes(`file to ${position}`)) throw failure(behaviour);
      const hash = behaviour === 'signs another grant' ? dataset.record.headerHash : (saved.at(-1) as GrantedWork).grantHash;
      receipts[position] = signReceipt(account, { chainId: network.chainId, market: market.address }, offerId, hash);
      return receipts[position];
    };
    const putHeader = async () => calls.push(`header to ${position}`);
    const uploadCiphertext = async () => {
      expect(calls, 'no proxy gets the file twice').not.toContain(`file to ${position}`);
      calls.push(`file to ${position}`);
    };
    return { keepGrant, waitForCopy, putHeader, uploadedBytes: async () => 0, uploadCiphertext };
  });
  const sent: unknown[] = [];
  const outbox = {
    performAgain: async (_: string, __: unknown, call: unknown): Promise<void> => {
      sent.push(call);
      setState('open');
    },
  };
  const tools = {
    documents: { save: async (_: unknown, work: SaleWork) => saved.push(work) },
    deployment: { ...network, market },
    engine,
    parameters,
    trade,
    outbox,
    proxies: () => proxies,
    keysOf: () => dataset.owner,
    random: systemRandom,
    transfer: {},
  } as unknown as TradeTools;
  const ownerKey = generateIdentityKey(engine, world.masterSecret, dataset.context.ownerIdentity, systemRandom);
  const ports = {
    dataset: {
      ...dataset.record,
      header: toHex(dataset.encoded.header),
      context: toHex(dataset.encoded.context),
      identityKey: toHex(encodeIdentityKey(engine, ownerKey)),
    },
    request: trade.requests.get(asked.requestId),
    prove: async () => ({ statement: { publicSignals: [] }, words: '{}' }),
    proveColumns: async () => calls.push('columns'),
    leaveTerms: async () => calls.push('terms'),
    noteRecipient: async () => calls.push('recipient'),
    leavePreview: async () => calls.push('preview'),
    requireStillWanted: async () => calls.push('still wanted'),
  } as unknown as SalePorts;
  const ids = { offerId: String(offerId), requestId: asked.requestId, datasetId: dataset.record.datasetId };
  const work = { version: 2, state: 'drafted', ...ids, pseudonymIndex: 0, positions: [0], ...more } as SaleWork;
  const run = () => advance(saleMachine(tools, ports), saved.at(-1) ?? work);
  return { run, work, setState, trade, outbox, proxies, calls, saved, sent, receipts };
}

test('stores the grant, sends the receipts in the order of their accounts, and follows the offer to its end', async () => {
  const listed = { listingId: '0x01', terms: null } as const;
  const { run, work, setState, calls, saved, sent, receipts } = draft(undefined, { listed, preview: 'rows' });
  expect(await run()).toEqual({ ...work, state: 'offered' });
  expect(saved.map(({ state }) => state)).toEqual(['proved', 'granted', 'offered']);
  expect((saved[1] as GrantedWork).shareBoxes).toHaveLength(3);
  expect(calls).toEqual(['columns', 'terms', 'recipient', 'preview', 'still wanted']);
  expect(sent).toMatchObject([{ method: 'offer', arguments: [{ receipts: [receipts[2], receipts[0], receipts[1]] }], value: 70n }]);
  setState('paid');
  expect(await run()).toEqual({ ...work, state: 'ended', outcome: 'paid' });
});

test.each(['PROXY_HEADER_UNKNOWN', 'PROXY_FILE_MISSING'] as const)('uploads the files again to a proxy that reports %s', async (code) => {
  const { run, calls } = draft(['honest', code, 'honest']);
  expect(await run()).toMatchObject({ state: 'offered' });
  expect(calls.filter((call) => call.includes(' to '))).toEqual(['file to 1', 'header to 1']);
});

test.each<[ProxyBehaviour[], string[], number]>([
  [['honest', 'honest', 'copies', 'copies'], [], 4],
  [['honest', 'honest', 'PROXY_FILE_MISSING', 'copies'], [], 3],
  [['honest', 'honest', 'PROXY_FILE_MISSING', 'PROXY_FILE_MISSING'], ['file to 2'], 3],
  [['honest', 'PROXY_FILE_MISSING', 'PROXY_FILE_MISSING', 'PROXY_FILE_MISSING'], ['file to 1', 'file to 2'], 3],
])('waits for copies, and uploads only for the receipts that are missing (%j)', async (behaviours, uploads, signed) => {
  const { run, calls, sent } = draft(behaviours);
  await run();
  expect(calls.filter((call) => call.startsWith('file'))).toEqual(uploads);
  expect(sent).toMatchObject([{ arguments: [{ receipts: { length: signed } }] }]);
});

test('does not wait for an unreachable proxy, and uploads nothing if too few proxies could sign afterwards', async () => {
  const { run, proxies, calls } = draft(['honest', 'PROXY_FILE_MISSING', 'SERVICE_UNREACHABLE']);
  Object.assign(proxies[2] ?? {}, { waitForCopy: () => expect.fail('This proxy copies nothing.') });
  await expect(run()).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  expect(calls.filter((call) => call.includes(' to '))).toEqual([]);
});

test('uploads to the next proxy if one refuses the file', async () => {
  const { run, proxies, calls } = draft(['honest', 'honest', 'PROXY_FILE_MISSING', 'PROXY_FILE_MISSING']);
  Object.assign(proxies[2] ?? {}, { uploadCiphertext: () => Promise.reject(failure('PROXY_STORAGE_FULL')) });
  expect(await run()).toMatchObject({ state: 'offered' });
  expect(calls).toContain('file to 3');
});

test('needs only three of four proxies, and gives up on a silent one after the third receipt', async () => {
  const { run, work, sent, proxies, calls } = draft(['honest', 'honest', 'honest', 'honest']);
  const keepGrant = () => setImmediate().then(() => Promise.reject(failure('SERVICE_UNREACHABLE')));
  for (const [position, proxy] of proxies.entries())
    Object.assign(proxy, { giveUpIfSilent: () => calls.push(`gave up ${position}`) }, position === 0 && { keepGrant });
  expect(await run()).toStrictEqual({ ...work, state: 'offered' });
  expect(sent).toHaveLength(1);
  expect(calls.filter((call) => call.startsWith('gave up'))).toEqual(['gave up 0']);
});

test.each<[ProxyBehaviour, ErrorCode]>([
  ['signs another grant', 'OFFER_RECEIPTS_MISSING'],
  ['SERVICE_UNREACHABLE', 'SERVICE_UNREACHABLE'],
])('sends nothing if one of three proxies fails (%s)', async (behaviour, code) => {
  const { run, sent } = draft(['honest', behaviour, 'honest']);
  await expect(run()).rejects.toMatchObject({ code });
  expect(sent).toEqual([]);
});

test.each([
  ['open', 0],
  ['unsold', 1],
] as const)('if the offer is already %s on the chain, sends %i transactions', async (state, count) => {
  const { run, setState, sent } = draft();
  setState(state);
  expect(await run()).toMatchObject({ state: 'offered' });
  expect(sent).toHaveLength(count);
});

test('accepts a rejected transaction only if the offer is open', async () => {
  const { run, setState, outbox } = draft();
  outbox.performAgain = () => Promise.reject(failure('CHAIN_TRANSACTION_REJECTED'));
  await expect(run()).rejects.toMatchObject({ code: 'CHAIN_TRANSACTION_REJECTED' });
  outbox.performAgain = async () => {
    setState('open');
    throw failure('CHAIN_TRANSACTION_REJECTED');
  };
  expect(await run()).toMatchObject({ state: 'offered' });
});

test.each([
  ['CHAIN_UNREACHABLE', ['columns']],
  ['SERVICE_UNREACHABLE', []],
] as const)('if reading the offer fails with %s, works ahead on %j', async (code, expected) => {
  const { run, trade, calls } = draft();
  trade.offer = () => Promise.reject(failure(code));
  await expect(run()).rejects.toMatchObject({ code });
  expect(calls).toEqual(expected);
});

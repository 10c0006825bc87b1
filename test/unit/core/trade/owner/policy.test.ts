/**
 * Tests that the trade asks the owner's policy at each step, and that the plain rules refuse the records of features.
 * In each test, one method of the policy refuses, and the step must fail with that refusal. The proofs and the network are stand-ins.
 */
import { describe, expect, test, vi } from 'vitest';
import type { OpenHome } from '../../../../../core/platform/member/home/open-home.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';
import type { StoredDocument } from '../../../../../core/platform/rules/documents/documents.ts';
import { deletionDocuments } from '../../../../../core/trade/datasets/deletion-records.ts';
import { advanceDeletion, beginDeletion } from '../../../../../core/trade/owner/deletion/delete-dataset.ts';
import { advanceSale, draftSale } from '../../../../../core/trade/owner/offers.ts';
import { openRequests } from '../../../../../core/trade/owner/open-requests.ts';
import { type OwnerPolicy, plainSale } from '../../../../../core/trade/owner/policy.ts';
import { type DatasetWork, datasetDocument } from '../../../../../core/trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../../../../core/trade/rules/sale-record.ts';

const request = vi.hoisted(() => ({ price: 0n, exclusiveUntil: 0n }));
vi.mock('../../../../../core/trade/market/requests/published-requests.ts', () => ({
  verifyOpenRequests: vi.fn(),
  requirePublishedRequest: async () => ({ request, requirement: { slots: [] } }),
}));
vi.mock('../../../../../core/platform/member/work/member-context.ts', async (original) => ({
  ...(await original<object>()),
  timeNow: async () => 0n,
}));
vi.mock('../../../../../core/trade/market/previews/previews.ts', () => ({ uploadPreview: vi.fn() }));
vi.mock('../../../../../core/trade/datasets/terms-of-use.ts', () => ({ uploadTerms: vi.fn() }));
vi.mock('../../../../../core/platform/member/home/memo.ts', () => ({
  memoized: () => (_home: unknown, _inputs: unknown, make: () => unknown) => make(),
  revisionsOf: () => ({}),
}));
vi.mock('../../../../../core/platform/member/home/trade-tools.ts', () => ({ tradeTools: vi.fn(), provingKeyOf: vi.fn() }));
vi.mock('../../../../../core/platform/network-file/upgraded.ts', async (original) => ({
  ...(await original<object>()),
  tradesByVersion2: () => true,
}));
vi.mock('../../../../../core/platform/proving/poseidon.ts', () => ({ loadPoseidon: vi.fn() }));
vi.mock('../../../../../core/platform/rules/market/messages.ts', async (original) => ({
  ...(await original<object>()),
  isReceiptOf: () => true,
}));
vi.mock('../../../../../core/proofs/conditions/statements.ts', async (original) => ({
  ...(await original<object>()),
  requirementStatement: vi.fn(),
}));
vi.mock('../../../../../core/crypto/identity-encryption.ts', async (original) => ({
  ...(await original<object>()),
  encapsulate: () => ({}),
}));

const id = `0x${'11'.repeat(32)}` as const;
const address = `0x${'22'.repeat(20)}` as const;
const listed = { listingId: id, terms: null };
const refusal = new Error('the policy refuses');
const caller = { signal: new AbortController().signal, onProgress: () => undefined };

/** Builds a home with the given records, and a policy in which only the method `refusing` throws. */
function scene(refusing: string, records: { dataset?: object; sale?: object; deletion?: object }) {
  const dataset = records.dataset && { version: 2, datasetId: id, owner: address, datasetRoot: '1', payloadBytes: 1, ...records.dataset };
  const statement = { publicSignals: [], proof: {} };
  const sale = records.sale && {
    offerId: '5',
    datasetId: id,
    positions: [],
    shareBoxes: [],
    statement,
    words: '{}',
    listed,
    ...records.sale,
  };
  const stored = {
    [datasetDocument(id).name]: dataset,
    [saleDocument('5').name]: sale,
    [deletionDocuments.deleting(id).name]: records.deletion && { datasetId: id, state: 'deleting', sent: null, ...records.deletion },
  };
  const documents = { load: async ({ name }: StoredDocument) => stored[name], save: vi.fn() };
  const keysOf = () => ({ account: { address } });
  const network = { chain: { chainId: 1 }, contracts: { dataRecords: address }, markets: [] };
  const tables = { commit: async () => ({ datasetRoot: 1n }), commitment: vi.fn(), document: async () => ({}), ciphertextPath: vi.fn() };
  const chain = { dataRecord: async () => null };
  const none = async () => ({ items: [], total: 0 });
  const empty = { index: { requests: none, offers: none }, outbox: { pending: async () => [] }, records: async () => [] };
  const openHome = { documents, keysOf, network, tables, chain, ...empty, clock: { nowMs: () => 1 } } as unknown as OpenHome;
  const tools = {
    documents,
    keysOf,
    deployment: { market: { threshold: 1, proxies: [{ account: address }] } },
    trade: { offer: async () => null, balanceOf: async () => 0n },
    transfer: {},
    proxies: () => [{ keepGrant: async () => '0x' }],
  };

  const method = (name: string, result?: unknown) => () => {
    if (name === refusing) throw refusal;
    return result;
  };
  const salePolicy = {
    requireMayOffer: method('requireMayOffer'),
    describe: method('describe'),
    requireMaySend: method('requireMaySend'),
    toolsFor: method('toolsFor', tools),
  };
  const ownerPolicy = {
    ofSale: vi.fn(async () => salePolicy),
    deletion: {
      dropCaches: method('dropCaches'),
      endLocally: method('endLocally'),
      wasOnSale: method('wasOnSale', true),
      endAtNodes: method('endAtNodes'),
    },
    openToAll: method('openToAll'),
  } as unknown as OwnerPolicy;
  return { openHome, ownerPolicy, dataset, sale, member: { openHome, ownerPolicy } as MemberContext };
}

describe('the trade', () => {
  test('asks requireMayOffer before it drafts an offer', async () => {
    const { openHome, ownerPolicy } = scene('requireMayOffer', { dataset: { state: 'ready' } });
    await expect(draftSale(openHome, ownerPolicy, id, id, { listed })).rejects.toBe(refusal);
    expect(ownerPolicy.ofSale).toHaveBeenCalledWith({ listed });
  });

  test.each([
    { method: 'toolsFor', state: 'drafted' },
    { method: 'requireMayOffer', state: 'drafted' },
    { method: 'describe', state: 'drafted' },
    { method: 'requireMayOffer', state: 'granted' },
    { method: 'requireMaySend', state: 'granted' },
  ])('asks $method before an offer leaves the state $state', async ({ method, state }) => {
    const { openHome, ownerPolicy, sale } = scene(method, { dataset: { state: 'ready' }, sale: { state } });
    await expect(advanceSale(openHome, ownerPolicy, '5')).rejects.toBe(refusal);
    expect(ownerPolicy.ofSale).toHaveBeenCalledWith(sale);
  });

  test('asks dropCaches before it stores a deletion', async () => {
    const { openHome, ownerPolicy } = scene('dropCaches', { dataset: { state: 'ready' } });
    await expect(beginDeletion(openHome, ownerPolicy, id)).rejects.toBe(refusal);
  });

  test.each([
    { method: 'endLocally', when: 'the files are removed', records: { dataset: { state: 'ready' }, deletion: {} } },
    { method: 'wasOnSale', when: 'an unrecorded dataset is deleted', records: { deletion: {} } },
    { method: 'endAtNodes', when: 'an unrecorded dataset is deleted', records: { deletion: {} } },
    { method: 'endAtNodes', when: 'the storage nodes delete a dataset', records: { deletion: { sent: {} } } },
  ])('asks $method before $when', async ({ method, records }) => {
    await expect(advanceDeletion(scene(method, records).member, id, caller)).rejects.toBe(refusal);
  });

  test('asks openToAll before it lists the open requests', async () => {
    await expect(openRequests(scene('openToAll', {}).member, {} as never)).rejects.toBe(refusal);
  });
});

describe('the plain rules', () => {
  const sealed = { name: 'hall', sealed: { listingSalt: id, period: null } } as DatasetWork;
  const isSealed = expect.objectContaining({ code: 'DATASET_SEALED' });

  test('refuse an offer for a listing', () => {
    expect(() => plainSale({ listed })).toThrow('needs the policy of that feature');
  });

  test('refuse to offer the dataset of a free share', () => {
    expect(() => plainSale({}).requireMayOffer(sealed, request as never)).toThrow(isSealed);
  });
});

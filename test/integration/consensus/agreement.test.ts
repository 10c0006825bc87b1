/** Two of three nodes of an external chain must agree. Each node is a relay in front of one anvil. */
import { join } from 'node:path';
import { toQuantity, Wallet } from 'ethers';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { RpcError } from '../../../core/ledger/json-rpc.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import type { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { sendAndWait } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { transactionWithNonce } from '../../../core/platform/chain/transactions/nonce-search.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { verificationOf } from '../../../core/platform/network-file/verification-view.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import type { Network } from '../../../core/platform/rules/network/network-file.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { asOperator } from '../../../core/program/operator/as-operator.ts';
import { changeNodes } from '../../../core/program/operator/changes/chain-node-change.ts';
import { createNetwork } from '../../../core/program/operator/founding/creation.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { changing, down, honest, type Lie, type LyingNode, startLyingNode } from '../../kit/ledger/lying-node.ts';
import { repeated } from '../../kit/networks/network-file.ts';
import { runNetwork, type Site, STARTING_WEI, startSite, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';

/** Anvil reports the block at this depth as finalized. */
const FINALIZED_DEPTH = 64;
const wallet = new Wallet(repeated('11', 32));
const to = repeated('22', 20);
const run = { passphrase: 'a passphrase of a test' };
const refusing: Lie = () => {
  throw new RpcError(-32000, 'refused');
};
const useless: Lie = () => down;

let site: Site;
let nodes: [LyingNode, LyingNode, LyingNode];
let network: Network;
let provider: ChainProvider;
let direct: ChainProvider;
let paid: string;
let trading: TradeNetwork | undefined;

beforeAll(async () => {
  site = await startSite(() => undefined);
  const { url } = site.anvil;
  nodes = await Promise.all([startLyingNode(url), startLyingNode(url), startLyingNode(url)]);
  await createNetwork({ ...site.plan, proxies: 1, threshold: 1, externalChain: { rpcUrl: nodes[0].url, confirmations: 0 } });
  await changeNodes(site.plan.home, site.plan.lock, { add: [nodes[1].url, nodes[2].url], remove: [], agreement: 2 });
  ({ network } = await networkIn(site.plan.home));
  provider = providerOf(network);
  direct = providerOf(network, { rpcUrl: url });
  await direct.send('anvil_setBalance', [wallet.address, toQuantity(10n ** 18n)]);
  await direct.send('anvil_mine', [40]);
  paid = (await sendAndWait(provider, wallet.connect(provider), { to, value: 5n }, 0)).hash;
});
beforeEach(() => {
  for (const node of nodes) node.lie = honest;
});
afterAll(async () => {
  provider.destroy();
  direct.destroy();
  await (trading ?? site).end();
  for (const node of nodes) await node.stop();
});

const reads = {
  eth_getBalance: (from: ChainProvider) => from.getBalance(to),
  eth_getLogs: async (from: ChainProvider) => (await from.getLogs({ fromBlock: 0, toBlock: 30 })).map(({ data }) => data),
  eth_getTransactionReceipt: async (from: ChainProvider) => (await from.getTransactionReceipt(paid))?.status,
  eth_blockNumber: (from: ChainProvider) => from.getBlockNumber(),
};

test.each([
  ['a false balance', 'eth_getBalance', '0x7'],
  ['hidden events', 'eth_getLogs', []],
  ['a hidden receipt', 'eth_getTransactionReceipt', null],
  ['a huge height', 'eth_blockNumber', '0xffffffff'],
  ['an old height', 'eth_blockNumber', '0x1'],
] as const)('outvotes %s, and accepts nothing while the third node is down', async (_, method, result) => {
  nodes[0].lie = changing(method, () => result);
  expect(await reads[method](provider)).toEqual(await reads[method](direct));
  nodes[2].lie = useless;
  await expect(reads[method](provider)).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
});

test('names the node that contradicted the others', async () => {
  expect(await verificationOf(provider)).toMatchObject({ state: 'agreed', liars: [{ url: nodes[0].url }] });
});

test('ignores spelling, and drops the fields that it does not compare', async () => {
  nodes[0].lie = changing('eth_getTransactionReceipt', (receipt: object) => ({
    ...receipt,
    status: '0x01',
    from: wallet.address,
    hash: '0x00',
  }));
  nodes[2].lie = useless;
  expect(await provider.getTransactionReceipt(paid)).toMatchObject({ status: 1, hash: paid });
  const search = { from: wallet.address.toLowerCase() as Hex, nonce: 0, first: 0, last: await provider.getBlockNumber() };
  expect((await transactionWithNonce(provider, search))?.hash).toBe(paid);
});

test('reads the state of the newest block that two nodes have', async () => {
  nodes[0].lie = changing('eth_blockNumber', (height) => toQuantity(Number(height) - 1));
  nodes[2].lie = useless;
  expect(await provider.getBalance(to)).toBe(0n);
});

test('accepts a revert only from two nodes', async () => {
  await expect(provider.call({ to: network.contracts.entityRegistry, data: '0x00' })).rejects.toMatchObject({ code: 'CALL_EXCEPTION' });
  nodes[0].lie = refusing;
  nodes[2].lie = useless;
  await expect(provider.estimateGas({ to })).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
});

test("reports the majority's reason for refusing a transaction", async () => {
  const raw = await wallet.signTransaction({ to, nonce: 0, chainId: 31337, gasLimit: 21_000, gasPrice: 10n ** 10n });
  nodes[0].lie = refusing;
  await expect(provider.send('eth_sendRawTransaction', [raw])).rejects.toMatchObject({ code: 'NONCE_EXPIRED' });
});

test('lets no single node raise a price, lower a gas estimate or finalize a block', async () => {
  const lies: Record<string, unknown> = {
    eth_gasPrice: '0xffffffffff',
    eth_estimateGas: '0x1',
    eth_getBlockByNumber: { number: '0xffff' },
  };
  nodes[0].lie = ({ method }) => lies[method];
  nodes[2].lie = useless;
  expect(await provider.quantityOf('eth_gasPrice')).toBe(await direct.quantityOf('eth_gasPrice'));
  expect(await provider.estimateGas({ to })).toBe(21_000n);
  expect(await provider.finalizedNumber()).toBe(0);
});

test('refuses an agreement that the nodes cannot reach', async () => {
  nodes[2].lie = refusing;
  await expect(changeNodes(site.plan.home, site.plan.lock, { add: [], remove: [], agreement: 3 })).rejects.toThrow('is not available');
});

test('a member joins while the first node refuses everything', async () => {
  const { home, lock } = site.plan;
  nodes[0].lie = refusing;
  await site.start(join(home, 'pkg'));
  const { openHome } = await createMemberHome({ home: join(site.folder, 'member'), lock, networkFile: (await networkIn(home)).text });
  const { applicationId } = await openHome.membership.apply({ name: 'Ada', contact: 'Ada', roles: entityRoles.owner });
  await asOperator({ networkHome: home, lock }, async (operator) => {
    await operator.decide(applicationId, 'approve', '');
    await operator.fund(openHome.keysOf(0).account.address, 10n ** 18n);
  });
  await openHome.membership.enrol(1);
  await openHome.close();
  expect(await memberAt(openHome.home, run).cli('status')).toMatchObject({ chain: 'current', verification: 'agreed' });
  expect(await memberAt(home, run).cli('network', 'chain-nodes')).toMatchObject({ agreement: 2 });
});

test('the operator changes to finalized blocks once the contracts are in one, and the member follows', async () => {
  const operator = memberAt(site.plan.home, run);
  const member = memberAt(join(site.folder, 'member'), run);
  const change = () => changeNodes(site.plan.home, site.plan.lock, { add: [], remove: [], confirmations: 'finalized' });
  await expect(change()).rejects.toThrow('no final block');
  await direct.send('anvil_mine', [FINALIZED_DEPTH]);
  await member.cli('status');
  await change();
  const followed = () => member.cli('status').then(async () => (await networkIn(member.home)).network.chain.confirmations);
  await expect.poll(followed, { timeout: 120_000, interval: 1000 }).toBe('finalized');
  // The member has read blocks that are not final yet, which is no sign of a restored network.
  expect((await vouchsafe(['status', '--home', member.home], run)).output).not.toMatch(/restore/i);
  await direct.send('anvil_mine', [FINALIZED_DEPTH]);
  expect(await operator.cli('network', 'chain-nodes')).toMatchObject({ confirmations: 'finalized' });
  expect(await member.cli('status')).toMatchObject({ chain: 'current' });
});

test('a new network waits for finalized blocks by default, and needs `--confirmations` on a chain without them', async () => {
  const home = join(site.folder, 'careful');
  const shape = ['--first-port', '0', '--storage-nodes', '1', '--threshold', '1'];
  const create = () => vouchsafe(['network', 'create', '--home', home, '--chain', nodes[0].url, ...shape], run);
  nodes[0].lie = (call, ask) => (call.params[0] === 'finalized' ? null : ask(call));
  expect((await create()).errors).toContain('Add `--confirmations`');

  // From here on, the chain finalizes its blocks only because somebody asks for them.
  nodes[0].lie = async (call, ask) => {
    if (call.params[0] === 'finalized') await direct.send('anvil_mine', [FINALIZED_DEPTH / 2]);
    return ask(call);
  };
  expect(await create()).toMatchObject({ code: 0 });
  const { chain, contracts } = (await networkIn(home)).network;
  expect(chain.confirmations).toBe('finalized');
  expect(await direct.getCode(contracts.tradeMarket as Hex, await direct.finalizedNumber())).not.toBe('0x');
});

test('on that network, a storage node hands out no key fragment until the payment is final, and the sale then completes', async () => {
  // The block of each transaction becomes final at the second request for the finalized block, unless finality is paused.
  let isPaused = false;
  let blocksDue = 0;
  nodes[0].lie = async (call, ask) => {
    if (call.params[0] === 'finalized' && blocksDue > 0 && !isPaused) {
      blocksDue -= FINALIZED_DEPTH / 2;
      await direct.send('anvil_mine', [FINALIZED_DEPTH / 2]);
    }
    const result = await ask(call);
    if (call.method === 'eth_sendRawTransaction') blocksDue = FINALIZED_DEPTH;
    return result;
  };
  const plan = { ...site.plan, home: join(site.folder, 'careful'), proxies: 1 };
  const careful = (await networkIn(plan.home)).network;
  trading = await runNetwork({ ...site, plan }, careful, (applicationId, account) =>
    asOperator({ networkHome: plan.home, lock: plan.lock }, async (operator) => {
      await operator.decide(applicationId, 'approve', '');
      await operator.fund(account, STARTING_WEI);
    }),
  );
  const { owner, buyer } = trading;
  const file = writeReadings(join(site.folder, 'readings.csv'), 20);
  const { datasetId } = await importTable(owner, file, { pseudonymIndex: 0, units: new Map() });
  await advanceTable(owner, datasetId);
  const price = 10n ** 18n;
  const terms = {
    price: String(price),
    deadline: Number(await buyer.trade.timeSeconds()) + 86_400,
    exclusiveUntil: 0,
    everyReading: false,
  };
  const slot = { asks: 'temperature', kind: 'number' as const, unit: '', claims: [{ fact: 'least', atLeast: '0' }] };
  const { requestId } = await saveRequestDraft(buyer, { version: 2, slots: [slot], keywords: [] }, terms, 0);
  await publishRequest(buyer, requestId);
  const sale = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, sale.offerId);
  const offerId = BigInt(sale.offerId);
  const marketWei = () => direct.getBalance(careful.contracts.tradeMarket as Hex);
  const before = await marketWei();

  isPaused = true;
  const buying = advanceBuying(buyer, offerId, { buy: true, confirm: true });
  await expect.poll(marketWei, { timeout: 120_000, interval: 100 }).toBe(before + price);
  await direct.send('anvil_mine', [FINALIZED_DEPTH - 1]);
  const fragments = () => Promise.all(buyer.proxies(buyer.keysOf(0)).map((proxy) => proxy.saleFragment(offerId)));
  await expect(fragments()).rejects.toMatchObject({ code: 'PROXY_OFFER_NOT_SOLD' });

  isPaused = false;
  await buying;
  expect(await fragments()).toHaveLength(1);
  expect((await owner.trade.offer(offerId))?.state).toBe('paid');
});

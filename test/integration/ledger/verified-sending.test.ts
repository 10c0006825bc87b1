/** Tests R5 and R13 of docs/spec/verified-reads.md. The payee's balance shows how often a step took effect. */
import { Transaction, Wallet, ZeroHash } from 'ethers';
import { expect, type TestContext, test } from 'vitest';
import { fromHex, type Hex } from '../../../core/base/bytes.ts';
import { RpcError, rpcErrorCodes } from '../../../core/ledger/json-rpc.ts';
import {
  EthersTransactionSender,
  sendAndWait,
  waitUntilIncluded,
} from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import type { ContractCall } from '../../../core/platform/rules/chain/chain.ts';
import { Outbox } from '../../../core/platform/rules/workflows/outbox.ts';
import { testWallet } from '../../kit/ledger/ledger-network.ts';
import { changing, down, honest, type Lie, together } from '../../kit/ledger/lying-node.ts';
import { stateScene } from '../../kit/ledger/state-scene.ts';
import { freshPseudonym, MemoryDocuments } from '../../kit/services/services-scene.ts';

const SEND = 'eth_sendRawTransaction';
const { address, privateKey } = testWallet(1);
const account = { address: address.toLowerCase() as Hex, privateKey: fromHex(privateKey) };
const payment = (value = 5n): ContractCall => ({ contract: 'tradeMarket', method: 'buy', arguments: [1, ZeroHash as Hex], value });

/** Answers without passing the call on. */
function answering(method: string, response: unknown): Lie {
  return (call, ask) => {
    if (call.method !== method) return ask(call);
    if (response instanceof RpcError) throw response;
    return response;
  };
}

async function scene(context: TestContext) {
  const chain = await stateScene(context);
  const payee = await chain.deploy('storesValue');
  const provider = chain.connect();
  const addresses = { entityRegistry: payee, dataRecords: payee, groth16Verifier: payee, sharingMarket: payee, tradeMarket: payee };
  const sender = new EthersTransactionSender(provider, addresses, 0);
  const outbox = new Outbox(new MemoryDocuments(), sender);
  const lieEverywhere = (lie: Lie) => {
    chain.first.lie = lie;
    chain.second.lie = lie;
  };
  /** Leaves a signed transaction in the outbox that no node has seen. */
  const interrupt = async (name: string, call: ContractCall) => {
    lieEverywhere(answering(SEND, down));
    await expect(outbox.perform(name, account, call)).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
    lieEverywhere(honest);
  };
  return { ...chain, payee, provider, sender, outbox, lieEverywhere, interrupt, paid: () => chain.truth.getBalance(payee) };
}

const hiddenReceipt = together(answering('eth_getTransactionReceipt', null), answering('eth_getTransactionByHash', null));
const lies: Record<string, Lie> = {
  'hides the receipt': hiddenReceipt,
  'marks the receipt as failed': changing<object>('eth_getTransactionReceipt', (receipt) => ({ ...receipt, status: '0x0' })),
  'reports a false nonce': answering('eth_getTransactionCount', '0x9'),
  'asks a high fee': answering('eth_gasPrice', '0xffffffffffffffff'),
  'sends a malformed refusal': answering(SEND, Object.assign(new RpcError(0, ''), { message: 7 })),
  'estimates too little gas': answering('eth_estimateGas', '0x1'),
  'estimates too much gas': answering('eth_estimateGas', '0xffffffff'),
  'estimates the most gas that a transaction may have': answering('eth_estimateGas', '0x1000000'),
  'refuses the transaction': answering(SEND, new RpcError(rpcErrorCodes.server, 'insufficient funds')),
  'drops the transaction': answering(SEND, ZeroHash),
};

test.concurrent.for(Object.entries(lies))('pays once although a node %s', async ([, lie], context) => {
  const { first, outbox, paid } = await scene(context);
  first.lie = lie;
  await outbox.perform('pay', account, payment());
  expect(await paid()).toBe(5n);
});

test.concurrent('needs three requests to send a new transaction and to verify its block', async (context) => {
  const { lieEverywhere, truth, sender } = await scene(context);
  const transaction = await sender.prepare(payment(), account.privateKey, await sender.nextNonce(account.address));
  const methods = new Set<string>();
  lieEverywhere(async (call, ask) => {
    methods.add(call.method);
    const result = await ask(call);
    if (call.method === SEND) await waitUntilIncluded(truth, String(result));
    return result;
  });
  expect(await sender.deliver(transaction)).toMatchObject({ kind: 'final' });
  // On a busy computer, the client also probes and compares the nodes.
  const needed = [...methods].filter((method) => method !== 'eth_blockNumber' && method !== 'vouchsafe_head');
  expect(needed).toEqual([SEND, 'eth_getTransactionReceipt', 'vouchsafe_blocks']);
});

test.concurrent('finds its transaction in the blocks if all nodes hide the receipt', async (context) => {
  const { lieEverywhere, outbox, paid } = await scene(context);
  lieEverywhere(hiddenReceipt);
  await outbox.perform('pay', account, payment());
  expect(await paid()).toBe(5n);
});

test.concurrent('pays although every node falsely reports a revert', async (context) => {
  const { lieEverywhere, outbox, paid } = await scene(context);
  lieEverywhere(answering('eth_estimateGas', new RpcError(rpcErrorCodes.reverted, 'execution reverted', '0x')));
  await outbox.perform('pay', account, payment());
  expect(await paid()).toBe(5n);
});

test.concurrent('keeps a refused transaction pending, and notices if the nodes have forwarded it anyway', async (context) => {
  const { lieEverywhere, truth, outbox, paid } = await scene(context);
  const refusal = new RpcError(rpcErrorCodes.server, 'insufficient funds');
  lieEverywhere(answering(SEND, refusal));
  await expect(outbox.perform('pay', account, payment())).rejects.toMatchObject({ code: 'CHAIN_INSUFFICIENT_FUNDS' });
  expect(await outbox.pending()).toEqual(['pay']);
  lieEverywhere(async (call, ask) => {
    if (call.method !== SEND) return ask(call);
    if ((await paid()) === 0n) await waitUntilIncluded(truth, String(await ask(call)));
    throw refusal;
  });
  await outbox.perform('pay', account, payment());
  expect(await paid()).toBe(5n);
});

test.concurrent('signs again if a verified block holds another call with its nonce', async (context) => {
  const { interrupt, send, outbox, paid } = await scene(context);
  await interrupt('pay', payment());
  await send({ to: address }, privateKey);
  await outbox.perform('pay', account, payment());
  expect(await paid()).toBe(5n);
});

test.concurrent('gives a new step the nonce after those in the outbox, so two equal payments are both made', async (context) => {
  const { interrupt, outbox, paid } = await scene(context);
  await interrupt('one', payment());
  await outbox.perform('two', account, payment());
  expect([await paid(), await outbox.pending()]).toEqual([10n, []]);
});

test.concurrent('reuses the nonce of a stored transaction that the nodes refuse', async (context) => {
  const { lieEverywhere, sender } = await scene(context);
  const stored = await sender.prepare(payment(), account.privateKey, 0);
  lieEverywhere(answering(SEND, new RpcError(rpcErrorCodes.server, 'insufficient funds')));
  expect(await sender.nextNonce(account.address, [stored])).toBe(0);
});

test.concurrent('never signs more gas than an account without coins may use', async (context) => {
  const { first, lieEverywhere, sender } = await scene(context);
  const prepare = () => sender.prepare(payment(0n), freshPseudonym().account.privateKey, 0);
  first.lie = answering('eth_estimateGas', '0x500000');
  expect(Transaction.from((await prepare()).raw).gasLimit).toBeLessThan(100_000n);
  lieEverywhere(first.lie);
  await expect(prepare()).rejects.toMatchObject({ code: 'CHAIN_LIMIT_REACHED' });
});

test.concurrent('signs no payment above the balance, although a node estimates its gas', async (context) => {
  const { first, outbox } = await scene(context);
  first.lie = answering('eth_estimateGas', '0x10000');
  await expect(outbox.perform('dear', account, payment(10n ** 30n))).rejects.toMatchObject({ code: 'CHAIN_INSUFFICIENT_FUNDS' });
  expect(await outbox.pending()).toEqual([]);
});

test.concurrent('reports a true refusal, with the reason from the proof', async (context) => {
  const { lieEverywhere, deploy, outbox } = await scene(context);
  await expect(outbox.perform('dear', account, payment(10n ** 30n))).rejects.toMatchObject({ code: 'CHAIN_INSUFFICIENT_FUNDS' });
  lieEverywhere(answering('eth_estimateGas', new RpcError(rpcErrorCodes.reverted, 'execution reverted', '0x12345678')));
  const refused = outbox.perform('refused', account, { ...payment(), address: await deploy('reverts') });
  await expect(refused).rejects.toMatchObject({ code: 'CHAIN_TRANSACTION_REJECTED', data: { reason: 'require(false)' } });
});

test.concurrent('sends without an outbox despite low estimates and another program on the account', async (context) => {
  const { first, provider, payee, paid } = await scene(context);
  first.lie = answering('eth_estimateGas', '0x1');
  const pay = (value: bigint) => sendAndWait(provider, new Wallet(privateKey, provider), { to: payee, value }, 0);
  await pay(1n);
  first.lie = honest;
  await Promise.all([pay(10n), pay(100n)]);
  expect(await paid()).toBe(111n);
});

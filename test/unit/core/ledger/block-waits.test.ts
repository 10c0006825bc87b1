/** Tests that a request for a new transaction's receipt waits for its block. */
import { getBytes, keccak256 } from 'ethers';
import { expect, test } from 'vitest';
import { ethereumMethods } from '../../../../core/ledger/ethereum-methods.ts';
import { systemClock } from '../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../core/platform/system/system-random.ts';
import { genesis, openLedger } from '../../../kit/ledger/copied-chain.ts';
import { memoryStore, testWallet } from '../../../kit/ledger/ledger-network.ts';

async function sendTransfer() {
  const ledger = await openLedger(memoryStore());
  const timeouts = new Set<() => void>();
  const after = (_: number, callback: () => void) => {
    timeouts.add(callback);
    return () => void timeouts.delete(callback);
  };
  const system = { clock: systemClock, random: systemRandom, timers: { after } };
  const methods = ethereumMethods({ ledger, ...system, keccak256: (data) => getBytes(keccak256(data)), clientVersion: 'test' });
  const call = (method: string, parameter: unknown) => methods.get(method)?.([parameter], { guest: null, session: null });
  const transfer = { type: 2, chainId: genesis.chainId, to: testWallet(1).address, gasLimit: 21_000 };
  const hash = await call('eth_sendRawTransaction', await testWallet(0).signTransaction(transfer));
  return { ledger, timeouts, receipt: () => call('eth_getTransactionReceipt', hash) };
}

test('one request is answered with the receipt when the block is final', async () => {
  const { ledger, timeouts, receipt } = await sendTransfer();
  const answer = receipt();
  await ledger.commit(await ledger.propose({ view: 0 }), { kind: 'local', votes: new Uint8Array(0) });
  expect(await answer).toMatchObject({ status: '0x1' });
  expect(timeouts.size).toBe(0);
});

test('without a block, the wait ends, and later requests do not wait', async () => {
  const { timeouts, receipt } = await sendTransfer();
  const answer = receipt();
  for (const expire of timeouts) expire();
  expect(await answer).toBeNull();
  expect(receipt()).toBeNull();
});

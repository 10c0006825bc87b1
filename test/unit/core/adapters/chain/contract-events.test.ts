/** Anybody can publish events, so an event with invalid text must not stop a client from reading the other events. */

import type { Contract } from 'ethers';
import { expect, test } from 'vitest';
import { loadContractArtifact } from '../../../../../core/adapters/chain/contract-artifacts.ts';
import type { ChainProvider } from '../../../../../core/adapters/chain/ethers-provider.ts';
import { createEthersTrade } from '../../../../../core/adapters/chain/ethers-trade.ts';
import type { Hex } from '../../../../../core/base/bytes.ts';

const account: Hex = `0x${'11'.repeat(20)}`;
const contracts = { entityRegistry: account, dataRecords: account, groth16Verifier: account, sharingMarket: account, tradeMarket: account };
const requestId: Hex = `0x${'22'.repeat(32)}`;

/** Returns a chain with one request. `textHex` holds the four bytes of the request's description. */
function chainWith(textHex: string): ChainProvider {
  const { abi } = loadContractArtifact('tradeMarket') as unknown as { abi: Contract['interface'] };
  const { data, topics } = abi.encodeEventLog('Published', [requestId, account, 5n, [10n, 1n, 0n, true], 'abcd']);
  const log = { topics, data: data.replace('61626364', textHex), blockNumber: 1, transactionHash: `0x${'33'.repeat(32)}` };
  return {
    firstBlock: 0,
    getBlockNumber: async () => 1,
    getLogs: async ({ address }: { address: string }) => (address === account ? [log] : []),
  } as never;
}

test.each([
  ['valid UTF-8', '65666768', 'efgh'],
  ['invalid UTF-8', 'ff666768', ''],
])('reads a request whose description is %s', async (_, bytes, words) => {
  const trade = createEthersTrade(chainWith(bytes), contracts, 0);
  expect(await trade.requestIds()).toEqual([requestId]);
  expect(await trade.requestWords(requestId)).toBe(words);
  const [entry] = await trade.timeline({ offerId: 1n, requestId, datasetId: requestId });
  expect(entry?.fields).toMatchObject({ requirementHash: '5', words });
});

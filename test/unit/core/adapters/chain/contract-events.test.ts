/** Anybody can publish events, so an event with invalid text must not hide the others. */

import type { Contract } from 'ethers';
import { expect, test } from 'vitest';
import { loadContractArtifact } from '../../../../../core/adapters/chain/contract-artifacts.ts';
import type { ChainProvider } from '../../../../../core/adapters/chain/ethers-provider.ts';
import { createEthersTrade } from '../../../../../core/adapters/chain/ethers-trade.ts';
import type { Hex } from '../../../../../core/base/bytes.ts';

const account: Hex = `0x${'11'.repeat(20)}`;
const contracts = { entityRegistry: account, dataRecords: account, groth16Verifier: account, sharingMarket: account, tradeMarket: account };
const requestId: Hex = `0x${'22'.repeat(32)}`;

/** Returns a chain with one request whose text is the given bytes. */
function chainWith(words: string): ChainProvider {
  const { abi } = loadContractArtifact('tradeMarket') as unknown as { abi: Contract['interface'] };
  const { data, topics } = abi.encodeEventLog('Published', [requestId, account, 5n, [10n, 1n, 0n, true], 'abcd']);
  const log = { topics, data: data.replace('61626364', words), blockNumber: 1, transactionHash: `0x${'33'.repeat(32)}` };
  return {
    firstBlock: 0,
    getBlockNumber: async () => 1,
    getLogs: async ({ address }: { address: string }) => (address === account ? [log] : []),
  } as never;
}

test.each([
  ['text', '65666768', 'efgh'],
  ['bytes that are no text', 'ff666768', ''],
])('reads a request whose words are %s', async (_, bytes, words) => {
  const trade = createEthersTrade(chainWith(bytes), contracts, 0);
  expect(await trade.requestIds()).toEqual([requestId]);
  expect(await trade.requestWords(requestId)).toBe(words);
  const [entry] = await trade.timeline({ offerId: 1n, requestId, datasetId: requestId });
  expect(entry?.fields).toMatchObject({ requirementHash: '5', words });
});

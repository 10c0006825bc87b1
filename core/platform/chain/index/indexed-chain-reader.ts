/**
 * Implements {@link ChainReader}, which looks up members and dataset records, with the local index of the chain's events.
 * State that cannot be derived from events is read from the contracts.
 */
import { allRecords } from '../../rules/chain/chain.ts';
import type { ChainReader } from '../../rules/chain/chain-reader.ts';
import { createEthersChainReader } from '../readers/ethers-chain-reader.ts';
import type { ChainIndex } from './chain-index.ts';
import { subjectOf } from './row-codec.ts';

export function indexedChainReader(index: ChainIndex): ChainReader {
  const { contracts, chain } = index.network;
  const direct = createEthersChainReader(index.provider, contracts, chain.confirmations);
  const isSplit = contracts.earlierRecords !== undefined;
  return {
    ...direct,
    async entity(pseudonym) {
      if (await index.isJoining()) return direct.entity(pseudonym);
      // When the key service (PKG) was split among authorities, a new registry took over the existing members without emitting events.
      // So we must ask the contract.
      if (isSplit) return index.remembered(pseudonym, 'entity', () => direct.entity(pseudonym));
      return index.read((tables) => tables.item('entity', subjectOf(pseudonym)) ?? null);
    },
    dataRecord: (datasetId) =>
      index.read((tables) => {
        const recorded = tables.named('DataRecorded', datasetId);
        for (const holder of allRecords(contracts).reverse()) {
          const event = recorded.find(({ address }) => address === holder);
          if (event === undefined) continue;
          const { recordedAt: _, ...record } = event.args;
          return { ...(isSplit && { holder }), ...record };
        }
        return null;
      }),
  };
}

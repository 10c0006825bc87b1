/**
 * Implements {@link ChainReader}, which looks up members and dataset records.
 * This implementation calls the contracts directly, and reads their state in the newest final block.
 */

import { ZeroHash } from 'ethers';
import { AppError } from '../../../base/app-error.ts';
import { addressOf, type ContractAddresses, noContract } from '../../rules/chain/chain.ts';
import type { ChainReader } from '../../rules/chain/chain-reader.ts';
import type { Confirmations } from '../../rules/network/network-file.ts';
import { withTimeout } from '../../system/timeout.ts';
import { retryRemedy, withMovedNetworkAdvice } from '../connection/chain-failure.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { contractReader } from '../contracts/contract-calls.ts';
import { withChainErrors } from '../contracts/contract-events.ts';
import { finalStateTag } from './finality.ts';

/** Queries time out, so that a service does not keep its clients waiting when the chain hangs. */
const responseTimeoutMs = 15_000;

/** `confirmations` comes from the network file. */
export function createEthersChainReader(provider: ChainProvider, addresses: ContractAddresses, confirmations: Confirmations): ChainReader {
  const registry = contractReader(provider, 'entityRegistry', addressOf(addresses, 'entityRegistry'));
  const records = contractReader(provider, 'dataRecords', addressOf(addresses, 'dataRecords'));
  const stateTag = () => finalStateTag(provider, confirmations);

  return {
    entity: withResponseTimeout(async (pseudonym) => {
      const { requestKey, messageKey, roles, expiry, revoked } = await registry('entity', [pseudonym], await stateTag());
      return requestKey === ZeroHash ? null : { pseudonym, requestKey, messageKey, roles: Number(roles), expiry, revoked };
    }),
    dataRecord: withResponseTimeout(async (datasetId) => {
      const block = await stateTag();
      const { owner, datasetRoot, headerHash, ciphertextHash, ciphertextSize } = await records('dataRecord', [datasetId], block);
      if (owner === noContract) return null;
      const holder = addresses.earlierRecords && { holder: await records('holderOf', [datasetId], block) };
      return { ...holder, datasetId, owner, datasetRoot, headerHash, ciphertextHash, ciphertextSize };
    }),
    parametersHash: withResponseTimeout(async () => registry('parametersHash', [], await stateTag())),
  };
}

function withResponseTimeout<Values extends unknown[], Result>(
  ask: (...values: Values) => Promise<Result>,
): (...values: Values) => Promise<Result> {
  return withChainErrors((...values) => withTimeout(ask(...values), responseTimeoutMs, chainSilent));
}

function chainSilent(): AppError {
  return new AppError('CHAIN_UNREACHABLE', {
    what: 'The chain does not answer.',
    consequence: 'Nothing was changed. You can repeat the request.',
    remedy: withMovedNetworkAdvice(retryRemedy),
  });
}

/** Implements {@link ChainReader} with ethers: reads the state of final blocks over Ethereum JSON-RPC. */

import { Contract, type JsonRpcProvider } from 'ethers';
import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { addressOf, type ContractAddresses, type ContractName, noContract } from '../../sharing/chain.ts';
import {
  type ChainDataRecord,
  type ChainEntity,
  type ChainGrant,
  type ChainOffer,
  type ChainReader,
  offerStates,
} from '../../sharing/chain-reader.ts';
import { chainFailure } from './chain-failure.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { hex } from './contract-events.ts';

/** Queries time out, so that a service does not keep its clients waiting when the chain hangs. */
const answerTimeoutMs = 15_000;
const zeroAddress = `0x${'0'.repeat(40)}`;
const zeroWord = `0x${'0'.repeat(64)}`;

type Read = (contract: ContractName, method: string, ...values: readonly unknown[]) => Promise<Record<string, unknown>>;

/**
 * Creates a reader of the chain's state. The reader uses the block that lies `confirmations` blocks before the newest block.
 * If `confirmations` is 0, the reader uses the newest block.
 */
export function createEthersChainReader(provider: JsonRpcProvider, addresses: ContractAddresses, confirmations: number): ChainReader {
  const contracts = new Map<ContractName, Contract>();
  const contractOf = (name: ContractName): Contract => {
    const known = contracts.get(name) ?? new Contract(addressOf(addresses, name), loadContractArtifact(name).abi, provider);
    contracts.set(name, known);
    return known;
  };

  /** Runs one query. A query may need several contract calls, and all of them use the same block tag (a number or `latest`). */
  async function atFinalBlock<Answer>(answer: (read: Read) => Promise<Answer>): Promise<Answer> {
    const answering = async (): Promise<Answer> => {
      const newest = await provider.getBlockNumber();
      // On our own chain the latest block is final. On a chain that can reorganize, read an older block by number.
      const blockTag = confirmations === 0 ? 'latest' : Math.max(0, newest - confirmations);
      return answer((name, method, ...values) =>
        contractOf(name)
          .getFunction(method)
          .staticCall(...values, { blockTag }),
      );
    };
    let timer: NodeJS.Timeout | undefined;
    const silence = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(chainSilent(new Error(`no answer in ${answerTimeoutMs} ms`))), answerTimeoutMs);
    });
    try {
      return await Promise.race([answering(), silence]);
    } catch (error) {
      const failure = chainFailure(error);
      throw isAppError(failure, 'CHAIN_UNREACHABLE') ? chainSilent(error) : failure;
    } finally {
      clearTimeout(timer);
    }
  }

  return {
    entity: (pseudonym) =>
      atFinalBlock(async (read): Promise<ChainEntity | null> => {
        const entity = await read('entityRegistry', 'entity', pseudonym);
        return hex(entity.requestKey) === zeroWord ? null : chainEntity(pseudonym, entity);
      }),
    dataRecord: (datasetId) =>
      atFinalBlock(async (read): Promise<ChainDataRecord | null> => {
        const record = await read('dataRecords', 'dataRecord', datasetId);
        if (hex(record.owner) === zeroAddress) return null;
        return {
          ...(addresses.earlierRecords && { holder: hex(await read('dataRecords', 'holderOf', datasetId)) }),
          datasetId,
          owner: hex(record.owner),
          datasetRoot: BigInt(String(record.datasetRoot)),
          headerHash: hex(record.headerHash),
          ciphertextHash: hex(record.ciphertextHash),
          ciphertextSize: BigInt(String(record.ciphertextSize)),
        };
      }),
    offer: (offerId) =>
      atFinalBlock(async (read): Promise<ChainOffer | null> => {
        if (addresses.sharingMarket === noContract) return null;
        const offer = await read('sharingMarket', 'offerOf', offerId);
        const state = offerStates[Number(offer.state)];
        if (state === undefined || state === 'none') return null;
        const requirement = await read('sharingMarket', 'requirementOf', offer.requestId);
        return {
          offerId,
          state,
          requestId: hex(offer.requestId),
          datasetId: hex(offer.datasetId),
          owner: hex(offer.owner),
          consumer: hex(requirement.publisher),
        };
      }),
    grant: (offerId) =>
      atFinalBlock(async (read): Promise<ChainGrant | null> => {
        if (addresses.sharingMarket === noContract) return null;
        const grant = await read('sharingMarket', 'grantOf', offerId);
        if (hex(grant.grantHash) === zeroWord) return null;
        return {
          grantHash: hex(grant.grantHash),
          threshold: Number(grant.threshold),
          proxies: Number(grant.proxies),
          liveUntil: BigInt(String(grant.liveUntil)),
          revoked: grant.revoked === true,
          live: (await read('sharingMarket', 'isGrantLive', offerId)) as unknown as boolean,
        };
      }),
    parametersHash: () => atFinalBlock(async (read) => hex(await read('entityRegistry', 'parametersHash'))),
  };
}

function chainEntity(pseudonym: Hex, entity: Record<string, unknown>): ChainEntity {
  return {
    pseudonym,
    requestKey: hex(entity.requestKey),
    messageKey: hex(entity.messageKey),
    roles: Number(entity.roles),
    expiry: BigInt(String(entity.expiry)),
    revoked: entity.revoked === true,
  };
}

function chainSilent(cause: unknown): AppError {
  return new AppError(
    'CHAIN_UNREACHABLE',
    {
      what: 'The chain does not answer.',
      consequence: 'Nothing was changed. You can repeat the request.',
      remedy: 'Check that the validator is running and that its address is correct, then try again.',
    },
    { cause },
  );
}

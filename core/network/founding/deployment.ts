/**
 * Deploys the contracts of a new network, and signs its first network file, which lists the network's services and contracts for members.
 */

import { existsSync } from 'node:fs';
import { copyFile, link, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { deployContracts, deployQualityKeys } from '../../platform/chain/contracts/contract-deployment.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { finalBlock } from '../../platform/chain/readers/finality.ts';
import { sendAndWait } from '../../platform/chain/transactions/ethers-transaction-sender.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import type { ArtifactFile } from '../../platform/proving/artifact-files.ts';
import { circuitArtifacts } from '../../platform/proving/circuit-artifacts.ts';
import {
  type AuthorityCard,
  type Network,
  type NetworkCircuit,
  type NetworkContent,
  type NetworkNode,
  signNetworkFile,
  type TradeMarket,
} from '../../platform/rules/network/network-file.ts';
import { partialSuffix, renameDurably, writing } from '../../platform/system/atomic-file.ts';
import { marketCircuits } from '../../proofs/conditions/statements.ts';
import type { VerifyingKey } from '../../proofs/verifying-key.ts';
import type { OperatorKeys } from '../company/operator-keys.ts';

/**
 * The amount that the treasury sends to each authority, a company's service that issues keys and judges disputed sales.
 * The authority pays the fees of its verdicts and other contract calls with it.
 */
export const JUDGE_WEI = 10n ** 18n;

/** What the deployment of a new network's contracts needs. */
export interface DeploymentSite {
  readonly network: Pick<Network, 'name' | 'chain' | 'authority'> & { readonly nodes?: NetworkNode[] };
  readonly market: Pick<TradeMarket, 'circuits' | 'threshold' | 'proxies'>;
  /** Set if the network gets a key for proofs of quality tests. */
  readonly qualityCircuit?: NetworkCircuit | undefined;
  readonly keys: Pick<OperatorKeys, 'treasuryKey' | 'networkKey'>;
  readonly provider: ChainProvider;
  /** Reports progress: called once for each contract and each verifying key that is deployed. */
  readonly onDeployed: (step: Sentence) => void;
}

/** The parts of a new network that already exist before its contracts are deployed. */
export interface NetworkSite extends DeploymentSite {
  readonly keys: OperatorKeys;
  readonly operator: HomeStore;
  readonly pkg: HomeStore;
  readonly validators: readonly HomeStore[];
}

export function deployerAt({ provider, keys, onDeployed }: DeploymentSite) {
  return { provider, deployerKey: fromHex(keys.treasuryKey), onStep: onDeployed };
}

export const finalHeight = withChainErrors(async ({ provider, network }: NetworkSite) =>
  Math.max(0, await finalBlock(provider, network.chain.confirmations)),
);

/** Funds the authorities and deploys the contracts that depend on the network's new secret. Returns the network file. */
export async function deployNetwork(
  site: DeploymentSite,
  secret: FoundedSecret,
  members: AuthorityCard[],
  firstBlock: number,
): Promise<string> {
  const { provider, keys, market, qualityCircuit } = site;
  const { contract, parameters, parametersHash } = secret;
  for (const { account } of members)
    if ((await withChainErrors(() => provider.getBalance(account))()) < JUDGE_WEI)
      await sendAndWait(provider, new Wallet(keys.treasuryKey, provider), { to: account, value: JUDGE_WEI }, 0);
  const { entityRegistry, dataRecords, groth16Verifier, tradeMarket } = await deployContracts({
    ...deployerAt(site),
    enrolmentAccount: contract,
    parametersHash,
    development: true,
    verifyingKeys: Object.fromEntries(Object.entries(market.circuits).map(([name, entry]) => [name, entry.verifyingKey as VerifyingKey])),
    proxies: market.proxies.map(({ account }) => account),
    threshold: market.threshold,
  });
  const { genesisHash } = site.network.chain;
  const content: NetworkContent = {
    format: 'vouchsafe-network',
    version: 2,
    serial: 1,
    ...site.network,
    // Only nodes can check who reads the chain.
    ...(site.network.nodes !== undefined && { closed: true as const }),
    development: true,
    firstBlock,
    ...(genesisHash !== null && { checkpoint: { height: 0, hash: genesisHash } }),
    pkg: { url: (members[0] as AuthorityCard).url, enrolmentAddress: contract, parameters, parametersHash },
    authorities: { contract, members },
    contracts: { entityRegistry, dataRecords, markets: [{ version: 2, address: tradeMarket, verifier: groth16Verifier, ...market }] },
  };
  if (qualityCircuit !== undefined) content.quality = [await deployQualityKeys(deployerAt(site), { circuit: qualityCircuit })];
  return signNetworkFile(content, fromHex(keys.networkKey));
}

/** Publishes the files of a market's circuits in `folder`. */
export async function networkCircuits(folder: string, onStep: (step: Sentence) => void): Promise<Record<string, NetworkCircuit>> {
  const circuits: Record<string, NetworkCircuit> = {};
  for (const name of marketCircuits) {
    circuits[name] = await publishCircuit(name, folder);
    onStep(say`keys of ${name}`);
  }
  return circuits;
}

/** Stores a circuit's development key and witness calculator in the folder that the storage nodes (proxies) serve, named by their hashes. */
export async function publishCircuit(name: string, folder: string): Promise<NetworkCircuit> {
  await writing(folder, () => mkdir(folder, { recursive: true }));
  const { witnessCalculator, provingKey, verifyingKey } = await circuitArtifacts(name);
  return { witnessCalculator: await publish(witnessCalculator, folder), provingKey: await publish(provingKey, folder), verifyingKey };
}

/** The contract `Authorities` of a newly founded network, and the network's public parameters. */
export interface FoundedSecret {
  readonly contract: Hex;
  readonly parameters: Hex;
  readonly parametersHash: Hex;
}

async function publish({ path, sha256, bytes }: ArtifactFile, folder: string): Promise<{ sha256: Hex; bytes: number }> {
  const target = join(folder, sha256.slice(2));
  if (!existsSync(target)) {
    // The keys are large, so try a hard link before copying.
    await link(path, target).catch(async () => {
      const partial = `${target}${partialSuffix}`;
      await writing(target, async () => {
        await copyFile(path, partial);
        await renameDurably(partial, target);
      });
    });
  }
  return { sha256, bytes };
}

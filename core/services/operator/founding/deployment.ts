/** Deploys the contracts of a new network, and signs the network's first network file. */

import { Wallet } from 'ethers';
import { deployContracts } from '../../../adapters/chain/contract-deployment.ts';
import { asking } from '../../../adapters/chain/contract-events.ts';
import type { ChainProvider } from '../../../adapters/chain/ethers-provider.ts';
import { sendAndWait } from '../../../adapters/chain/ethers-transaction-sender.ts';
import { homeDocuments } from '../../../adapters/home/home-documents.ts';
import type { HomeStore } from '../../../adapters/home/home-store.ts';
import { systemRandom } from '../../../adapters/system/system-random.ts';
import { fromHex } from '../../../base/bytes.ts';
import { withoutJoiners } from '../../../base/names.ts';
import type { Sentence } from '../../../base/sentence.ts';
import type { VerifyingKey } from '../../../proofs/verifying-key.ts';
import {
  type AuthorityCard,
  type Network,
  type NetworkContent,
  type NetworkNode,
  signNetworkFile,
  type TradeMarket,
} from '../../../sharing/network-file.ts';
import { startKeeper } from '../../authority/keeper/keeper-client.ts';
import { openAuthorityKeys, publicKeysOf } from '../../authority/keys.ts';
import { type FoundedSecret, foundAlone } from '../../authority/sole-founding.ts';
import type { OperatorKeys } from '../keys.ts';

/** The amount that the treasury sends to each authority's account. That account pays the fees of verdicts and other calls. */
export const JUDGE_WEI = 10n ** 18n;

/** What the deployment of a new network's contracts needs. */
export interface DeploymentSite {
  readonly network: Pick<Network, 'name' | 'chain' | 'authority'> & { readonly nodes?: NetworkNode[] };
  readonly market: Pick<TradeMarket, 'circuits' | 'threshold' | 'proxies'>;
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

export const finalHeight = asking(async ({ provider, network }: NetworkSite) =>
  Math.max(0, (await provider.getBlockNumber()) - network.chain.confirmations),
);

/** Deploys a network whose only authority runs at `url`. Returns the network file. */
export async function deployAlone(site: NetworkSite, url: string): Promise<string> {
  const documents = homeDocuments(site.pkg);
  // The authority is named after the network. Characters that are forbidden in an authority's name are replaced with spaces.
  const name = withoutJoiners(site.network.name).replaceAll(/[\p{C}\p{Z}]/gu, ' ');
  const card = { name, url, ...publicKeysOf(await openAuthorityKeys(documents, systemRandom)) };
  const firstBlock = await finalHeight(site);
  const keeper = startKeeper(site.pkg);
  const secret = await foundAlone(deployerAt(site), keeper).finally(() => keeper.stop());
  return deployNetwork(site, secret, [card], firstBlock);
}

/** Funds the authorities and deploys the contracts that depend on the network's new secret. Returns the network file. */
export async function deployNetwork(
  site: DeploymentSite,
  secret: FoundedSecret,
  members: AuthorityCard[],
  firstBlock: number,
): Promise<string> {
  const { provider, keys, market } = site;
  const { contract, parameters, parametersHash } = secret;
  for (const { account } of members)
    if ((await asking(() => provider.getBalance(account))()) < JUDGE_WEI)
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
    development: true,
    firstBlock,
    ...(genesisHash !== null && { checkpoint: { height: 0, hash: genesisHash } }),
    pkg: { url: (members[0] as AuthorityCard).url, enrolmentAddress: contract, parameters, parametersHash },
    authorities: { contract, members },
    contracts: { entityRegistry, dataRecords, markets: [{ version: 2, address: tradeMarket, verifier: groth16Verifier, ...market }] },
  };
  return signNetworkFile(content, fromHex(keys.networkKey));
}

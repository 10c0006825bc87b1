/** Creates a network whose members verify their reads. One ledger in this process signs for all twelve validators. */
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { fromHex } from '../../../core/base/bytes.ts';
import { createGenesisDocument } from '../../../core/ledger/genesis.ts';
import { openOperatorKeys } from '../../../core/network/company/operator-keys.ts';
import { start as startValidator } from '../../../core/network/validator/validator.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { networkFolders } from '../../../core/platform/network-file/folders.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { type Network, signNetworkFile } from '../../../core/platform/rules/network/network-file.ts';
import { distributeNetworkFile } from '../../../core/program/operator/changes/publishing.ts';
import type { NetworkPlan } from '../../../core/program/operator/founding/creation.ts';
import { prepareNetwork } from '../networks/network-copies.ts';
import { certified, certifiedGenesis } from './certified-proposer.ts';
import { startLyingNode } from './lying-node.ts';

const chainId = 7331;
const TREASURY_WEI = 10n ** 24n;

type Plan = Pick<NetworkPlan, 'home' | 'lock' | 'name' | 'proxies' | 'threshold' | 'withQualityKey'>;

/** The network file lists only the two `nodes`, which relay the `validator`. The caller stops all three, and starts the services. */
export async function createCertifiedNetwork(plan: Plan, onFailure: (error: unknown) => void) {
  const createOn = await prepareNetwork({ ...plan, chainId });
  const folders = networkFolders(plan.home, { proxies: plan.proxies, groups: [] });
  const operator = await HomeStore.openOrCreate(folders.operator, plan.lock);
  const keys = await openOperatorKeys(operator).finally(() => operator.close());
  const treasury = new Wallet(keys.treasuryKey);
  const timestampSeconds = Math.floor(Date.now() / 1000);
  const alloc = { [treasury.address]: TREASURY_WEI };
  const base = createGenesisDocument({ chainId, timestampSeconds, development: true, alloc });
  const genesis = certifiedGenesis({ ...base, operator: treasury.address.toLowerCase() });
  const config = { folder: join(plan.home, 'ledger'), genesis, port: 0, order: certified, onFailure };
  const validator = await startValidator(config);
  const { rpcUrl, genesisHash } = validator;
  const nodes = [await startLyingNode(rpcUrl), await startLyingNode(rpcUrl)] as const;

  // A chain of the network's own would start twelve validators, so the file learns of the genesis afterwards.
  await createOn(rpcUrl);
  const content = JSON.parse((await networkIn(plan.home)).text).network;
  const chain = { chainId, genesisHash, rpcUrls: nodes.map(({ url }) => url), confirmations: 0 };
  const fileWith = (checkpoint: Network['checkpoint']) => signNetworkFile({ ...content, chain, checkpoint }, fromHex(keys.networkKey));
  const network = await distributeNetworkFile(plan.home, fileWith({ height: 0, hash: genesisHash }));
  return { network, folders, validator, config, nodes, treasury, fileWith };
}

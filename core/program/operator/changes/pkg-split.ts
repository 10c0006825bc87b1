/**
 * In a version 1 network, one key service, the PKG (private key generator), holds the whole master secret. This module splits that secret
 * among several companies' key services, called authorities (docs/spec/version-1.md, "Splitting a PKG"). First the network moves to new
 * contracts, with the PKG as its only authority. Then `changeAuthorities` adds the authorities of the other companies.
 */
import { join } from 'node:path';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { fromHex } from '../../../base/bytes.ts';
import { listed, say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { type KnownBackup, knownBackups } from '../../../network/authority/pkg/backups.ts';
import { infoAt, ownDestination } from '../../../network/company/authority-cards.ts';
import { inOperatorHome, openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { changeInvalid } from '../../../network/rules/changes/document.ts';
import { type Deployer, deployAuthorities, deployMarket, deployRegisters } from '../../../platform/chain/contracts/contract-deployment.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { adoptMembers } from '../../../platform/chain/contracts/registry-adoption.ts';
import { createAuthoritiesReader } from '../../../platform/chain/readers/ethers-authorities.ts';
import type { HomeStore } from '../../../platform/home/home-store.ts';
import { FOLLOW_MS } from '../../../platform/network-file/followed-network.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { networkAt, networkIn, renewedNetwork } from '../../../platform/network-file/renewal.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import { type AuthorityCard, MARKETS_MAX, type Network, type TradeMarket } from '../../../platform/rules/network/network-file.ts';
import { poll } from '../../../platform/system/polling.ts';
import { type AuthoritiesChange, authoritiesAfterChange, type ChangedAuthorities, changeAuthorities } from './authorities.ts';
import { waitForServiceUpdates } from './proxies.ts';
import { type Content, distributeNetworkFile, publishNetworkFile } from './publishing.ts';

const POLL_MS = 500;

export type PkgSplit = Pick<AuthoritiesChange, 'add' | 'name'>;

/** Whether the version 1 PKG is still the network's only authority. This stays true during a split, until the split is final. */
export function needsSplit({ authorities, earlier }: Network): boolean {
  return authorities === undefined || authorities.members.every(({ account }) => account === earlier?.enrolmentAddress);
}

/**
 * Splits the PKG's master secret, and returns once the split is final on the chain. Safe to repeat.
 * The result lists the known backups of the PKG. The operator must destroy them, because each one contains the whole master secret.
 * @throws AppError `NETWORK_NOT_UPGRADED`, `SPLIT_PKG_BEHIND`, and the errors of {@link changeAuthorities}
 */
export async function splitPkg(
  home: string,
  lock: DocumentLock,
  split: PkgSplit,
  signal?: AbortSignal,
): Promise<ChangedAuthorities & { readonly backups: readonly KnownBackup[] }> {
  await inOperatorHome(home, lock, (operator) => moveToNewContracts(home, operator, split, signal));
  const changed = await changeAuthorities(home, lock, split, signal).catch(explainWaiting);
  // Wait until the services have the new network file, the signed list of services and contracts.
  // Once the old PKG is gone, members with an older file can learn about the new authorities only from the storage nodes.
  await waitForServiceUpdates(await distributeNetworkFile(home, (await networkIn(home)).text));
  return { ...changed, backups: await knownBackups(join(home, 'pkg')) };
}

function explainWaiting(error: unknown): never {
  if (!isAppError(error, 'AUTHORITIES_WAITING')) throw error;
  const consequence = say`The split is not complete. The contracts are ready, but the key service (PKG) still holds the network's whole secret.`;
  const remedy = listed([error.sentences.remedy, say`After the other companies have approved, repeat the split to complete it.`], ' ');
  throw new AppError(error.code, { what: error.sentences.what, consequence, remedy }, { data: error.data });
}

const moveToNewContracts = withChainErrors(async (home: string, operator: HomeStore, split: PkgSplit, signal: AbortSignal | undefined) => {
  const known = await renewedNetwork(home);
  requireUpgraded(known);
  let { network } = known;
  const { treasuryKey } = await openOperatorKeys(operator);
  await withProvider(home, network, async (provider) => {
    const deployer = { provider, deployerKey: fromHex(treasuryKey), confirmations: network.chain.confirmations };
    if (network.authorities === undefined) {
      const pkg = await checkedPkgCard(home, network, split, signal);
      const build = (content: Content) => deployContent(deployer, content, pkg);
      network = await publishNetworkFile({ home, operator, known, intent: 'split', build, signal });
    } else {
      if ((await createAuthoritiesReader(provider, network.authorities.contract, 0).state()).changes > 0) return;
      // An interrupted run may have written the new network file to only some of the services' folders.
      await distributeNetworkFile(home, known.text);
    }
    await waitForServiceUpdates(network);
    // Wait until the PKG has loaded the new network file, because until then it enrols members in the old `EntityRegistry`.
    // Then copy any members that the new registry still lacks.
    await untilPkgServes(network, signal);
    await adoptMembers(deployer, network.contracts.entityRegistry);
  });
});

/**
 * Checks the whole plan of the split, and returns the PKG's card, which is its entry in the list of authorities.
 * This check must catch a mistyped address now, because the next step replaces the market, the contract in which members trade.
 */
async function checkedPkgCard(home: string, network: Network, split: PkgSplit, signal: AbortSignal | undefined): Promise<AuthorityCard> {
  if (network.markets.length >= MARKETS_MAX) throw changeInvalid(say`A network can have at most ${MARKETS_MAX} markets.`);
  const card = { ...(await infoAt(await ownDestination(home), signal)).card, url: network.pkg.url };
  const next = await authoritiesAfterChange({ home, signal }, [card], split);
  const pkg = next.find(({ account }) => account === network.pkg.enrolmentAddress);
  if (pkg === undefined) throw changeInvalid(say`The service at ${card.url} is not the key service (PKG) of this network.`);
  if (next.length < 2) throw changeInvalid(say`To split the key service (PKG) among companies, name at least one other company.`);
  return pkg;
}

/**
 * Deploys the new contracts, and returns the content of the next network file.
 * The new market uses the same verifier contract as the old market, so stored proofs stay valid.
 */
async function deployContent(deployer: Deployer, content: Content, pkg: AuthorityCard): Promise<Content> {
  const { entityRegistry, dataRecords, markets } = content.contracts;
  const { parametersHash, enrolmentAddress } = content.pkg;
  const earlier = { entityRegistry, dataRecords, enrolmentAddress, markets: markets.length };
  const contract = await deployAuthorities(deployer, [pkg.account]);
  const { development } = content;
  const registers = await deployRegisters({ ...deployer, enrolmentAccount: contract, parametersHash, development }, earlier);
  await adoptMembers(deployer, registers.entityRegistry);
  const newest = markets.at(-1) as TradeMarket;
  const address = await deployMarket(
    { ...deployer, proxies: newest.proxies.map(({ account }) => account), threshold: newest.threshold },
    { ...registers, groth16Verifier: newest.verifier },
  );
  return {
    ...content,
    earlier,
    authorities: { contract, members: [pkg] },
    pkg: { ...content.pkg, enrolmentAddress: contract },
    contracts: { ...content.contracts, ...registers, markets: [...markets, { ...newest, address }] },
  };
}

/** Waits until the PKG has restarted with the new contracts. */
async function untilPkgServes(network: Network, signal: AbortSignal | undefined): Promise<void> {
  const forMs = 2 * FOLLOW_MS;
  const late = AbortSignal.timeout(forMs);
  const served = async () => (await networkAt(network.pkg, network, late))?.network.authorities;
  if ((await poll(served, { everyMs: POLL_MS, forMs, signal, awaited: 'the key service to restart' })) !== undefined) return;
  throw new AppError('SPLIT_PKG_BEHIND', {
    what: 'The key service (PKG) does not serve the new network file.',
    consequence: "The split is not complete. The contracts are ready, but the key service (PKG) still holds the network's whole secret.",
    remedy: 'Start or restart the key service (PKG), then repeat the split.',
  });
}

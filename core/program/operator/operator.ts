/**
 * Implements the actions of a network's operator: approve or refuse applicants, send coins from the treasury (the network's reserve),
 * change validators and list blocks. Many actions go through the company's key service, called its *authority* or PKG.
 * The operator's keys are in an encrypted folder, its *home*.
 * To revoke a member, the key service signs a revocation for each of the member's pseudonyms (accounts). These take effect only on the
 * chain, so the operator also submits them there. If this step is interrupted, revoking the member again submits the remaining revocations.
 */

import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { requestKeyFrom } from '../../crypto/request-key.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import type { LedgerEpoch } from '../../ledger/system-transactions.ts';
import { changedList, orderFor, type ValidatorChange } from '../../ledger/validator-changes.ts';
import { type ValidatorList, validatorChangeFault } from '../../ledger/validators.ts';
import { ownDestination } from '../../network/company/authority-cards.ts';
import { type OperatorKeys, openOperatorHome, openOperatorKeys, readOperatorKeys } from '../../network/company/operator-keys.ts';
import { ownAuthority } from '../../network/company/own-authority.ts';
import { requireCaughtUp } from '../../network/validator/ports/learner-check.ts';
import { providerOf } from '../../platform/chain/connection/connect.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { askValidators } from '../../platform/chain/validators/epoch-reader.ts';
import { changeRefused } from '../../platform/chain/validators/membership-orders.ts';
import { recordedMisbehaviour } from '../../platform/chain/validators/misbehaviour-client.ts';
import { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { PkgClient } from '../../platform/clients/pkg.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import type { Destination } from '../../platform/http/connection/outgoing.ts';
import { keySigner, type RequestSigner } from '../../platform/http/request-signature.ts';
import { trustIn } from '../../platform/network-file/home-trust.ts';
import { surveyNetwork } from '../../platform/network-file/validator-survey.ts';
import type { IndexedPayment, RequestFilter } from '../../platform/rules/chain/chain-index.ts';
import { type ApplicationList, applicationUnknown } from '../../platform/rules/messages/pkg-messages.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { poll } from '../../platform/system/polling.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import { entryViews } from '../statements/statement-entries.ts';
import { CeremonyOperator } from './ceremony.ts';
import { BlockList } from './inspection/block-list.ts';
import { memberCoins } from './member-coins.ts';
import { OperatorPowers } from './powers.ts';
import { requireBlocksAfter } from './quorum-guard.ts';
import { Settlement } from './settlement.ts';
import { StartingCoins } from './starting-coins.ts';

const judgementPolling = { everyMs: 1000, awaited: 'the key service to check the data' };

/** One application for membership, as the PKG's operator sees it. */
export type OperatedApplication = ApplicationList['applications'][number];

/** An application for membership, with the addresses of the applicant's enrolled pseudonyms. */
export type Member = OperatedApplication & { readonly addresses: readonly Hex[] };

/**
 * The operator's actions.
 * After the hand-over, in which the network's creator passes control to the companies' authorities, `fund`, `changeValidators` and a
 * revocation need the approval of a majority of those authorities. Until that majority has approved, they throw `AUTHORITIES_WAITING`.
 */
export type NetworkOperator = ReturnType<typeof createNetworkOperator>;

/** Connects to the company's authority, even if it has not joined a network yet. It does not lock the operator's home. */
export async function openOwnAuthority(home: string, lock: DocumentLock): Promise<AuthorityOperatorClient> {
  return ownAuthority(home, (await readOperatorKeys(home, lock)).decisionKey);
}

/** Opens the operator's home inside the network folder `home`. */
export async function openNetworkOperator(home: string, network: Network, lock: DocumentLock): Promise<NetworkOperator> {
  const store = await openOperatorHome(home, lock);
  try {
    return createNetworkOperator(store, await openOperatorKeys(store), network, await ownDestination(home, network));
  } catch (error) {
    await store.close();
    throw error;
  }
}

function createNetworkOperator(store: HomeStore, keys: OperatorKeys, network: Network, own: Destination) {
  const trust = trustIn(store.folder);
  const provider = providerOf(network, { trust });
  const signer = keySigner(requestKeyFrom(fromHex(keys.decisionKey)));
  const { chain, contracts, pkg: listed } = network;
  const pinned = { chainId: BigInt(chain.chainId), entityRegistry: contracts.entityRegistry, enrolmentAddress: listed.enrolmentAddress };
  const pkg = new PkgClient({ ...own, network: pinned, clock: systemClock, random: systemRandom });

  const authority = new AuthorityOperatorClient(own, signer);
  const powers = new OperatorPowers({ provider, network, treasuryKey: keys.treasuryKey, authority, pkg, documents: homeDocuments(store) });
  const members = () => membersAt(pkg, signer);
  const index = new ChainIndex(provider, { network }, store.folder);
  const records = { network, index, documents: powers.transfers.documents };
  const bookkeeping = createBookkeeping(network, { index, powers, authority, members });

  const applicationOf = async (applicationId: Hex): Promise<OperatedApplication> => {
    const application = (await pkg.applications(signer)).find((entry) => entry.applicationId === applicationId);
    if (application !== undefined) return application;
    throw applicationUnknown(applicationId);
  };

  return {
    ...bookkeeping,
    /** The company's own authority, which stores the proposals that need approval. */
    authority,
    ceremony: new CeremonyOperator(store, keys.treasuryKey, authority),
    members,
    /** Lists all applications, including the applicants' real names. */
    applications: () => pkg.applications(signer),
    /**
     * Approves, refuses or revokes an application, and returns the updated application. The decision applies to all requested roles.
     * @throws AppError `PKG_APPLICATION_UNKNOWN`, `CHAIN_*`
     */
    async decide(applicationId: Hex, outcome: 'approve' | 'refuse' | 'revoke', reason: string) {
      const application = await applicationOf(applicationId);
      const roles = outcome === 'approve' ? application.roles : 0;
      await pkg.decide(signer, applicationId, { outcome, roles, reason });
      if (outcome === 'revoke') await powers.revoke(applicationId);
      return applicationOf(applicationId);
    },
    /** Reads the local index of the chain, so the validators do not see which pseudonyms the operator asks about. */
    isRevoked: async (pseudonym: Hex) => (await index.events({ about: [pseudonym], names: ['Revoked'] }, { limit: 1 })).items.length > 0,
    countRequests: async (filter: RequestFilter) => (await index.requests(filter, { limit: 1 })).total,
    revokePseudonym: (pseudonym: Hex) => powers.revokePseudonym(pseudonym),
    /**
     * Asks the judge, the part of the authority that decides unconfirmed sales, about an offer.
     * If `decide` is true, the judge also sends its verdict to the chain, if it has one.
     */
    judge: (offerId: bigint, decide: boolean) =>
      poll(async () => (await pkg.judgement(signer, offerId, decide)) ?? undefined, judgementPolling),
    /**
     * Sends coins from the treasury and waits until they have arrived.
     * If the result has `isResumed`, the call has finished an identical, interrupted payment instead of sending a second payment.
     */
    fund: (account: Hex, wei: bigint) => powers.pay(account, wei),
    /** Returns the current validators. @throws AppError `CHAIN_*`, `CHAIN_WITHOUT_VALIDATORS` */
    validators: () => askValidators(provider, network),
    /** Reports whether the `latest` network file needs a new checkpoint, the block from which programs verify the chain. */
    checkpoint: async (latest: Network) =>
      (await import('./inspection/checkpoint.ts')).surveyCheckpoint(dirname(store.folder), latest, provider),
    /** Queries the status of all validators. */
    survey: () => surveyNetwork(network),
    /**
     * Changes the validators, waits until the change is final, and returns the new epoch (the numbered list of validators).
     * @throws AppError `MEMBERSHIP_CHANGE_REFUSED`, `CHAIN_*`
     */
    changeValidators: (change: ValidatorChange) => changeValidators(provider, network, powers, change),
    /** Lists the recorded misbehaviour of validators, oldest first. @throws AppError `CHAIN_*` */
    misbehaviour: () => recordedMisbehaviour(provider),
    blocks: new BlockList(records),
    newestBlock: withChainErrors(() => provider.getBlock('latest')),
    /** Returns a member's balance, and the treasury's payments to it. @throws AppError `PKG_APPLICATION_UNKNOWN`, `CHAIN_*` */
    async memberCoins(applicationId: Hex) {
      const member = (await members()).find((entry) => entry.applicationId === applicationId);
      if (member === undefined) throw applicationUnknown(applicationId);
      const starting = await bookkeeping.startingCoins.sentTransfer(applicationId);
      return memberCoins(records, member.addresses, starting === undefined ? [] : [starting]);
    },
    async close() {
      await powers.mutex(async () => undefined);
      index.close();
      provider.destroy();
      await store.close();
    },
  };
}

async function membersAt(pkg: PkgClient, signer: RequestSigner): Promise<Member[]> {
  const [applications, pseudonyms] = await Promise.all([pkg.applications(signer), pkg.pseudonyms(signer)]);
  return applications.map((application) => ({ ...application, addresses: pseudonyms[application.applicationId] ?? [] }));
}

/** Creates the operator's bookkeeping: the starting coins of new members, and the monthly statements. */
function createBookkeeping(
  network: Network,
  parts: { index: ChainIndex; powers: OperatorPowers; authority: AuthorityOperatorClient; members(): Promise<Member[]> },
) {
  const { index, powers, authority, members } = parts;
  const isShared = (network.authorities?.members.length ?? 1) > 1 || network.nodes !== undefined;
  const { transfers, mutex, majority } = powers;
  const { genesisHash } = network.chain;
  const { documents } = transfers;
  return {
    startingCoins: new StartingCoins({ ...transfers, mutex, majority, members, authority, isShared }),
    settlement: new Settlement<IndexedPayment>({
      documents,
      members,
      confirmedNames: async () =>
        (await authority.names()).flatMap(({ name, pseudonyms = [] }) => pseudonyms.map((address) => ({ address, name }))),
      payments: async (span) => (await index.payments(span)).items.reverse(),
      dailyPayments: (span) => index.dailyPayments(span),
      clock: systemClock,
      hasOwnChain: genesisHash !== null,
      networkName: network.name,
      rates: network.rates,
      entryViews: (entries) => entryViews(index, entries),
    }),
  };
}

async function changeValidators(
  provider: ChainProvider,
  network: Network,
  powers: OperatorPowers,
  change: ValidatorChange,
): Promise<LedgerEpoch> {
  // `powers.majority` completes an interrupted hand-over, and the hand-over starts a new epoch.
  // So call `powers.majority` before reading the epoch.
  await powers.mutex(powers.majority);
  const currentEpoch = await askValidators(provider, network);
  const present = currentEpoch.validators;
  if (isAlreadyApplied(present, change)) return currentEpoch;
  const validators = changedList(present, change);
  if (validators === null) throw changeRefused(say`no validator has this key, or there is no such group`);
  const fault = validatorChangeFault(present, validators);
  if (fault !== null) throw changeRefused(fault);
  const survey = await surveyNetwork(network);
  requireBlocksAfter(survey.groups.flat(), present, validators, change);
  const order = orderFor(network.chain.genesisHash as Hex, currentEpoch, validators);
  // New validators must have caught up with the chain. Compare them with the median height, because a faulty validator must not prevent its
  // own replacement by reporting a false height. Count only validators that responded themselves, so that each response counts once.
  const heights = survey.groups
    .flat()
    .filter(({ url }) => url !== null)
    .flatMap(({ height }) => height ?? [])
    .sort((left, right) => right - left);
  await requireCaughtUp(provider, present, order, heights[Math.floor(heights.length / 2)]);
  await powers.order(order);
  return askValidators(provider, network);
}

/** Whether the change is already in effect. This can happen, because the operator may repeat a change after an interruption. */
function isAlreadyApplied(present: ValidatorList, change: ValidatorChange): boolean {
  if (change.kind !== 'replace' || change.key === change.by.key) return false;
  const [replaced, replacement] = [change.key, change.by.key].map((key) => present.flat().find((validator) => validator.key === key));
  return replaced === undefined && replacement !== undefined && isDeepStrictEqual(replacement, change.by);
}

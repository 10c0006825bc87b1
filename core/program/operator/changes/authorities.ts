/**
 * Lets an operator add, remove and replace authorities, the companies' key services that each hold a share of the network's master secret
 * (docs/spec/authorities.md, "Changing the list"). Every change gives all authorities new shares.
 * The first change also completes the hand-over, in which the network's creator passes control of the treasury (the network's coins) and
 * the validators to the authorities. `home` is the company's folder, and `lock` is the passphrase or key that decrypts the keys in it.
 */

import { Wallet } from 'ethers';
import { z } from 'zod';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { loopbackHosts } from '../../../base/hosts.ts';
import { networkNameMax } from '../../../base/limits.ts';
import { withoutJoiners } from '../../../base/names.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { runChange } from '../../../network/authority/changes/run-change.ts';
import { cardAt, infoAt, ownDestination } from '../../../network/company/authority-cards.ts';
import { authoritiesOf } from '../../../network/company/majority.ts';
import { inOperatorHome, openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { JUDGE_WEI } from '../../../network/founding/deployment.ts';
import { handOver, hasDeployed } from '../../../network/founding/hand-over.ts';
import { changeInvalid } from '../../../network/rules/changes/document.ts';
import { contentWithList, hasCard, nextList, requireDistinct } from '../../../network/rules/changes/list.ts';
import type { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { ChainIndex } from '../../../platform/chain/index/chain-index.ts';
import { indexedMarkets } from '../../../platform/chain/index/indexed-trade.ts';
import { createAuthoritiesReader } from '../../../platform/chain/readers/ethers-authorities.ts';
import { createEthersChainReader } from '../../../platform/chain/readers/ethers-chain-reader.ts';
import { sendAndWait } from '../../../platform/chain/transactions/ethers-transaction-sender.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import type { HomeStore } from '../../../platform/home/home-store.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import { renewedNetwork } from '../../../platform/network-file/renewal.ts';
import { storeNetworkFile } from '../../../platform/network-file/stored-files.ts';
import { cardAddress } from '../../../platform/rules/authorities/address.ts';
import { requireJudgeStays } from '../../../platform/rules/authorities/split.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { type AuthorityCard, authorityCard, type Network, signNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { poll } from '../../../platform/system/polling.ts';
import { surveyAuthorities } from '../inspection/authorities.ts';

/** The longest time to wait, after a change, until all authorities answer requests. */
const JOIN_MS = 30_000;
const POLL_MS = 500;

const lastChangeSchema = z.strictObject({ version: z.literal(1), removed: z.array(z.string()), renewal: z.int().nullable() });
/**
 * The name of the document that stores the operator's last proposal.
 * An operator may repeat an interrupted command that removes authorities or renews their shares.
 * The document then shows whether that removal or renewal has already happened.
 */
const lastChangeDocument = singleDocument('authorities-change', lastChangeSchema);

export interface AuthoritiesChange {
  /** The addresses of the joining authorities. */
  readonly add?: readonly string[] | undefined;
  /** The names of the leaving authorities. */
  readonly remove?: readonly string[] | undefined;
  /** A new name for the operator's own authority. */
  readonly name?: string | undefined;
  /** Gives all authorities new shares, even if the list of authorities stays the same. */
  readonly renew?: boolean | undefined;
}

export interface ChangedAuthorities {
  readonly network: Network;
  /** False if there was nothing to change, for example because an earlier call already made the change. */
  readonly isNew: boolean;
  /** The companies that sent an invalid answer while the authorities carried out the change. */
  readonly faulty: readonly string[];
  /** The authorities that have no coins for fees. */
  readonly unfunded: readonly AuthorityCard[];
}

/**
 * Changes the list of authorities, and returns once the change is final. Safe to repeat.
 * @throws AppError `AUTHORITIES_WAITING`, `CHANGE_*`, `CHAIN_*`, `SERVICE_*`
 */
export async function changeAuthorities(
  home: string,
  lock: DocumentLock,
  change: AuthoritiesChange,
  signal?: AbortSignal,
): Promise<ChangedAuthorities> {
  return inOperatorHome(home, lock, async (operator) => {
    const { network } = await renewedNetwork(home);
    return withProvider(home, network, (provider) => applyChange({ home, operator, network, provider, signal }, change));
  });
}

/**
 * A change of the authorities can become final after the operator's command has ended.
 * This function runs the remaining steps: it sends coins to the authorities and completes the hand-over. Safe to repeat.
 */
export async function completeChange(home: string, lock: DocumentLock, signal?: AbortSignal): Promise<void> {
  const { network } = await renewedNetwork(home);
  const { authorities, chain } = network;
  if (authorities === undefined) return;
  const keys = await inOperatorHome(home, lock, openOperatorKeys);
  await withProvider(home, network, async (provider) => {
    if ((await createAuthoritiesReader(provider, authorities.contract, chain.confirmations).state()).networkFile === null) return;
    await fundAuthorities(provider, keys.treasuryKey, network);
    await handOver(home, keys, signal);
  });
}

interface OperatorSession {
  readonly home: string;
  readonly operator: HomeStore;
  readonly network: Network;
  readonly provider: ChainProvider;
  readonly signal: AbortSignal | undefined;
}

async function applyChange(session: OperatorSession, change: AuthoritiesChange): Promise<ChangedAuthorities> {
  const { home, operator, provider, signal } = session;
  const { contract } = authoritiesOf(session.network);
  const state = await createAuthoritiesReader(provider, contract, session.network.chain.confirmations).state();
  // The operator's authority may complete a pending change at any moment, so the network file that was read earlier can be out of date.
  // Fetch the file again, to get one that is at least as new as `state`.
  const known = await renewedNetwork(home);
  const { members } = authoritiesOf(known.network);
  const keys = await openOperatorKeys(operator);
  const documents = homeDocuments(operator);
  const removed = (change.remove ?? []).map(withoutJoiners);
  const last = await documents.load(lastChangeDocument);
  for (const name of removed)
    if (!members.some((member) => member.name === name) && !last?.removed.includes(name))
      throw changeInvalid(say`No authority has the name "${name}".`);
  const next = await authoritiesAfterChange(session, members, change);
  const number = state.changes + 1;
  const renews = change.renew === true && last?.renewal !== state.changes;
  const isNew = renews || next.length !== members.length || !next.every((card) => hasCard(members, card));
  let faulty: string[] = [];
  if (isNew) {
    const registry = createEthersChainReader(provider, known.network.contracts, known.network.chain.confirmations);
    const index = new ChainIndex(provider, known, operator.folder);
    await requireJudgeStays(known.network, next, indexedMarkets(index), registry).finally(() => index.close());
    await documents.save(lastChangeDocument, { version: 1, removed, renewal: renews ? number : null });
    const file = signNetworkFile(contentWithList(known.text, next), fromHex(keys.networkKey));
    // Store a copy of the proposed file for the operator, because the change may remove every authority in the current file.
    // In that case the operator knows no service that has the new file, and needs this copy.
    await storeNetworkFile(home, file);
    ({ faulty } = await runChange({ home, keys, proposal: { kind: 'change', number, file }, signal }));
  }
  const { network } = await renewedNetwork(home);
  const unfunded = await fundAuthorities(provider, keys.treasuryKey, network);
  if (isNew || state.networkFile !== null || members.length > 1) await handOver(home, keys, signal);
  await waitUntilAllRespond(home, signal);
  await documents.save(lastChangeDocument, { version: 1, removed, renewal: null });
  return { network, isNew, faulty, unfunded };
}

/** Returns the list of authorities as it will be after the change. Fetches each joining authority's card (name, URL and keys). */
export async function authoritiesAfterChange(
  { home, signal }: Pick<OperatorSession, 'home' | 'signal'>,
  members: readonly AuthorityCard[],
  change: AuthoritiesChange,
): Promise<AuthorityCard[]> {
  const { add = [], remove = [] } = change;
  const name = change.name && withoutJoiners(change.name);
  const added = await Promise.all(add.map((address) => members.find((card) => cardAddress(card) === address) ?? cardAt(address, signal)));
  const next = nextList(members, added, remove.map(withoutJoiners));
  const isLocal = ({ url }: AuthorityCard) => loopbackHosts.includes(new URL(url).hostname);
  const local = next.find(isLocal);
  if (local && ![...members, ...next].every(isLocal))
    throw changeInvalid(say`Other machines cannot reach the authority service at ${local.url}.`);
  if (name === undefined) return next;
  if (!authorityCard.shape.name.safeParse(name.trim()).success)
    throw changeInvalid(say`A name must have 1 to ${networkNameMax} visible characters.`);
  const { account } = (await infoAt(await ownDestination(home), signal)).card;
  const renamed = next.map((card) => (card.account === account ? { ...card, name: name.trim() } : card));
  requireDistinct(renamed);
  return renamed;
}

/**
 * Sends coins to each authority that has none, if the operator still controls the treasury.
 * Returns the authorities that still have no coins.
 */
const fundAuthorities = withChainErrors(async (provider: ChainProvider, treasuryKey: Hex, network: Network): Promise<AuthorityCard[]> => {
  const { contract, members } = authoritiesOf(network);
  const wallet = new Wallet(treasuryKey, provider);
  const unfunded = [];
  for (const member of members) {
    if ((await provider.getBalance(member.account)) > 0n) continue;
    if ((await provider.getBalance(wallet.address)) > 2n * JUDGE_WEI && (await hasDeployed(wallet, contract)))
      await sendAndWait(provider, wallet, { to: member.account, value: JUDGE_WEI }, network.chain.confirmations);
    else unfunded.push(member);
  }
  return unfunded;
});

async function waitUntilAllRespond(home: string, signal: AbortSignal | undefined): Promise<void> {
  const allRespond = async () => (await surveyAuthorities(home)).members.every(({ answers }) => answers) || undefined;
  await poll(allRespond, { everyMs: POLL_MS, forMs: JOIN_MS, signal, awaited: 'all authorities to answer' });
}

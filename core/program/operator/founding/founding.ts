/**
 * Founds a network together with other companies (docs/spec/authorities.md).
 * Each founder runs an authority, a key service that receives a share of the network's new master secret.
 * The company that runs this module is the first founder: it collects the others' approvals, and deploys the contracts.
 * Invariant: the founders get joint control of the treasury and the validators only after the chain stores the network file's hash.
 * Until then, the list of founders can still change.
 */

import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { authoritiesMax } from '../../../base/limits.ts';
import { withoutJoiners } from '../../../base/names.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { createMclEngine } from '../../../crypto/mcl-engine.ts';
import { runChange } from '../../../network/authority/changes/run-change.ts';
import { createAuthorityHome, storedAuthority } from '../../../network/authority/home.ts';
import { startKeeper } from '../../../network/authority/keeper/keeper-client.ts';
import { openAuthorityKeys, publicKeysOf } from '../../../network/authority/keys.ts';
import { foundAlone } from '../../../network/authority/sole-founding.ts';
import { cardAt } from '../../../network/company/authority-cards.ts';
import { deployerAt, deployNetwork, finalHeight, type NetworkSite } from '../../../network/founding/deployment.ts';
import { recordFile, stateOf, waitUntilJoined } from '../../../network/founding/first-file.ts';
import { transferControlToAuthorities } from '../../../network/founding/hand-over.ts';
import { proposalCode, proposalSchema, termsId, termsOf } from '../../../network/rules/changes/document.ts';
import { requireDistinct } from '../../../network/rules/changes/list.ts';
import { type FoundingProposal, planInvalid, withHash } from '../../../network/rules/founding-file.ts';
import { deployAuthorities } from '../../../platform/chain/contracts/contract-deployment.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import { networkIn } from '../../../platform/network-file/renewal.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { type AuthorityCard, authorityCard } from '../../../platform/rules/network/network-file.ts';
import { poll } from '../../../platform/system/polling.ts';
import { systemRandom } from '../../../platform/system/system-random.ts';

const APPROVAL_POLL_MS = 1000;

const draftDocument = singleDocument('founding', z.strictObject({ version: z.literal(1), proposal: proposalSchema.options[0] }));

export interface Founding {
  /**
   * The company name of the first founder.
   * If that company already has an authority, the default is the authority's name. Otherwise the default is the network's name.
   */
  readonly company?: string | undefined;
  /** The addresses of the other founders' authorities. */
  readonly founders: readonly string[];
  /**
   * Called with the names of the companies that have not approved yet. Called again whenever that list changes.
   * `code` is a short fingerprint of the proposal. Before approving, the operators check that they all see the same code.
   */
  readonly onWaiting?: (names: readonly string[], code: string) => void;
}

interface FoundingPlan extends Omit<Parameters<typeof createAuthorityHome>[0], 'port'> {
  readonly founding?: Founding;
  readonly signal?: AbortSignal;
  readonly onStep?: (step: Sentence) => void;
}

/**
 * Fetches the other founders' cards (name, URL and public keys), and creates the first founder's authority on `port`. Returns all cards.
 * @throws AppError `NETWORK_PLAN_INVALID`, `AUTHORITY_*`, `CHANGE_INVALID`, `SERVICE_*`
 */
export async function gatherFounders(plan: FoundingPlan, founding: Founding, port: number): Promise<AuthorityCard[]> {
  const known = await storedAuthority(plan.home);
  const { company = known?.card.name ?? plan.name, founders } = founding;
  if (founders.length < 1 || founders.length >= authoritiesMax) throw planInvalid(say`Specify 1 to ${authoritiesMax - 1} other founders.`);
  if (!authorityCard.shape.name.safeParse(withoutJoiners(plan.name)).success)
    throw planInvalid(say`The name of the network must be one line of text.`);
  const others = await Promise.all(founders.map((address) => cardAt(address, plan.signal)));
  requireDistinct(others);
  for (const { name, url } of others) {
    if (name.toLowerCase() === withoutJoiners(company).toLowerCase()) throw planInvalid(say`Two founders have the name ${name}.`);
    if (url.startsWith('https:') === (plan.reach !== undefined)) continue;
    throw planInvalid(
      plan.reach === undefined
        ? say`The network needs a host name. The authority service of ${name} uses one, and either all founders use a host name or none does.`
        : say`The authority service of ${name} has no host name, so other machines cannot reach it.`,
    );
  }
  const { card } = await createAuthorityHome({ ...plan, name: company, port: known?.listen.port ?? port });
  return [card, ...others];
}

/**
 * Founds the network and returns its file. The chain and the first founder's authority must be running.
 * Waits for the founders' approvals without a time limit, unless `plan.signal` cancels the wait. Safe to repeat.
 */
export async function foundTogether(site: NetworkSite, founders: AuthorityCard[], plan: FoundingPlan): Promise<string> {
  const proposal = await loadOrCreateProposal(site, founders, plan.home);
  if ((await stateOf(site, proposal)).networkFile === null) {
    const parameters = withHash(await createMclEngine(), await createSharedSecret(site, proposal, plan));
    plan.onStep?.(say`shared secret of ${founders.length} founders`);
    const file = await deployNetwork(site, { contract: proposal.contract, ...parameters }, founders, proposal.network.firstBlock);
    const { requestKey } = await openAuthorityKeys(homeDocuments(site.pkg), systemRandom);
    await recordFile(site, proposal, file, requestKey, plan.signal);
  }
  await Promise.all(founders.map((card) => waitUntilJoined(card, plan.signal)));
  const { network, text } = await networkIn(site.pkg.folder);
  await transferControlToAuthorities(site.provider, site.keys.treasuryKey, network);
  return text;
}

/**
 * Returns the proposal for the founding. The proposal of an interrupted run is reused, so the existing approvals stay valid.
 * If there is no such proposal or the settings have changed, deploys a new contract `Authorities` and creates a new proposal.
 */
async function loadOrCreateProposal(site: NetworkSite, next: AuthorityCard[], home: string): Promise<FoundingProposal> {
  const { provider, network } = site;
  const documents = homeDocuments(site.operator);
  const proposed = (contract: Hex, firstBlock: number): FoundingProposal => ({
    kind: 'founding',
    network: { ...network, firstBlock },
    contract,
    next,
  });
  const known = (await documents.load(draftDocument))?.proposal;
  if (known !== undefined && (await withChainErrors(() => provider.getCode(known.contract))()) !== '0x') {
    if (termsId(termsOf(known)) === termsId(termsOf(proposed(known.contract, known.network.firstBlock)))) return known;
    if ((await stateOf(site, known)).networkFile !== null)
      throw planInvalid(say`The founders have already signed the network in ${home}, so its settings cannot change.`);
  }
  const { confirmations } = network.chain;
  const firstBlock = await finalHeight(site);
  const accounts = next.map(({ account }) => account);
  const contract = await deployAuthorities({ ...deployerAt(site), confirmations }, accounts);
  const proposal = proposed(contract, firstBlock);
  await documents.save(draftDocument, { version: 1, proposal });
  return proposal;
}

/** Waits for all founders to approve, and creates the network's secret with them. Returns the public parameters. */
async function createSharedSecret(
  { keys }: NetworkSite,
  proposal: FoundingProposal,
  { home, signal, founding }: FoundingPlan,
): Promise<Hex> {
  let reported = '';
  const attempt = async () => {
    try {
      return (await runChange({ home, keys, proposal, signal })).parameters;
    } catch (error) {
      if (!isAppError(error, 'AUTHORITIES_WAITING')) throw error;
      const missing = String(error.data.missing);
      const names = proposal.next.map(({ name }) => name).filter((name) => `, ${missing}, `.includes(`, ${name}, `));
      if (missing !== reported) founding?.onWaiting?.(names, proposalCode(proposal));
      reported = missing;
      return undefined;
    }
  };
  return poll(attempt, { everyMs: APPROVAL_POLL_MS, signal, awaited: 'all founders to approve the network' });
}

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

/**
 * Defines the two roles, called seats, in which an authority (one company's key service) takes part when a network is founded or its list
 * of authorities changes. A member already belongs to a network, and checks each proposal against that network. A newcomer has no network
 * yet, so it relies on its operator's approval. In both roles, a change can give the authority a new share of the network's master secret.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexUpTo } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { providerOf } from '../../../platform/chain/connection/connect.ts';
import { isKnownCode } from '../../../platform/chain/contracts/code-check.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { createAuthoritiesReader } from '../../../platform/chain/readers/ethers-authorities.ts';
import type { Freshness } from '../../../platform/hosting/service-chain.ts';
import { requireKnownContracts } from '../../../platform/network-file/renewal.ts';
import type { AuthoritiesCall } from '../../../platform/rules/authorities/calls.ts';
import type { AuthoritiesState } from '../../../platform/rules/authorities/reader.ts';
import { type AuthorityCard, networkFileHash, readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { noteShare } from '../../company/backup-notes.ts';
import {
  type Attempt,
  type ChangeTerms,
  changeInvalid,
  type Proposal,
  proposalSchema,
  termsId,
  termsOf,
} from '../../rules/changes/document.ts';
import { hasCard, requireOnlyListChanged, wrongCard } from '../../rules/changes/list.ts';
import type { FoundingProposal } from '../../rules/founding-file.ts';
import type { AuthorityBase, AuthorityContext } from '../context.ts';
import type { Signatures } from '../signatures.ts';

/**
 * An invited authority stores the invitation together with its new share.
 * The invitation tells the authority which chain to watch until the change is final.
 */
export const invitationSchema = z.strictObject({ proposal: proposalSchema, parameters: hexUpTo(1024) });
type Invitation = z.infer<typeof invitationSchema>;

export interface Seat {
  /** Checks that the authority sees a recent block before it uses its stored share. Undefined for a newcomer, which has no such share. */
  readonly freshness?: Freshness | undefined;
  /** Returns the current authorities, or null for a newcomer. */
  present(): readonly AuthorityCard[] | null;
  /**
   * Checks an attempt before the operator sees the proposal. A member returns the state of the contract `Authorities`.
   * A newcomer returns null, because a newcomer contacts a chain only after its operator has approved the proposal.
   */
  check(attempt: Pick<Attempt, 'proposal' | 'proposer'>, terms: ChangeTerms): Promise<AuthoritiesState | null>;
  state(proposal: Proposal): Promise<AuthoritiesState>;
  /** Returns the key service's public parameters after the change has become final. */
  parameters(terms: ChangeTerms): Promise<Hex | undefined>;
  /** Applies the changes that have become final on the chain. A member also returns the state of the contract `Authorities`. */
  follow(): Promise<AuthoritiesState | undefined>;
  /** Sends a contract call with the authorities' signatures, and waits until the call is final. Only a member has this method. */
  make?(call: AuthoritiesCall, signatures: readonly Hex[]): Promise<void>;
}

export function memberSeat({ home, followed, freshness, authorities, keeper }: AuthorityContext, signatures: Signatures): Seat {
  const present = () => followed.network.authorities?.members ?? [];
  const isBehind = ({ networkFile }: AuthoritiesState) => networkFile !== null && networkFile !== networkFileHash(followed.text);
  const otherNetwork = () => changeInvalid(say`This authority service already belongs to the network "${followed.network.name}".`);
  const follow = async () => {
    if (authorities === null) return undefined;
    const now = await authorities.state();
    const twins = await keeper.currentTwins(now); // As a side effect, this call deletes the shares that a change has replaced.
    if (isBehind(now)) await followed.refresh();
    // Recording the new share triggers a scheduled backup.
    // That backup must include the new network file, so wait until the file has arrived.
    if (twins !== null && !isBehind(now)) await noteShare(home, now.changes);
    return now;
  };
  const state = async (proposal: Proposal) => {
    const now = termsOf(proposal).contract === followed.network.authorities?.contract ? await follow() : undefined;
    if (now === undefined) throw otherNetwork();
    return now;
  };
  return {
    freshness,
    present,
    state,
    follow,
    async check({ proposal, proposer }, terms) {
      if (proposal.kind === 'founding') throw otherNetwork();
      const now = await state(proposal);
      if (isBehind(now)) throw changeInvalid(say`This authority service cannot fetch the current network file.`);
      if (!hasCard(present(), proposer)) throw notProposer();
      requireOnlyListChanged(followed.text, proposal.file, terms.next);
      return now;
    },
    parameters: async () => followed.network.pkg.parameters,
    make: (call, ordered) => signatures.make(call, ordered),
  };
}

export interface Newcomer {
  readonly card: AuthorityCard;
  /** Receives the network file once a change has added this authority to a network. */
  onJoined(file: string): unknown;
  /** Throws if the authority must not take part in this founding. */
  checkFounding(proposal: FoundingProposal): Promise<void>;
}

export function newcomerSeat(base: AuthorityBase, { card, onJoined, checkFounding }: Newcomer): Seat {
  let checked: unknown;
  const mutex = createQueue();
  // Checking the contracts' bytecode can take longer than one HTTP request, so a passed check is remembered for the repeated request.
  // The result also applies if another company has signed the same network file.
  const checkOnce = async (proposal: Proposal) => {
    const subject = proposal.kind === 'change' ? readNetworkFile(proposal.file).network : proposal;
    if (!isDeepStrictEqual(checked, subject)) await requireKnownCode(proposal, base);
    checked = subject;
  };
  return {
    present: () => null,
    async check({ proposal }, { next }) {
      if (!hasCard(next, card)) throw wrongCard(card.name);
      if (proposal.kind === 'founding') await checkFounding(proposal);
      return null;
    },
    async state(proposal) {
      await mutex(() => checkOnce(proposal));
      return invitedState(proposal, base);
    },
    parameters: async (terms) =>
      (await finalInvitations(base)).find(({ proposal }) => termsId(termsOf(proposal)) === termsId(terms))?.parameters,
    async follow() {
      const [file] = (await finalInvitations(base)).flatMap(({ proposal }) => (proposal.kind === 'change' ? proposal.file : []));
      if (file !== undefined && !base.stopped.aborted) await onJoined(file);
      return undefined;
    },
  };
}

/**
 * Returns the invitations whose change has become final on the inviting company's chain. Also deletes the shares that can never be used.
 */
export async function finalInvitations(base: AuthorityBase): Promise<Invitation[]> {
  const { keeper } = base;
  const checks = (await keeper.pending()).map(async ({ published, invitation: stored }) => {
    if (stored === undefined) return [];
    const invitation = invitationSchema.parse(stored);
    const state = await invitedState(invitation.proposal, base);
    await keeper.discardIfUnusable(published, state);
    return state.shares === published ? [invitation] : [];
  });
  const results = await Promise.allSettled(checks);
  const final = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  // If the founders abandoned a network, its chain may be unreachable. Ignore that error if another invitation has led to a final change.
  for (const result of results) if (result.status === 'rejected' && (final.length === 0 || !isAppError(result.reason))) throw result.reason;
  return final;
}

function invitedState(proposal: Proposal, { rpcUrl, access }: AuthorityBase): Promise<AuthoritiesState> {
  const { contract } = termsOf(proposal);
  // A chain node must prove its responses only if the network file names a checkpoint, the block from which to verify. `termsOf` omits that
  // checkpoint, so use the whole network file. The verified block is not saved, because the authority has not joined this network yet.
  const { network } = proposal.kind === 'change' ? readNetworkFile(proposal.file) : proposal;
  const provider = providerOf(network, { rpcUrl, access });
  const reader = createAuthoritiesReader(provider, contract, network.chain.confirmations);
  return reader.state().finally(() => provider.destroy());
}

/**
 * Checks that every contract in an invitation has bytecode that this program knows.
 * Otherwise the inviting company could deploy a forged `EntityRegistry`, and then request the keys of any owner.
 */
async function requireKnownCode(proposal: Proposal, { rpcUrl, access }: AuthorityBase): Promise<void> {
  if (proposal.kind === 'change') {
    const { network } = readNetworkFile(proposal.file);
    return withChainErrors(requireKnownContracts)(
      network,
      { ...network, markets: [], quality: [], authorities: undefined },
      { rpcUrl, access },
    );
  }
  const { network, contract } = proposal;
  const provider = providerOf(network, { rpcUrl, access });
  const isKnown = await withChainErrors(isKnownCode)(provider, 'authorities', contract).finally(() => provider.destroy());
  if (!isKnown) throw changeInvalid(say`The invitation names a smart contract that this version of Vouchsafe does not recognise.`);
}

export function notProposer(): Error {
  return changeInvalid(say`Only an authority of this network can propose a change.`);
}

/**
 * A member can renew its enrolment only while a majority of the companies that run the network approve it, and those companies can change
 * (docs/spec/authorities.md). So each company's authority service regularly compares its member list with those of the others.
 * It automatically approves, or "keeps", a member whom a majority of the current companies approve.
 * It asks its operator about the remaining members in a single proposal.
 * Invariant: this module never overrides the operator's own decision about a member.
 */

import { id as hashOf } from 'ethers';
import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { APPROVAL_SECONDS } from '../../../platform/rules/authorities/approvals.ts';
import {
  countNames,
  describeMembersToKeep,
  type Endorsement,
  endorsementsIn,
  type Member,
  type MemberEntry,
  memberListSchema,
  memberSchema,
} from '../../../platform/rules/authorities/member-lists.ts';
import { panelOf } from '../../../platform/rules/authorities/panel.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import type { Approvals } from '../approvals.ts';
import type { AuthorityContext } from '../context.ts';
import { askPeers } from '../peers.ts';
import type { Signatures } from '../signatures.ts';
import type { PkgNames } from './names.ts';
import { limitsAtPeers, withFirstLimit } from './pseudonym-limits.ts';
import { type Application, newApplication } from './state.ts';

const POLL_MS = 1000;
/** The pause between two comparisons. After a failure, the pause starts short and doubles up to this length. */
const COMPARE_MS = 10 * 60_000;
/** The maximum number of members in one proposal. Further members follow in the next proposal. */
const PROPOSED_MAX = 500;

/** The latest proposal, and the members that its approval covers. */
const storedProposalSchema = z.strictObject({
  version: z.literal(1),
  id: hexOfLength(32),
  members: z.array(memberSchema),
  isRefused: z.boolean(),
});
const document = singleDocument('members-to-keep', storedProposalSchema);

export class KeptMembers {
  readonly #context: AuthorityContext;
  readonly #approvals: Approvals;
  readonly #signatures: Signatures;
  readonly #names: PkgNames;
  /** The applications that were found on the chain since the list of authorities changed. */
  readonly #enrolled = new Set<Hex>();
  #accounts = '';
  #retryMs = POLL_MS;

  constructor(context: AuthorityContext, approvals: Approvals, signatures: Signatures, names: PkgNames) {
    this.#context = context;
    this.#approvals = approvals;
    this.#signatures = signatures;
    this.#names = names;
    const task = context.scheduler.repeat('members-not-compared', COMPARE_MS, () => this.#run(), { retryMs: () => this.#retryMs });
    // Compare again after each decision by the operator, because it may concern this module's proposal or a revocation.
    approvals.onDecided(() => task.wake(POLL_MS));
    context.followed.onRenewed.push(() => task.wake(POLL_MS));
  }

  addRoutes(app: FastifyInstance): void {
    app.get('/v3/members', async (request) => {
      await this.#signatures.senderOf(request);
      const members: MemberEntry[] = [];
      for (const application of this.#context.applications.all()) {
        const { applicantKey, name, contact, roles, state } = application;
        if (state !== 'approved' && state !== 'revoked') continue;
        const isAdmitted = state === 'approved' && (await this.#isAdmitted(application));
        members.push({ applicantKey, name, contact, roles, state: isAdmitted ? 'admitted' : state });
      }
      return { version: 3, members, names: this.#names.confirmed() };
    });
  }

  /**
   * Returns whether the member counts as admitted to the network. One unrevoked account (pseudonym) of the member on the chain proves this,
   * because only a majority of the authorities can enrol an account.
   */
  async #isAdmitted({ applicationId, enrolments, isKept }: Application): Promise<boolean> {
    if (this.#enrolled.has(applicationId) || (isKept && enrolments.length === 0)) return true;
    for (const { enrolment } of enrolments) {
      if ((await this.#context.chain.entity(enrolment.pseudonym))?.revoked !== false) continue;
      this.#enrolled.add(applicationId);
      return true;
    }
    return false;
  }

  async #run(): Promise<number> {
    const { followed, keys } = this.#context;
    const accounts = followed.network.authorities?.members.map(({ account }) => account) ?? [];
    if (!accounts.includes(keys.account.address)) return COMPARE_MS;
    if (accounts.join() !== this.#accounts) {
      this.#accounts = accounts.join();
      this.#enrolled.clear();
      this.#retryMs = POLL_MS;
    }
    this.#retryMs = Math.min(2 * this.#retryMs, COMPARE_MS);
    await this.#applyDecision();
    if (!(await this.#compare())) return this.#retryMs;
    this.#retryMs = POLL_MS;
    return COMPARE_MS;
  }

  /**
   * Fetches the other authorities' member lists, and adopts their members and confirmed names. Returns whether all authorities responded.
   */
  async #compare(): Promise<boolean> {
    const { followed, applications } = this.#context;
    const { threshold } = panelOf(followed.network, null);
    const request = { method: 'GET', path: '/v3/members', responseBytesMax: 32 << 20 };
    const { responses, hasFailures } = await askPeers(this.#context, request, memberListSchema);
    const lists = responses.map(({ company, response }) => ({ company, members: response.members }));
    for (const { applicantKey, state } of lists.flatMap(({ members }) => members))
      if (state === 'revoked') await this.#release(applicantKey);
    const withMajority: Member[] = [];
    const withoutMajority: Endorsement[] = [];
    for (const endorsement of endorsementsIn(lists)) {
      if (isDecided(applications.byApplicant(endorsement.member.applicantKey))) continue;
      if (endorsement.companies.length >= threshold) withMajority.push(endorsement.member);
      else withoutMajority.push(endorsement);
    }
    await this.#keep(withMajority);
    for (const { name, companies } of countNames(responses.map(({ response }) => response.names)))
      await this.#names.keep(name, companies >= threshold);
    // An unreachable company may hold the missing approvals, so ask the operator only if all responded or the failures have lasted a long
    // time.
    if (!hasFailures || (this.#retryMs === COMPARE_MS && withoutMajority.length > 0))
      await this.#askOperator(withoutMajority.slice(0, PROPOSED_MAX));
    return !hasFailures;
  }

  async #askOperator(withoutMajority: readonly Endorsement[]): Promise<void> {
    const { applications, documents, clock } = this.#context;
    const members = withoutMajority.map(({ member }) => member);
    const id = hashOf(`keep ${JSON.stringify(members)}`) as Hex;
    const storedProposal = await documents.load(document);
    if (storedProposal?.id === id && storedProposal.isRefused) return;
    if (storedProposal !== undefined && storedProposal.id !== id) {
      // If the operator has just approved the previous proposal, keep it, so that the next run applies it.
      if ((await this.#approvals.find(storedProposal.id))?.state === 'approved') return;
      const outcome =
        members.length === 0 ? say`These members need no further decision.` : say`A proposal with the current list of members replaces it.`;
      await this.#approvals.drop(storedProposal.id, outcome);
      await documents.remove(document);
    }
    if (members.length === 0) return;
    await documents.save(document, { version: 1, id, members, isRefused: false });
    const untilMs = clock.nowMs() + APPROVAL_SECONDS * 1000;
    const words = describeMembersToKeep(withoutMajority, applications.all());
    await this.#approvals.ask({ id, words, proposer: 'Vouchsafe', signed: [], needed: 1, untilMs });
  }

  async #applyDecision(): Promise<void> {
    const { documents } = this.#context;
    const storedProposal = await documents.load(document);
    if (storedProposal === undefined) return;
    const state = (await this.#approvals.find(storedProposal.id))?.state;
    if (state === 'refused' && !storedProposal.isRefused) await documents.save(document, { ...storedProposal, isRefused: true });
    if (state !== 'approved') return;
    await this.#keep(storedProposal.members);
    await this.#approvals.finish(storedProposal.id);
    await documents.remove(document);
  }

  async #keep(members: readonly Member[]): Promise<void> {
    const { applications, clock, log } = this.#context;
    if (members.length === 0) return;
    const { lowest } = await limitsAtPeers(this.#context);
    for (const member of members)
      await applications.exclusively(async () => {
        const application = applications.byApplicant(member.applicantKey) ?? newApplication(member.applicantKey, member, clock.nowMs());
        if (isDecided(application)) return;
        const limited = withFirstLimit(application, lowest(application.applicationId));
        await applications.save({ ...limited, ...member, state: 'approved', isKept: true });
        log({ event: 'member-kept', data: { applicationId: application.applicationId } });
      });
  }

  /**
   * Resets an automatically approved member to pending after another company reports it as revoked, so that our operator decides.
   * We cannot rely on the revocation on the chain, because it names only pseudonyms, and this authority may know none of them.
   */
  #release(applicantKey: Hex): Promise<void> {
    const { applications, log } = this.#context;
    return applications.exclusively(async () => {
      const application = applications.byApplicant(applicantKey);
      if (!application?.isKept || application.state !== 'approved') return;
      await applications.save({ ...application, state: 'pending', isKept: undefined });
      log({ event: 'member-revoked-elsewhere', data: { applicationId: application.applicationId } });
    });
  }
}

function isDecided(application: Application | undefined): boolean {
  return application !== undefined && application.state !== 'pending';
}

/**
 * Handles membership at the PKG (private key generator), the network's key service (paper, section 6.1).
 * People apply under their real names, and the operator approves or refuses each application.
 * The PKG then enrols an approved member's pseudonyms, its accounts on the chain, by signing that each belongs to a known member.
 */

import { TypedDataEncoder, Wallet } from 'ethers';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../../base/app-error.ts';
import { type Hex, isHex } from '../../../base/bytes.ts';
import { withoutJoiners } from '../../../base/names.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { bodyBytes, readJsonBody, takeFromRate } from '../../../platform/http/server/http-service.ts';
import { networkOf, type RateLimit, RateLimiter } from '../../../platform/http/server/rate-limiter.ts';
import { AccountKey, signerOfDigest } from '../../../platform/rules/chain/signatures.ts';
import {
  contractDomain,
  type Enrolment,
  enrolmentBatchMax,
  enrolmentTypes,
  type Pseudonym,
  possessionTypes,
  revocationTypes,
  type SignedEnrolment,
} from '../../../platform/rules/membership/enrolment.ts';
import { PSEUDONYMS_MAX } from '../../../platform/rules/membership/pseudonym-limit.ts';
import {
  type Applicant,
  type ApplicationStatus,
  applicationRequestSchema,
  type DecisionRequest,
  decisionRequestSchema,
  enrolmentsRequestSchema,
  ownRevocationRequestSchema,
  type PseudonymList,
  pkgMessagesVersion,
  type RevocationList,
  updateNeeded,
} from '../../../platform/rules/messages/pkg-messages.ts';
import type { AuthorityContext } from '../context.ts';
import { enrolmentTimeMs } from '../enrolment-time.ts';
import { limitForApproval, readExemptions, requireWithinLimit, withFirstLimit } from './pseudonym-limits.ts';
import { type Application, newApplication } from './state.ts';

export interface EnrolmentLimits {
  /** The maximum number of pending applications. */
  readonly applicationsMax: number;
  /** The maximum number of pseudonyms per person. */
  readonly pseudonymsMax: number;
  readonly enrolmentSeconds: number;
  /** Limits the rate of new applications per IP address, because an applicant has no pseudonym yet. */
  readonly applicationRate: RateLimit;
}

const defaultLimits: EnrolmentLimits = {
  applicationsMax: 10_000,
  pseudonymsMax: PSEUDONYMS_MAX,
  enrolmentSeconds: 365 * 24 * 3600,
  applicationRate: { burst: 50, perSecond: 0.05 },
};

export function addEnrolmentRoutes(app: FastifyInstance, context: AuthorityContext, changedLimits: Partial<EnrolmentLimits> = {}): void {
  const { applications, operatorRoutes, followed, chain, clock, log } = context;
  const limits = { ...defaultLimits, ...changedLimits };
  const account = new Wallet(new AccountKey(context.keys.account.privateKey));
  const domain = contractDomain(BigInt(followed.network.chain.chainId), followed.network.contracts.entityRegistry);
  const applicationLimiter = new RateLimiter(limits.applicationRate, clock);

  app.post('/v1/applications', async (request) => apply(request));
  app.get<{ Params: { id: string } }>('/v1/applications/:id', async (request) =>
    statusOf(ownApplication(request.params.id, await applicantOf(context, request))),
  );
  app.get('/v3/applicant', async (request): Promise<Applicant> => {
    const id = applications.byApplicant(await applicantOf(context, request))?.applicationId;
    const { name, contact, roles } = applicationNamed(id ?? '');
    return { name, contact, roles };
  });
  operatorRoutes.get('/v1/applications', () => list());
  operatorRoutes.post('/v1/applications/:id/decision', decisionRequestSchema, (decision, { id }) => decide(id, decision));
  app.post('/v1/enrolments', { bodyLimit: enrolmentBatchMax * 1024 }, async (request) => enrol(request));
  app.post('/v3/own-revocations', async (request) => revokeOwn(request));
  operatorRoutes.get('/v2/pseudonyms', (): PseudonymList => {
    const listed = ({ applicationId, enrolments }: Application) => [applicationId, enrolments.map(({ enrolment }) => enrolment.pseudonym)];
    return { pseudonyms: Object.fromEntries(applications.all().map(listed)) };
  });
  operatorRoutes.get('/v1/revocations', () => signRevocations());

  function list() {
    const listed = applications.all().map((application) => {
      const { applicationId, state, roles, reason, name, contact, submittedAtMs, enrolments } = application;
      return { applicationId, state, roles, reason, name, contact, submittedAtMs, pseudonyms: enrolments.length };
    });
    return { version: pkgMessagesVersion, applications: listed };
  }

  async function apply(request: FastifyRequest): Promise<ApplicationStatus> {
    const applicantKey = await applicantOf(context, request);
    const { name, contact, roles } = readJsonBody(bodyBytes(request), applicationRequestSchema);
    return applications.exclusively(async () => {
      const existing = applications.byApplicant(applicantKey);
      if (existing !== undefined) {
        // A stored application may have its name and contact without Unicode joiner characters, so accept that spelling too.
        const isSame = (kept: string, sent: string) => kept === sent || kept === withoutJoiners(sent);
        if (isSame(existing.name, name) && isSame(existing.contact, contact)) return statusOf(existing);
        throw new AppError('PKG_APPLICATION_EXISTS', {
          what: 'A membership application with this key already exists, but it has another name or contact.',
          consequence: 'The first application is unchanged.',
          remedy: "Ask the network's operator to refuse the first application. Then apply with a new key.",
        });
      }
      takeFromRate(applicationLimiter, networkOf(request.ip), say`PKG`);
      if (applications.waiting() >= limits.applicationsMax)
        throw new AppError('PKG_APPLICATIONS_FULL', {
          what: 'The network cannot take more membership applications at the moment.',
          consequence: 'Your membership application was not saved.',
          remedy: "Ask the network's operator to approve or refuse the applications that are waiting. Then apply again.",
        });
      const application = newApplication(applicantKey, { name, contact, roles }, clock.nowMs());
      await applications.save(application);
      log({ event: 'application-received', data: { applicationId: application.applicationId } });
      return statusOf(application);
    });
  }

  function applicationNamed(id: string): Application {
    const application = isHex(id) ? applications.byId(id) : undefined;
    if (application === undefined)
      throw new AppError('PKG_APPLICATION_UNKNOWN', {
        what: 'This membership application does not exist, or it belongs to someone else.',
        consequence: 'Nothing was changed.',
        remedy: 'Check the id of the membership application, and that you use the same key as when you applied.',
      });
    return application;
  }

  /** Returns the application only to its applicant. Any other signer gets the same error as for an application that does not exist. */
  function ownApplication(id: string, applicantKey: Hex): Application {
    const application = applicationNamed(id);
    return application.applicantKey === applicantKey ? application : applicationNamed('');
  }

  function approvedApplication(id: string, applicantKey: Hex): Application {
    const application = ownApplication(id, applicantKey);
    if (application.state === 'approved') return application;
    throw new AppError('PKG_NOT_APPROVED', {
      what: say`The membership application is ${stateLabels[application.state]}.`,
      consequence: 'No pseudonym was enrolled.',
      remedy:
        application.state === 'pending'
          ? "Wait until the network's operator has approved your membership application."
          : "Ask the network's operator.",
    });
  }

  async function decide(id: string, { outcome, roles, reason }: DecisionRequest): Promise<ApplicationStatus> {
    if (outcome === 'approve' && roles === 0)
      throw new AppError('REQUEST_MALFORMED', {
        what: 'To approve a member, you must choose a role for that member, such as owner or buyer.',
        consequence: 'The membership application is unchanged.',
        remedy: 'Approve it for at least one role, or refuse it.',
      });
    const limit = outcome === 'approve' ? await limitForApproval(context, applicationNamed(id).applicationId) : undefined;
    return applications.exclusively(async () => {
      const { isKept: _, ...application } = withFirstLimit(applicationNamed(id), limit);
      const state = ({ approve: 'approved', refuse: 'refused', revoke: 'revoked' } as const)[outcome];
      // After a refusal or revocation, keep the requested roles, because the operator may still approve the applicant later.
      const decided: Application = { ...application, state, reason, roles: outcome === 'approve' ? roles : application.roles };
      await applications.save(decided);
      log({ event: 'application-decided', data: { applicationId: decided.applicationId, state } });
      return statusOf(decided);
    });
  }

  async function enrol(request: FastifyRequest): Promise<{ version: 1; enrolments: SignedEnrolment[] }> {
    const applicantKey = await applicantOf(context, request);
    const { applicationId, pseudonyms, expiry: proposed } = readJsonBody(bodyBytes(request), enrolmentsRequestSchema);
    // Each pseudonym comes with a signature by its own key (a proof of possession), and each signature takes a millisecond to verify.
    // So first check that the application is approved. Otherwise anybody could keep the PKG busy with verifying signatures.
    const approved = approvedApplication(applicationId, applicantKey);
    for (const { possession, ...pseudonym } of pseudonyms) requirePossession(pseudonym, possession, applicantKey);
    const nowMs = await enrolmentTimeMs(context);
    const newRoleExpiries = await expiriesForNewRole(approved.roleRequest?.state === 'approved' ? pseudonyms : [], nowMs);
    const wanted = pseudonyms.map(({ pseudonym }) => pseudonym);
    const exemptions = await readExemptions(context, approved, wanted, nowMs);
    return applications.exclusively(async () => {
      const application = approvedApplication(applicationId, applicantKey);
      const response: SignedEnrolment[] = [];
      const kept = new Map(application.enrolments.map((entry) => [entry.enrolment.pseudonym, entry]));
      for (const { possession: _, ...pseudonym } of pseudonyms) {
        requireEnrollable(pseudonym, application);
        const earlier = kept.get(pseudonym.pseudonym);
        const seconds = limits.enrolmentSeconds;
        const defaultExpiry =
          newRoleExpiries.get(pseudonym.pseudonym) ??
          reusableEnrolment(earlier, pseudonym, nowMs, seconds)?.enrolment.expiry ??
          nextExpiry(earlier?.enrolment.expiry, nowMs, seconds);
        const expiry = proposed !== undefined && isRecentExpiry(proposed, nowMs, seconds) ? proposed : defaultExpiry;
        // Always sign the enrolment again, because a signature is valid for only one `EntityRegistry` contract.
        // A network deploys a new registry when it divides its single PKG among several companies (pkg-split.ts), so a stored signature may
        // be for the previous registry.
        const entry = await signEnrolment({ ...pseudonym, expiry, secretCommitment: '0' });
        kept.set(pseudonym.pseudonym, entry);
        response.push(entry);
      }
      if (kept.size > limits.pseudonymsMax)
        throw new AppError('PKG_PSEUDONYMS_FULL', {
          what: say`One person can have at most ${limits.pseudonymsMax} accounts (pseudonyms) in this network.`,
          consequence: 'None of the new accounts was registered. Your existing accounts are unchanged.',
          remedy: 'Use the accounts (pseudonyms) that you have already registered.',
        });
      requireWithinLimit(application, wanted, exemptions);
      await applications.save({ ...application, enrolments: [...kept.values()] });
      log({ event: 'pseudonyms-enrolled', data: { count: response.length } });
      return { version: pkgMessagesVersion, enrolments: response };
    });
  }

  /**
   * Returns the new expiry of each enrolled pseudonym that gains a role. The registry contract accepts a new enrolment only if it expires
   * later than the current one. If several companies run the PKG, their services (authorities) must all sign the same expiry. It is
   * therefore computed from the chain's entry, which also works for an authority that missed the earlier enrolment.
   */
  async function expiriesForNewRole(pseudonyms: readonly Pseudonym[], nowMs: number): Promise<Map<Hex, number>> {
    const expiries = new Map<Hex, number>();
    for (const { pseudonym, roles } of pseudonyms) {
      const held = await chain.entity(pseudonym);
      if (held !== null && (roles & ~held.roles) !== 0)
        expiries.set(pseudonym, nextExpiry(Number(held.expiry), nowMs, limits.enrolmentSeconds));
    }
    return expiries;
  }

  /**
   * Signs the revocation of one pseudonym at its member's request. The membership is unchanged, and the revocation is stored only on the
   * chain. If this authority missed the pseudonym's enrolment, it relies on the member's proof that it holds the pseudonym's key.
   */
  async function revokeOwn(request: FastifyRequest): Promise<{ version: 1; signature: Hex }> {
    const applicantKey = await applicantOf(context, request);
    const { applicationId, pseudonym: proven } = readJsonBody(bodyBytes(request), ownRevocationRequestSchema);
    const { possession, ...pseudonym } = proven;
    const application = ownApplication(applicationId, applicantKey);
    const holder = applications.byPseudonym(pseudonym.pseudonym);
    if (holder === undefined ? application.state !== 'approved' : holder.applicationId !== applicationId)
      throw new AppError('PKG_PSEUDONYM_NOT_YOURS', {
        what: say`The key service has no record that the account (pseudonym) ${pseudonym.pseudonym} belongs to you.`,
        consequence: 'The account was not revoked.',
        remedy: "Ask the network's operator.",
      });
    requirePossession(pseudonym, possession, applicantKey);
    const signature = (await account.signTypedData(domain, revocationTypes, { pseudonym: pseudonym.pseudonym })) as Hex;
    log({ event: 'own-revocation-signed', data: {} });
    return { version: pkgMessagesVersion, signature };
  }

  function requirePossession(pseudonym: Pseudonym, possession: Hex, applicantKey: Hex): void {
    const isSignedFor = (verifyingContract: Hex) => {
      const digest = TypedDataEncoder.hash({ ...domain, verifyingContract }, possessionTypes, { ...pseudonym, applicant: applicantKey });
      return signerOfDigest(possession, digest) === pseudonym.pseudonym;
    };
    if (isSignedFor(domain.verifyingContract)) return;
    const { earlier } = followed.network;
    if (earlier !== undefined && isSignedFor(earlier.entityRegistry)) throw updateNeeded();
    throw new AppError('PKG_POSSESSION_UNPROVEN', {
      what: say`The proof that you hold the chain key of ${pseudonym.pseudonym} is invalid.`,
      consequence: 'None of the accounts (pseudonyms) in this request was registered.',
      remedy: "Sign the registration, which lists the account's keys and roles, with the key that this account uses on the chain.",
    });
  }

  function requireEnrollable(pseudonym: Pseudonym, application: Application): void {
    const holder = applications.byPseudonym(pseudonym.pseudonym);
    if (holder !== undefined && holder.applicationId !== application.applicationId)
      throw new AppError('PKG_PSEUDONYM_TAKEN', {
        what: say`The account (pseudonym) ${pseudonym.pseudonym} is already registered.`,
        consequence: 'None of the accounts (pseudonyms) in this request was registered.',
        remedy: 'Use a new account (pseudonym) that has never been registered.',
      });
    if ((pseudonym.roles & ~application.roles) !== 0)
      throw new AppError('PKG_ROLES_NOT_APPROVED', {
        what: 'You requested a role, such as owner or buyer, for one of your accounts, but that role was not approved for you.',
        consequence: 'None of the accounts (pseudonyms) in this request was registered.',
        remedy: 'Ask for the approved roles only, or ask the operator to approve more.',
      });
  }

  async function signEnrolment(enrolment: Enrolment): Promise<SignedEnrolment> {
    return { enrolment, signature: (await account.signTypedData(domain, enrolmentTypes, enrolment)) as Hex };
  }

  /**
   * Signs a revocation for each pseudonym of every revoked member.
   * Only the operator may see the revocations, because they reveal which pseudonyms belong to the same person.
   */
  async function signRevocations(): Promise<RevocationList> {
    const revoked = applications.all().filter(({ state }) => state === 'revoked');
    const revocations = revoked.flatMap(({ enrolments }) =>
      enrolments.map(async ({ enrolment: { pseudonym } }) => ({
        pseudonym,
        signature: (await account.signTypedData(domain, revocationTypes, { pseudonym })) as Hex,
      })),
    );
    return { version: pkgMessagesVersion, revocations: await Promise.all(revocations) };
  }
}

/** Returns the key of the applicant who signed the request. */
export function applicantOf({ authentication }: AuthorityContext, request: FastifyRequest): Promise<Hex> {
  return authentication.signer(request, (keyId) => {
    if (keyId.length !== 66) throw unknownKey(say`an applicant must sign with the key of the application`);
    return keyId;
  });
}

function statusOf(application: Application): ApplicationStatus {
  const { applicationId, state, roles, reason } = application;
  return { version: pkgMessagesVersion, applicationId, state, roles, reason };
}

const stateLabels: Readonly<Record<ApplicationStatus['state'], Sentence>> = {
  pending: say`pending`,
  approved: say`approved`,
  refused: say`refused`,
  revoked: say`revoked`,
};

function unknownKey(reason: Sentence): AppError {
  return new AppError('REQUEST_KEY_UNKNOWN', {
    what: say`The service does not know the key that signed this request: ${reason}.`,
    consequence: 'The request was refused and changed nothing.',
    remedy: 'Sign with the right key.',
  });
}

/**
 * Returns the earlier enrolment if it has the wanted keys and roles, and more than half of its lifetime is left. Otherwise returns null.
 * A repeated request therefore gets the same enrolment.
 */
function reusableEnrolment(
  earlier: SignedEnrolment | undefined,
  wanted: Pseudonym,
  nowMs: number,
  enrolmentSeconds: number,
): SignedEnrolment | null {
  if (earlier === undefined) return null;
  const { requestKey, messageKey, roles, expiry } = earlier.enrolment;
  const same = requestKey === wanted.requestKey && messageKey === wanted.messageKey && roles === wanted.roles;
  return same && expiry - nowMs / 1000 > enrolmentSeconds / 2 ? earlier : null;
}

/**
 * Returns the expiry of a new enrolment. All enrolments that are made in one calendar quarter (UTC) get the same expiry.
 * So the expiry does not reveal which pseudonyms belong to the same person.
 * A renewed enrolment always expires later than the previous one, as the contract `EntityRegistry` requires.
 */
function nextExpiry(earlier: number | undefined, nowMs: number, enrolmentSeconds: number): number {
  const from = new Date(Math.max(nowMs, ((earlier ?? 0) - enrolmentSeconds + 1) * 1000));
  const nextQuarterMs = Date.UTC(from.getUTCFullYear(), 3 * Math.floor(from.getUTCMonth() / 3) + 3);
  return nextQuarterMs / 1000 - 1 + enrolmentSeconds;
}

/**
 * Returns whether the PKG can accept an expiry that the applicant proposes. Two conditions must hold:
 * - {@link nextExpiry} returns this expiry for enrolments that are made in the current calendar quarter, or in an earlier one.
 * - More than half of the enrolment's lifetime is left.
 */
function isRecentExpiry(expiry: number, nowMs: number, enrolmentSeconds: number): boolean {
  const expiryAt = (atMs: number) => nextExpiry(undefined, atMs, enrolmentSeconds);
  return (
    expiry <= expiryAt(nowMs) && expiry - nowMs / 1000 > enrolmentSeconds / 2 && expiry === expiryAt((expiry - enrolmentSeconds) * 1000)
  );
}

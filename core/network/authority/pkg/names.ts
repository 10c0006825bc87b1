/**
 * Members trade under pseudonyms (accounts on the chain), but can ask to show a confirmed real name (docs/spec/membership.md).
 * This module lets the operator confirm or refuse such a name.
 * The company's authority service then signs the name for the pseudonyms that the member chooses.
 * Invariant: names are stored only in encrypted documents, and never appear in the log or an error.
 */

import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { looksAlike } from '../../../base/names.ts';
import { say } from '../../../base/sentence.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import type { MemberName } from '../../../platform/rules/authorities/member-lists.ts';
import { documentFamily, loadAll } from '../../../platform/rules/documents/documents.ts';
import { signName } from '../../../platform/rules/membership/confirmed-name.ts';
import { nameStates } from '../../../platform/rules/membership/enrolment.ts';
import {
  type NameDecision,
  type NameRequest,
  type NameStatus,
  nameDecisionSchema,
  nameFixed,
  nameRequestSchema,
} from '../../../platform/rules/membership/name-messages.ts';
import { applicationUnknown } from '../../../platform/rules/messages/pkg-messages.ts';
import type { AuthorityContext } from '../context.ts';
import { applicantOf } from './enrolments.ts';

/** `pseudonyms` are those for which the authority has signed the name. */
const storedName = z.strictObject({
  name: z.string(),
  state: z.enum(nameStates),
  reason: z.string(),
  pseudonyms: z.array(hexOfLength(20)),
  /** Set if another company has reported that the name is in use. */
  isKept: z.literal(true).optional(),
});
type StoredName = z.infer<typeof storedName>;
/** All names of one member. At most one of them is pending, so the member cannot make this list grow without the operator's decisions. */
const documentSchema = z.strictObject({ version: z.literal(1), applicationId: hexOfLength(16), names: z.array(storedName) });
const namesDocument = documentFamily('pkg-names-', documentSchema);

export class PkgNames {
  readonly #context: AuthorityContext;
  readonly #byApplication = new Map<Hex, readonly StoredName[]>();

  private constructor(context: AuthorityContext) {
    this.#context = context;
  }

  static async open(context: AuthorityContext): Promise<PkgNames> {
    const opened = new PkgNames(context);
    for (const { applicationId, names } of await loadAll(context.documents, namesDocument)) opened.#byApplication.set(applicationId, names);
    return opened;
  }

  addRoutes(app: FastifyInstance): void {
    const { applications, operatorRoutes } = this.#context;
    app.post('/v3/names', async (request) => {
      const applicantKey = await applicantOf(this.#context, request);
      const body = readJsonBody(bodyBytes(request), nameRequestSchema);
      if (applications.byApplicant(applicantKey)?.applicationId !== body.applicationId) throw applicationUnknown(body.applicationId);
      return { version: 3, ...(await applications.exclusively(() => this.#request(body))) };
    });
    operatorRoutes.get('/v3/names', () => ({
      version: 3,
      names: this.#all().map(({ applicationId, name, state, pseudonyms }) => ({ applicationId, name, state, pseudonyms })),
    }));
    operatorRoutes.post('/v3/name-decisions', nameDecisionSchema, async (decision) => {
      return { version: 3, state: await applications.exclusively(() => this.#decide(decision)) };
    });
  }

  /**
   * Returns the confirmed names that are in use, for the other authorities to adopt.
   * Unused names are omitted, so that other operators are not asked about a name that never had a majority.
   */
  confirmed(): MemberName[] {
    return this.#all().flatMap(({ applicantKey, name, state, pseudonyms, isKept }) =>
      state === 'confirmed' && (isKept || pseudonyms.length > 0) ? { applicantKey, name } : [],
    );
  }

  /**
   * Adopts a name that other companies have confirmed. The name is confirmed automatically only if a majority confirmed it, and the member
   * itself was approved here because other companies had approved it (`isKept`). Otherwise the name needs our operator's decision.
   */
  keep({ applicantKey, name }: MemberName, hasMajority: boolean): Promise<void> {
    const { applications } = this.#context;
    return applications.exclusively(async () => {
      const application = applications.byApplicant(applicantKey);
      if (application?.state !== 'approved') return;
      const { applicationId, isKept } = application;
      if ((this.#find(applicationId, name)?.state ?? 'pending') !== 'pending') return;
      const kept: StoredName = { ...pendingName(name), isKept: true };
      if (hasMajority && isKept && this.#rivals(applicationId, name).length === 0)
        await this.#save(applicationId, { ...kept, state: 'confirmed' });
      else if (!this.#namesOf(applicationId).some(isPending)) await this.#save(applicationId, kept);
    });
  }

  async #request({ applicationId, name, pseudonym, step }: NameRequest): Promise<NameStatus> {
    const { applications, keys, followed } = this.#context;
    this.#requireApproved(applicationId);
    if (applications.byPseudonym(pseudonym)?.applicationId !== applicationId) throw notYours(pseudonym);
    const names = this.#namesOf(applicationId);
    if (names.some((other) => other.name !== name && other.pseudonyms.includes(pseudonym))) throw nameFixed(pseudonym);
    // Report a conflict only with a name that was already signed.
    // An unsigned name may never become public, so the error must not reveal it.
    if (this.#rivals(applicationId, name).some((other) => other.pseudonyms.length > 0)) throw nameTaken();
    const known = this.#find(applicationId, name);
    if (known === undefined && (step === 'request' || !names.some(isPending))) await this.#save(applicationId, pendingName(name));
    const { state, reason, pseudonyms } = known ?? pendingName(name);
    if (state !== 'confirmed' || step !== 'sign') return { state, reason, signature: null };
    if (!pseudonyms.includes(pseudonym)) await this.#save(applicationId, { name, state, reason, pseudonyms: [...pseudonyms, pseudonym] });
    return { state, reason, signature: signName(keys.account, followed.network, { pseudonym, name }) };
  }

  async #decide({ applicationId, name, outcome, reason }: NameDecision): Promise<StoredName['state']> {
    this.#requireApproved(applicationId);
    const known = this.#find(applicationId, name);
    if (known === undefined) throw notRequested();
    if (outcome === 'confirm' && this.#rivals(applicationId, name).length > 0) throw nameTaken();
    if (outcome === 'refuse' && known.pseudonyms.length > 0) throw alreadySigned();
    const state = outcome === 'confirm' ? 'confirmed' : 'refused';
    await this.#save(applicationId, { ...known, state, reason });
    return state;
  }

  #requireApproved(applicationId: Hex): void {
    if (this.#context.applications.require(applicationId).state === 'approved') return;
    throw new AppError('PKG_NOT_APPROVED', {
      what: 'Only an approved member can have a confirmed name.',
      consequence: 'Nothing was changed.',
      remedy: 'The operator must approve the membership application first.',
    });
  }

  #all() {
    return [...this.#byApplication].flatMap(([applicationId, names]) => {
      const application = this.#context.applications.byId(applicationId);
      if (application?.state !== 'approved') return [];
      return names.map((stored) => ({ ...stored, applicationId, applicantKey: application.applicantKey }));
    });
  }

  /** Returns the confirmed names of other members that look like `name`. Only a revocation frees a name. */
  #rivals(applicationId: Hex, name: string): StoredName[] {
    return [...this.#byApplication]
      .flatMap(([id, names]) => (id === applicationId || this.#context.applications.byId(id)?.state === 'revoked' ? [] : names))
      .filter((other) => other.state === 'confirmed' && looksAlike(other.name, name));
  }

  #namesOf(applicationId: Hex): readonly StoredName[] {
    return this.#byApplication.get(applicationId) ?? [];
  }

  #find(applicationId: Hex, name: string): StoredName | undefined {
    return this.#namesOf(applicationId).find((stored) => stored.name === name);
  }

  /** Stores one name of a member. A new pending name replaces the member's earlier pending name. */
  async #save(applicationId: Hex, changed: StoredName): Promise<void> {
    const { documents, log } = this.#context;
    const isNewState = this.#find(applicationId, changed.name)?.state !== changed.state;
    const others = this.#namesOf(applicationId).filter((other) => other.name !== changed.name && !(isPending(other) && isPending(changed)));
    const names = [...others, changed];
    await documents.save(namesDocument(applicationId), { version: 1, applicationId, names });
    this.#byApplication.set(applicationId, names);
    if (isNewState) log({ event: `name-${changed.state}`, data: { applicationId } });
  }
}

const isPending = ({ state }: StoredName) => state === 'pending';
const pendingName = (name: string): StoredName => ({ name, state: 'pending', reason: '', pseudonyms: [] });

function notYours(pseudonym: Hex): AppError {
  return new AppError('PKG_PSEUDONYM_NOT_YOURS', {
    what: say`The key service has no record that the account (pseudonym) ${pseudonym} belongs to you.`,
    consequence: 'Nothing was changed.',
    remedy: "Ask the network's operator.",
  });
}

function nameTaken(): AppError {
  return new AppError('NAME_TAKEN', {
    what: 'This name, or one that looks like it, is confirmed for another member.',
    consequence: 'The name was not confirmed.',
    remedy:
      "Make the name unique by adding the company's town and commercial register number. If the other member uses the name without a right to it, the operators must revoke that member.",
  });
}

function notRequested(): AppError {
  return new AppError('NAME_NOT_REQUESTED', {
    what: 'The member has not asked for exactly this name, or has replaced it with another.',
    consequence: 'Nothing was changed.',
    remedy: 'Look at the list of members again, and check the name that it shows.',
  });
}

function alreadySigned(): AppError {
  return new AppError('NAME_SIGNED', {
    what: 'Your authority service has already signed this name, and a signature cannot be taken back.',
    consequence: 'Nothing was changed.',
    remedy: 'If the name is false, revoke the member.',
  });
}

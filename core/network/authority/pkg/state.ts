/**
 * Stores the state of the PKG (private key generator), the service that admits members and issues their keys. Encrypted documents hold the
 * membership applications, with each member's pseudonyms (accounts on the chain). A database logs each identity for which a key was issued.
 * Invariant: real names appear only in encrypted documents, never in the database, the log or an error.
 */

import type { DatabaseSync } from 'node:sqlite';
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { type Documents, documentFamily, loadAll } from '../../../platform/rules/documents/documents.ts';
import { applicationStates, signedEnrolmentSchema } from '../../../platform/rules/membership/enrolment.ts';
import { roleStatusSchema } from '../../../platform/rules/membership/role-requests.ts';
import { type Applicant, applicationUnknown } from '../../../platform/rules/messages/pkg-messages.ts';

const applicationSchema = z.strictObject({
  version: z.literal(1),
  applicationId: hexOfLength(16),
  /**
   * The Ed25519 public key with which the applicant signs HTTP requests to the PKG.
   * The applicant's pseudonyms sign their HTTP requests with other keys.
   */
  applicantKey: hexOfLength(32),
  name: z.string(),
  contact: z.string(),
  submittedAtMs: z.int(),
  state: z.enum(applicationStates),
  roles: z.int(),
  reason: z.string(),
  enrolments: z.array(signedEnrolmentSchema),
  /**
   * Set if several companies run the PKG, and this company's service (its authority) approved the member because the others had done so
   * (kept-members.ts).
   */
  isKept: z.literal(true).optional(),
  /** Set if the member has a limit of its own (pseudonym-limits.ts). */
  pseudonymsMax: z.int().exactOptional(),
  /** The member's latest request for a further role (roles.ts). */
  roleRequest: roleStatusSchema.optional(),
  /** The coins that the operator has granted (starting-payments.ts). The amount is fixed once it has left the stage `granted`. */
  startingCoins: z.strictObject({ wei: z.string(), stage: z.enum(['granted', 'due', 'proposed']) }).optional(),
});
const applicationDocument = documentFamily('pkg-application-', applicationSchema);
/** A person's membership application, with that person's enrolled pseudonyms. */
export type Application = z.infer<typeof applicationSchema>;

export function newApplication(applicantKey: Hex, { name, contact, roles }: Applicant, submittedAtMs: number): Application {
  // The id depends only on the applicant's key. So all authorities use the same id, and their operators can discuss the application.
  const applicationId = toHex(sha256(fromHex(applicantKey)).subarray(0, 16));
  return { version: 1, applicationId, applicantKey, name, contact, submittedAtMs, state: 'pending', roles, reason: '', enrolments: [] };
}

/**
 * Stores each application as an encrypted document, and indexes all applications in memory.
 * Callers must make their changes inside {@link exclusively}.
 */
export class Applications {
  readonly #documents: Documents;
  readonly #byId = new Map<Hex, Application>();
  readonly #byApplicant = new Map<Hex, Hex>();
  readonly #byPseudonym = new Map<Hex, Hex>();
  /** Runs a change with exclusive access to the applications. */
  readonly exclusively = createQueue();

  private constructor(documents: Documents) {
    this.#documents = documents;
  }

  static async open(documents: Documents): Promise<Applications> {
    const list = new Applications(documents);
    for (const application of await loadAll(documents, applicationDocument)) list.#index(application);
    return list;
  }

  all(): Application[] {
    return [...this.#byId.values()].sort((left, right) => left.submittedAtMs - right.submittedAtMs);
  }

  /** Counts the pending applications. */
  waiting(): number {
    return [...this.#byId.values()].filter(({ state }) => state === 'pending').length;
  }

  byId(applicationId: Hex): Application | undefined {
    return this.#byId.get(applicationId);
  }

  /** @throws AppError `PKG_APPLICATION_UNKNOWN` */
  require(applicationId: Hex): Application {
    const application = this.#byId.get(applicationId);
    if (application === undefined) throw applicationUnknown(applicationId);
    return application;
  }

  byApplicant(applicantKey: Hex): Application | undefined {
    const id = this.#byApplicant.get(applicantKey);
    return id === undefined ? undefined : this.#byId.get(id);
  }

  byPseudonym(pseudonym: Hex): Application | undefined {
    const id = this.#byPseudonym.get(pseudonym);
    return id === undefined ? undefined : this.#byId.get(id);
  }

  /** Encrypts and stores the application. Lookups see the change only after it is on disk. */
  async save(application: Application): Promise<void> {
    await this.#documents.save(applicationDocument(application.applicationId), application);
    this.#index(application);
  }

  #index(application: Application): void {
    this.#byId.set(application.applicationId, application);
    this.#byApplicant.set(application.applicantKey, application.applicationId);
    for (const { enrolment } of application.enrolments) this.#byPseudonym.set(enrolment.pseudonym, application.applicationId);
  }
}

/**
 * The table of the identities for which the PKG has issued keys.
 * The table needs no encryption, because identities are pseudonymous and public.
 */
export const issuanceSchema = `CREATE TABLE issued_identity_key (
  number INTEGER PRIMARY KEY AUTOINCREMENT,
  identity TEXT NOT NULL,
  issued_at_ms INTEGER NOT NULL
) STRICT`;

/** Records on disk that a key for `identity` is about to be issued. */
export function recordIssuance(database: DatabaseSync, identity: string, nowMs: number): void {
  database.prepare('INSERT INTO issued_identity_key (identity, issued_at_ms) VALUES (?, ?)').run(identity, nowMs);
}

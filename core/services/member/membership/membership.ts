/**
 * A person's membership in one network: the application, and the enrolments of the person's pseudonyms.
 * Invariant: the home lists a pseudonym only after its enrolment is final on the chain.
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { takeTurns } from '../../../base/in-turn.ts';
import type { Clock } from '../../../base/ports.ts';
import { say } from '../../../base/sentence.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { Admission } from '../../../sharing/authorities/admission.ts';
import { type ChainReader, entityRoles } from '../../../sharing/chain-reader.ts';
import type { Documents } from '../../../sharing/documents.ts';
import { enrolmentBatchMax } from '../../../sharing/enrolment.ts';
import type { Outbox } from '../../../sharing/outbox.ts';
import type { Applicant } from '../../../sharing/pkg-messages.ts';
import { bring } from '../../../sharing/workflow.ts';
import type { MemberAuthorities } from '../home/member-authorities.ts';
import { type Identity, identityDocument, identitySchema } from '../home/person-home.ts';

interface MembershipParts {
  readonly documents: Documents;
  readonly pkg: MemberAuthorities;
  readonly chain: Pick<ChainReader, 'entity'>;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly keysOf: (index: number) => PseudonymKeys;
  readonly market: { timeSeconds(): Promise<bigint>; balance(account: Hex): Promise<bigint> };
}

/** The default number of pseudonyms to enrol at once. */
const ENROLMENT_BATCH = 4;

const roleWords = { owner: say`owner`, consumer: say`buyer` };

export class Membership {
  readonly #parts: MembershipParts;
  /** Enrolments run one at a time, because concurrent enrolments would derive the same keys. */
  readonly #enrolling = takeTurns();
  #identity: Identity;

  constructor(parts: MembershipParts, identity: Identity) {
    this.#parts = parts;
    this.#identity = identity;
  }

  /** The home's identity document. It contains the recovery phrase. */
  get identity(): Identity {
    return this.#identity;
  }

  /** Adds pseudonyms that a restore has found on the chain. */
  add(found: Identity['pseudonyms']): Promise<void> {
    return this.#enrolling(() => this.#add(found));
  }

  /** Applies for membership under a real name, which only the authorities' operators see. Safe to repeat. */
  async apply(person: Applicant): Promise<Admission> {
    const status = await this.#parts.pkg.apply(person);
    await this.#saveIdentity({ ...this.#identity, applicationId: status.applicationId, roles: person.roles });
    return status;
  }

  /**
   * Asks the authorities for the status of the application.
   * An enrolled member counts as approved even if the application is still pending at authorities that joined later.
   */
  async application(): Promise<Admission> {
    const admission = await this.#parts.pkg.admission(this.#applicationId());
    const isMember = this.#identity.pseudonyms.length > 0 && admission.companies.every(({ state }) => state !== 'revoked');
    return admission.state === 'pending' && isMember ? { ...admission, state: 'approved' } : admission;
  }

  /** Enrols a batch of fresh pseudonyms at the PKG and records them on chain. Needs an approved application. */
  enrol(count = ENROLMENT_BATCH): Promise<void> {
    return this.#enrolling(() => this.#enrol(count));
  }

  /**
   * Sends the user's pseudonyms to each authority that did not sign their enrolments.
   * When an authority revokes a member, it can revoke only those of the member's pseudonyms that it knows.
   */
  async reportPseudonyms(): Promise<void> {
    const { applicationId, pseudonyms } = this.#identity;
    if (applicationId !== null && pseudonyms.length > 0)
      await this.#enrolling(() =>
        this.#parts.pkg.report(applicationId, pseudonyms.length, (index) => this.#parts.keysOf(index), this.#parts.clock.nowMs()),
      );
  }

  /** Enrols the user's first pseudonyms. If the user already has pseudonyms, does nothing and returns false. */
  enrolFirst(): Promise<boolean> {
    return this.#enrolling(async () => {
      if (this.#identity.pseudonyms.length > 0) return false;
      await this.#enrol(ENROLMENT_BATCH);
      return true;
    });
  }

  async #enrol(count: number): Promise<void> {
    if (count < 1 || count > enrolmentBatchMax)
      throw new AppError(
        'IDENTITY_BATCH_INVALID',
        {
          what: say`The PKG enrols 1 to ${enrolmentBatchMax} pseudonyms at a time, not ${count}.`,
          consequence: 'No pseudonym was enrolled.',
          remedy: 'Ask for fewer pseudonyms at a time, and repeat the step for the rest.',
        },
        { data: { count } },
      );
    const first = this.#identity.pseudonyms.length;
    const keys = Array.from({ length: count }, (_, offset) => this.#parts.keysOf(first + offset));
    const enrolments = await this.#parts.pkg.enrol(this.#applicationId(), keys);
    for (const [position, { enrolment, signature }] of enrolments.entries()) {
      const { account, index } = keys[position] as PseudonymKeys;
      // Skip the transaction if the pseudonym is already enrolled. This happens after a restore from the recovery phrase.
      await bring(
        async () => ((await this.#parts.chain.entity(account.address))?.expiry ?? 0n) >= BigInt(enrolment.expiry),
        () =>
          this.#parts.outbox.perform(`enrol-${index}-${enrolment.expiry}`, account, {
            contract: 'entityRegistry',
            method: 'enrol',
            arguments: [enrolment, signature],
          }),
      );
      await this.#add([{ index, address: account.address }]);
    }
  }

  /**
   * Checks that the pseudonym has a valid enrolment for `role`.
   * Call this method before proving, to avoid making a proof that the contracts would refuse.
   * @throws AppError `IDENTITY_NOT_LIVE`
   */
  async requireLive(pseudonymIndex: number, role: 'owner' | 'consumer'): Promise<void> {
    const { address } = this.#parts.keysOf(pseudonymIndex).account;
    const entity = await this.#parts.chain.entity(address);
    const live = entity !== null && !entity.revoked && entity.expiry >= (await this.#parts.market.timeSeconds());
    if (live && (entity.roles & entityRoles[role]) !== 0) return;
    throw new AppError(
      'IDENTITY_NOT_LIVE',
      {
        what: say`The pseudonym ${address} is not enrolled as ${roleWords[role]}, or its enrolment has ended.`,
        consequence: 'Nothing was proved and nothing was sent.',
        remedy: say`Use a pseudonym that is enrolled as ${roleWords[role]}, or ask the operator to approve this role.`,
      },
      { data: { pseudonym: address, role } },
    );
  }

  #add(found: Identity['pseudonyms']): Promise<void> {
    const byIndex = new Map([...this.#identity.pseudonyms, ...found].map((pseudonym) => [pseudonym.index, pseudonym]));
    return this.#saveIdentity({ ...this.#identity, pseudonyms: [...byIndex.values()].sort((left, right) => left.index - right.index) });
  }

  #applicationId(): Hex {
    const { applicationId } = this.#identity;
    if (applicationId !== null) return applicationId;
    throw new AppError('IDENTITY_NOT_APPLIED', {
      what: 'This home has not applied at the PKG yet.',
      consequence: 'Without an application, no pseudonym can be enrolled.',
      remedy: 'First apply for membership under your name. The operator has to approve the application only once.',
    });
  }

  async #saveIdentity(identity: Identity): Promise<void> {
    await this.#parts.documents.save(identityDocument, identitySchema, identity);
    this.#identity = identity;
  }
}

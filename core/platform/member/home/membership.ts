/**
 * Manages a person's membership in one network. The person first applies under a real name to the network's authorities, which together
 * form its key service (PKG). Once approved, each of the person's pseudonyms (blockchain accounts) gets an *enrolment*: a signed statement
 * with an expiry date, which is recorded on the chain and must be renewed. The state is stored in the home, the member's data folder. A
 * delegate (an unattended home that acts for a member, without the recovery phrase) can neither apply nor renew.
 * Invariant: the home lists a pseudonym only after its enrolment is final on the chain.
 */

import { z } from 'zod';
import { type AppError, fallBackTo, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import type { Clock } from '../../../base/ports.ts';
import { createQueue } from '../../../base/task-queue.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { secondsMax } from '../../operations/shapes.ts';
import type { JointStatus } from '../../rules/authorities/joint-status.ts';
import { type ChainReader, entityRoles } from '../../rules/chain/chain-reader.ts';
import { whileOnline } from '../../rules/chain/while-online.ts';
import { type Documents, singleDocument } from '../../rules/documents/documents.ts';
import type { Admission } from '../../rules/membership/admission.ts';
import { ENROLMENT_BATCH, enrolmentBatchMax, type SignedEnrolment } from '../../rules/membership/enrolment.ts';
import { type Applicant, applicantSchema } from '../../rules/messages/pkg-messages.ts';
import type { Network } from '../../rules/network/network-file.ts';
import { isDamage } from '../../rules/workflows/finished-steps.ts';
import type { Outbox } from '../../rules/workflows/outbox.ts';
import { submitOrAcceptDone } from '../../rules/workflows/workflow.ts';
import { ifWritable } from '../../system/atomic-file.ts';
import { delegateCannot } from './delegation.ts';
import { holdAdmission } from './held-admission.ts';
import type { MemberAuthorities } from './member-authorities.ts';
import {
  applicationUnsent,
  batchInvalid,
  clocksDiffer,
  delegateEnrolmentLost,
  delegateExpiring,
  enrolmentUnfunded,
  membershipLost,
  membershipRevoked,
  notApplied,
  notLive,
  notRenewed,
  renewalUnfunded,
  roleMissing,
} from './membership-errors.ts';
import { type Identity, identityDocument } from './person-home.ts';
import { renewalSeconds } from './renewal-time.ts';

interface MembershipPorts {
  readonly network: Pick<Network, 'chain'>;
  readonly documents: Documents;
  readonly pkg: MemberAuthorities;
  readonly chain: Pick<ChainReader, 'entity'>;
  readonly outbox: Outbox;
  readonly clock: Clock;
  readonly index: { status(): { readonly blockSeconds: number | null } };
  readonly keysOf: (index: number) => PseudonymKeys;
  readonly trade: { timeSeconds(): Promise<bigint> };
  balances(accounts: readonly Hex[]): Promise<readonly { readonly coins: bigint }[]>;
}

/** Holds what a newcomer has typed, until a majority of the authorities has confirmed the application. */
const unsentDocument = singleDocument('application-unsent', applicantSchema);
/** The errors for which resending the same application would not help. */
const finalRefusals: readonly ErrorCode[] = ['PKG_APPLICATION_EXISTS', 'REQUEST_MALFORMED'];

/** Caches when the earliest renewal of `count` pseudonyms is due. An enrolment never gets shorter, so this time is never too late. */
const nextSchema = z.strictObject({ version: z.literal(1), count: z.int(), seconds: z.int() });
const nextRenewalDocument = singleDocument('next-renewal', nextSchema);

interface EnrolmentTerm {
  readonly index: number;
  readonly address: Hex;
  /** The last valid second, in Unix time. */
  readonly expires: number;
  readonly isRevoked: boolean;
}

export class Membership {
  readonly #ports: MembershipPorts;
  /** Enrolments run one at a time, because concurrent enrolments would derive the same keys. */
  readonly #enrolling = createQueue();
  readonly #applying = createQueue();
  readonly #saving = createQueue();
  #identity: Identity;
  #enrolFirstCalls = 0;
  /** Why the application is not confirmed, or why the last automatic enrolment or renewal failed. A success clears it. */
  problem: { readonly error: AppError; readonly atMs: number } | undefined;

  constructor(ports: MembershipPorts, identity: Identity) {
    this.#ports = ports;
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

  /** Notes that the home has an archive of finished purchases. From then on, a missing archive is an error. */
  async noteArchive(): Promise<void> {
    if (!this.#identity.hasArchive) await this.#changeIdentity((identity) => ({ ...identity, hasArchive: true }));
  }

  /** Stores how many coins this delegate keeps for itself when it pays out its earnings. */
  setWorkingBalance(wei: bigint): Promise<void> {
    return this.#changeIdentity((identity) => {
      assert(identity.phrase === null, 'only a delegate has a working balance');
      return { ...identity, delegate: { ...identity.delegate, workingBalance: String(wei) } };
    });
  }

  /**
   * Applies for membership under a real name, which only the authorities' operators see. Safe to repeat.
   * A first application is saved before it is sent, and {@link ownApplication} sends it again after a failure.
   */
  apply(person: Applicant, onSaved?: () => void, admission?: Admission): Promise<JointStatus> {
    return this.#applying(async () => {
      const { documents } = this.#ports;
      if (this.#identity.phrase === null) throw delegateCannot();
      if (admission !== undefined) await holdAdmission(documents, admission);
      if (this.#identity.applicationId !== null || !applicantSchema.safeParse(person).success) return this.#send(person);

      const earlier = await this.unsent();
      await documents.save(unsentDocument, person);
      onSaved?.();
      return this.#send(person).catch(async (error: unknown) => {
        if (!isAppError(error) || !finalRefusals.includes(error.code)) throw this.#noteUnsent(error);
        // Go back to the earlier details, because the authorities may have received them although their answer was lost.
        await (earlier === undefined ? documents.remove(unsentDocument) : documents.save(unsentDocument, earlier));
        throw error;
      });
    });
  }

  /** Returns the details of a first application that the authorities have not confirmed. */
  async unsent(): Promise<Applicant | undefined> {
    return this.#identity.applicationId === null ? this.#ports.documents.load(unsentDocument) : undefined;
  }

  async #send(person: Applicant): Promise<JointStatus> {
    const status = await this.#ports.pkg.apply(person);
    await this.#changeIdentity((identity) => ({ ...identity, applicationId: status.applicationId, roles: person.roles }));
    await this.#ports.documents.remove(unsentDocument);
    if (this.problem?.error.data.isApplicationSaved) this.problem = undefined;
    await whileOnline(() => this.readRoles(), undefined);
    return status;
  }

  /** Sends the saved application again. If the authorities already have other details from this home, it adopts those. */
  async #sendUnsent(): Promise<void> {
    const person = await this.unsent();
    if (person === undefined) return;
    try {
      await this.#send(person).catch(async (error: unknown) => {
        const known = isAppError(error, 'PKG_APPLICATION_EXISTS') ? await this.#ports.pkg.knownApplicant() : undefined;
        if (known === undefined) throw error;
        await this.#send(known);
      });
    } catch (error) {
      throw this.#noteUnsent(error);
    }
  }

  /** Stores the error in `problem` for display, and returns it with a note that the application is saved. */
  #noteUnsent(error: unknown): unknown {
    if (!isAppError(error) || this.#identity.applicationId !== null) return error;
    this.problem = { error: applicationUnsent(error), atMs: this.#ports.clock.nowMs() };
    return this.problem.error;
  }

  /**
   * Takes over the application that the authorities have for this recovery phrase. Returns its details, or undefined if there is none.
   * Safe to repeat. @throws AppError `SERVICE_UNREACHABLE`
   */
  async resume(): Promise<Applicant | undefined> {
    const person = await this.#ports.pkg.knownApplicant();
    if (person === undefined) return undefined;
    await this.apply(person);
    return { ...person, roles: this.#identity.roles };
  }

  /** Stores the roles that the chain shows for the pseudonyms. A delegate's member or another computer may have added one. */
  async readRoles(): Promise<void> {
    const { chain, pkg } = this.#ports;
    const entities = await Promise.all(this.#identity.pseudonyms.map(({ address }) => chain.entity(address)));
    const roles = entities.reduce((bits, entity) => bits | (entity?.roles ?? 0), 0);
    if (roles === 0 || roles === this.#identity.roles) return;
    await pkg.setRoles(roles);
    await this.#changeIdentity((identity) => ({ ...identity, roles }));
  }

  /** Enrols these pseudonyms again, with the roles that are approved now. */
  enrolAgain(indices: readonly number[]): Promise<number[]> {
    return this.#enrolling(async () => this.#renew((await this.terms()).filter(({ index }) => indices.includes(index))));
  }

  /**
   * Returns the application's id.
   * If the home has none yet, this first sends a saved application, or fetches the existing one after a restore.
   */
  async ownApplication(): Promise<Hex> {
    if (this.#identity.applicationId === null) await this.#applying(() => this.#sendUnsent());
    const { phrase, applicationId, pseudonyms } = this.#identity;
    if (phrase !== null && applicationId === null && pseudonyms.length > 0) await this.resume();
    return this.applicationId();
  }

  /**
   * Asks the authorities for the status of the application.
   * An enrolled member counts as approved even if the application is still pending at authorities that joined later.
   */
  async application(): Promise<JointStatus> {
    const admission = await this.#ports.pkg.admission(await this.ownApplication());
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
    const { pkg, keysOf, clock } = this.#ports;
    if (applicationId !== null && pseudonyms.length > 0)
      await this.#enrolling(() => pkg.report(applicationId, pseudonyms.length, keysOf, clock.nowMs()));
  }

  /**
   * Enrols again the pseudonyms that the chain has lost in a restore from a backup.
   * Authorities that have lost the application get it again.
   */
  enrolLost(): Promise<void> {
    return this.#enrolling(async () => {
      const terms = await this.terms();
      const lost = this.#identity.pseudonyms.filter(({ index }) => !terms.some((term) => term.index === index));
      if (lost.length > 0 && this.#identity.phrase === null) throw delegateEnrolmentLost();
      await this.#renew(lost.map((pseudonym) => ({ ...pseudonym, expires: 0, isRevoked: false }))).catch((error: unknown) => {
        throw isAppError(error, 'PKG_NOT_APPROVED') ? membershipLost(error) : error;
      });
    });
  }

  /** Enrols the first pseudonyms, unless the user has some. Returns true if it did, and no later caller is waiting to tell the user. */
  enrolFirst(): Promise<boolean> {
    const call = ++this.#enrolFirstCalls;
    return this.#enrolling(async () => {
      if (this.#identity.pseudonyms.length > 0) return false;
      await this.#enrol(ENROLMENT_BATCH);
      return call === this.#enrolFirstCalls;
    });
  }

  async #enrol(count: number): Promise<void> {
    if (count < 1 || count > enrolmentBatchMax) throw batchInvalid(count);
    const first = (this.#identity.pseudonyms.at(-1)?.index ?? -1) + 1;
    const keys = Array.from({ length: count }, (_, offset) => this.#ports.keysOf(first + offset));
    const enrolments = await this.#ports.pkg.enrol(await this.ownApplication(), keys);

    const record = (position: number) => this.#record(keys[position] as PseudonymKeys, enrolments[position] as SignedEnrolment);
    // On a chain with fees, each enrolment waits for the one before it, because a pseudonym without coins would leave a gap.
    const isFree = this.#ports.network.chain.genesisHash !== null;
    const together = isFree ? keys.slice(0, ENROLMENT_BATCH).map((_, position) => record(position)) : [];
    await Promise.allSettled(together);

    for (const [position, pseudonym] of keys.entries()) {
      try {
        await (together[position] ?? record(position));
      } catch (error) {
        if (!isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS')) throw error;
        // Stop here, because the list of pseudonyms must have no gap.
        throw enrolmentUnfunded(await this.#unfundedAddresses(keys.slice(position)), count - position);
      }
      await this.#add([{ index: pseudonym.index, address: pseudonym.account.address }]);
      if (pseudonym.index === 0) this.problem = undefined;
    }

    // `due` caches the time of the first renewal, so that later offline work need not ask the chain for it.
    await this.due();
  }

  /**
   * Returns the addresses that need coins after the first of `pseudonyms` could not pay its fee: that one, and all others whose balance is
   * no higher.
   */
  async #unfundedAddresses(pseudonyms: readonly PseudonymKeys[]): Promise<Hex[]> {
    const addresses = pseudonyms.map(({ account }) => account.address);
    const coins = (await this.#ports.balances(addresses)).map((held) => held.coins);
    return addresses.filter((_, position) => (coins[position] as bigint) <= (coins[0] as bigint));
  }

  /** Sends an enrolment to the chain. The pseudonym pays its own fee, because a payment by another pseudonym would link the two. */
  async #record({ account, index }: PseudonymKeys, { enrolment, signature }: SignedEnrolment): Promise<void> {
    const { chain, outbox } = this.#ports;
    // The chain may have the enrolment already, after a crash or a restore from the recovery phrase.
    const isRecorded = async () => ((await chain.entity(account.address))?.expiry ?? 0n) >= BigInt(enrolment.expiry);
    const call = { contract: 'entityRegistry', method: 'enrol', arguments: [enrolment, signature] } as const;
    await submitOrAcceptDone(isRecorded, () => outbox.perform(`enrol-${index}-${enrolment.expiry}`, account, call));
  }

  async terms(): Promise<EnrolmentTerm[]> {
    const terms = await Promise.all(
      this.#identity.pseudonyms.map(async ({ index, address }) => {
        const entity = await this.#ports.chain.entity(address);
        return entity === null ? [] : [{ index, address, expires: Math.min(Number(entity.expiry), secondsMax), isRevoked: entity.revoked }];
      }),
    );
    return terms.flat();
  }

  /** Returns the enrolments whose time for a renewal has come. Before the first of these times, the chain is not asked again. */
  async due(): Promise<EnrolmentTerm[]> {
    // A delegate cannot renew itself. Its member does that.
    if (this.#identity.phrase === null) return [];
    const { clock, documents, keysOf } = this.#ports;
    // An enrolment ends by the chain's time, which may be ahead of every clock.
    const nowSeconds = Math.max(clock.nowMs() / 1000, this.#ports.index.status().blockSeconds ?? 0);
    const count = this.#identity.pseudonyms.length;
    // A damaged cache does no harm: the chain has the same dates, and the document is written again below.
    const next = await documents.load(nextRenewalDocument).catch(fallBackTo(undefined, isDamage));
    if (count === 0 || (next?.count === count && nowSeconds < next.seconds)) return [];

    const timeOf = ({ index, expires }: EnrolmentTerm) => renewalSeconds(keysOf(index).account.privateKey, expires);
    const terms = await this.terms();
    const live = terms.filter(({ isRevoked }) => !isRevoked);
    const seconds = Math.min(secondsMax, ...live.map(timeOf));
    // Cache the time only if all pseudonyms were found, because a lagging blockchain server may not know the newest pseudonym yet.
    if (terms.length === count && (next?.count !== count || next.seconds !== seconds))
      await ifWritable(() => documents.save(nextRenewalDocument, { version: 1, count, seconds }));
    return live.filter((term) => nowSeconds >= timeOf(term));
  }

  /**
   * Renews the enrolments that are due, or those of the given pseudonyms. Returns the indices of the renewed pseudonyms.
   * The authorities leave an enrolment as it is while more than half of its time is left.
   * @throws AppError `IDENTITY_NOT_RENEWED`, `CHAIN_UNREACHABLE`
   */
  renew(indices?: readonly number[]): Promise<number[]> {
    return this.#enrolling(async () => {
      if (this.#identity.phrase === null) throw delegateCannot();
      const terms = indices === undefined ? await this.due() : (await this.terms()).filter(({ index }) => indices.includes(index));
      const live = terms.filter(({ isRevoked }) => !isRevoked);
      const isRequested = ({ index }: EnrolmentTerm) => live.some((term) => term.index === index);
      try {
        if (live.length === 0 && terms.length > 0) throw membershipRevoked();
        const renewed = await this.#renew(live);
        const due = await this.due();
        if (due.some(isRequested)) throw clocksDiffer();
        if (due.length === 0) this.problem = undefined;
        return renewed;
      } catch (error) {
        if (!isAppError(error) || error.code === 'CHAIN_UNREACHABLE') throw error;
        const ends = (await this.terms()).filter(isRequested).map(({ expires }) => expires);
        throw notRenewed(error, ends, this.#ports.clock.nowMs());
      }
    });
  }

  /** Gets and records new enrolments, and returns the renewed indices. A pseudonym without coins does not hold up the others. */
  async #renew(terms: readonly EnrolmentTerm[]): Promise<number[]> {
    const renewed: number[] = [];
    const unfunded: Hex[] = [];
    // Full batches keep a member with many pseudonyms within the authorities' rate limits.
    for (let first = 0; first < terms.length; first += enrolmentBatchMax) {
      const batch = terms.slice(first, first + enrolmentBatchMax);
      const keys = batch.map(({ index }) => this.#ports.keysOf(index));
      const enrolments = await this.#ports.pkg.enrol(await this.ownApplication(), keys);
      for (const [position, { index, address, expires }] of batch.entries()) {
        const signed = enrolments[position] as SignedEnrolment;
        if (signed.enrolment.expiry <= expires) continue;
        try {
          await this.#record(keys[position] as PseudonymKeys, signed);
          renewed.push(index);
        } catch (error) {
          if (!isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS')) throw error;
          unfunded.push(address);
        }
      }
    }
    if (unfunded.length > 0) throw renewalUnfunded(unfunded);
    return renewed;
  }

  /**
   * Checks that the pseudonym has a valid enrolment for `role`, and renews an enrolment that has ended.
   * Call this method before proving, to avoid making a proof that the contracts would refuse.
   * @throws AppError `IDENTITY_NOT_LIVE`
   */
  async requireLive(pseudonymIndex: number, role: 'owner' | 'consumer'): Promise<void> {
    const { chain, keysOf, trade } = this.#ports;
    const { address } = keysOf(pseudonymIndex).account;
    const entity = await chain.entity(address);
    if (entity === null || entity.revoked) throw notLive(address, role);
    if ((entity.roles & entityRoles[role]) === 0) throw notLive(address, role, roleMissing(address, role));

    if (entity.expiry >= (await trade.timeSeconds())) return;
    if (this.#identity.phrase === null) throw notLive(address, role, delegateExpiring(Number(entity.expiry)));
    const renewed = await this.renew([pseudonymIndex]).catch((error: unknown) => {
      throw isAppError(error, 'IDENTITY_NOT_RENEWED') ? notLive(address, role, error) : error;
    });
    if (renewed.length === 0 && (await chain.entity(address))?.expiry === entity.expiry) throw notLive(address, role, clocksDiffer());
  }

  #add(found: Identity['pseudonyms']): Promise<void> {
    const byIndex = new Map([...this.#identity.pseudonyms, ...found].map((pseudonym) => [pseudonym.index, pseudonym]));
    const pseudonyms = [...byIndex.values()].sort((left, right) => left.index - right.index);
    return this.#changeIdentity((identity) => ({ ...identity, pseudonyms }));
  }

  /** Returns the stored id of the membership application. @throws AppError `IDENTITY_NOT_APPLIED`, `DELEGATE_CANNOT` */
  applicationId(): Hex {
    const { applicationId } = this.#identity;
    if (applicationId !== null) return applicationId;
    throw this.#identity.phrase === null ? delegateCannot() : notApplied();
  }

  #changeIdentity(change: (identity: Identity) => Identity): Promise<void> {
    return this.#saving(async () => {
      const identity = change(this.#identity);
      await this.#ports.documents.save(identityDocument, identity);
      this.#identity = identity;
    });
  }
}

/**
 * A member's client for the network's *authorities*, the services that admit members and together act as the private key generator (PKG).
 * Through it, a member applies for membership, has its pseudonyms (blockchain accounts) enrolled and its name confirmed, and collects
 * decryption keys. Most calls go to all authorities (the *panel*) and need a majority.
 * The panel can change, so the client follows the list on the chain.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import type { PairingEngine } from '../../../crypto/pairing-engine.ts';
import type { IdentityKey, PublicParameters } from '../../../crypto/scheme-algebra.ts';
import { collectEnrolments } from '../../clients/enrolment-collector.ts';
import { KeyCollector, type OnFaultyAuthority } from '../../clients/key-collector.ts';
import type { PanelClient } from '../../clients/panel.ts';
import type { PkgClient } from '../../clients/pkg.ts';
import { collectRevocation } from '../../clients/revocation-collector.ts';
import { isTimeout } from '../../http/connection/service-connection.ts';
import { notifySlowService } from '../../http/connection/slow-services.ts';
import type { RequestSigner } from '../../http/request-signature.ts';
import { type JointStatus, jointStatus } from '../../rules/authorities/joint-status.ts';
import { largestGroup, noMajority, type PanelMember, panelOf } from '../../rules/authorities/panel.ts';
import type { AuthoritiesReader } from '../../rules/authorities/reader.ts';
import { type Documents, singleDocument } from '../../rules/documents/documents.ts';
import type { TradePkg } from '../../rules/market/ports.ts';
import { nameDigest } from '../../rules/membership/confirmed-name.ts';
import { enrolmentBatchMax, type SignedEnrolment } from '../../rules/membership/enrolment.ts';
import type { NameRequest, NameStatus } from '../../rules/membership/name-messages.ts';
import { jointRoleStatus, type RoleRequest, type RoleStatus } from '../../rules/membership/role-requests.ts';
import { type Applicant, type ApplicationStatus, applicantSchema } from '../../rules/messages/pkg-messages.ts';
import type { Network } from '../../rules/network/network-file.ts';
import { ifWritable } from '../../system/atomic-file.ts';
import { responseTimeout } from '../../system/timeout.ts';
import { presentAdmission } from './held-admission.ts';
import type { World } from './world.ts';

interface Options {
  readonly network: Network;
  readonly engine: PairingEngine;
  readonly parameters: PublicParameters;
  readonly documents: Documents;
  readonly applicant: RequestSigner;
  readonly connect: World['authorities'];
  readonly readerAt: (contract: Hex) => AuthoritiesReader;
  /** Fetches a newer network file. Returns undefined if there is none. */
  readonly newerNetwork: () => Promise<Network | undefined>;
  readonly onFaulty?: OnFaultyAuthority | undefined;
}

type StatusRequest = (client: PkgClient, signal: AbortSignal) => Promise<ApplicationStatus>;

/** This document stores the applicant's details, so the application can also be sent to authorities that join later. */
const applicantDocument = singleDocument('applicant', applicantSchema);
/** A request is retried if it fails because the list of authorities is changing. */
const RETRIES_MAX = 2;
const RETRY_MS = 500;

/** `counts` maps each authority's account to the number of this member's pseudonyms that the authority has confirmed. */
const reportedSchema = z.strictObject({ version: z.literal(1), triedAtMs: z.int(), counts: z.record(z.string(), z.int()) });
const reportedDocument = singleDocument('pseudonyms-reported', reportedSchema);
export const reportedDelegatesDocument = singleDocument('delegates-reported', reportedSchema);
/** The timeout and the minimum interval for `report`. Without these limits, an offline authority would delay every command. */
const REPORT_MS = 3000;
const REPORT_INTERVAL_MS = 10 * 60_000;

/** Returns the name with which the member joined, or null if the home (the member's data folder) has not stored it. */
export async function joinedName(documents: Documents): Promise<string | null> {
  return (await documents.load(applicantDocument))?.name ?? null;
}

export class MemberAuthorities implements TradePkg {
  readonly #options: Options;
  readonly #collector: KeyCollector;
  #network: Network;

  constructor(options: Options) {
    this.#options = options;
    this.#network = options.network;
    this.#collector = new KeyCollector(options.engine, options.parameters, options.onFaulty ?? (() => undefined));
  }

  identityKey(keys: PseudonymKeys, identity: string): Promise<IdentityKey> {
    return this.#withCurrent((authorities) => this.#collector.collect(authorities, { keys, identity, offerId: null }));
  }

  datasetKey(keys: PseudonymKeys, identity: string, offerId: bigint): Promise<IdentityKey> {
    return this.#withCurrent((authorities) => this.#collector.collect(authorities, { keys, identity, offerId: offerId.toString() }));
  }

  /** Returns the starting coins that most authorities grant. An authority that is offline counts as granting none. */
  async startingCoins(): Promise<{ wei: string; isAgreed: boolean } | null> {
    const authorities = this.listed();
    const { values } = await authorities.ask((client, _, signal) => client.grantedCoins(this.#options.applicant, signal));
    const granted = [...values.values()].filter((wei) => wei > 0n);
    const same = largestGroup(granted, String);
    return same.length === 0 ? null : { wei: String(same[0]), isAgreed: same.length >= authorities.panel.threshold };
  }

  /** Sends the application to every authority. A majority must answer. Safe to repeat. */
  async apply(person: Applicant): Promise<JointStatus> {
    const { applicant, documents } = this.#options;
    const admission = await collectDecisions(this.listed(), async (client, signal) => {
      await this.#presentAdmission(client, async () => person, signal);
      return client.apply(applicant, person, signal);
    });
    await documents.save(applicantDocument, person);
    return admission;
  }

  /**
   * Returns the details under which this person has applied, or undefined if the authorities know no application.
   * Each authority keeps the roles that its own operator approved, so the result has the roles that any of them has.
   * @throws AppError `SERVICE_UNREACHABLE`
   */
  async knownApplicant(): Promise<Applicant | undefined> {
    const authorities = this.listed();
    const responses = await authorities.ask((client, _, signal) => client.applicant(this.#options.applicant, signal));
    const known = [...responses.values.values()];
    const [person] = largestGroup(known, ({ name, contact }) => JSON.stringify([name, contact]));
    if (person !== undefined) return { ...person, roles: known.reduce((bits, { roles }) => bits | roles, 0) };
    const failure = noMajority(authorities.panel, responses);
    if (failure.code === 'PKG_APPLICATION_UNKNOWN') return undefined;
    throw failure;
  }

  /** Asks for the authorities' decisions, and sends the application to each authority that does not have it yet. */
  async admission(applicationId: Hex): Promise<JointStatus> {
    return collectDecisions(this.listed(), this.#statusRequest(applicationId));
  }

  /** Returns an enrolment with the approved roles for each pseudonym, signed by a majority. @throws AppError `PKG_NOT_APPROVED` */
  enrol(applicationId: Hex, pseudonyms: readonly PseudonymKeys[]): Promise<SignedEnrolment[]> {
    const statusAt = this.#statusRequest(applicationId);
    return this.#withCurrent(async (authorities) => {
      // An authority that has just named the application's id is not asked for it again.
      const ids = new Map<Hex, Hex>();
      const admission = await collectDecisions(authorities, async (client, signal) => {
        const status = await statusAt(client, signal);
        ids.set(client.account, status.applicationId);
        return status;
      });
      const idAt = async (client: PkgClient, signal: AbortSignal) => ids.get(client.account) ?? applicationIdAt(statusAt)(client, signal);
      if (admission.state === 'pending' && admission.needed > 1) throw approvalsNeeded(admission);
      const enrolmentRequests = pseudonyms.map((keys) => ({ keys, roles: admission.roles }));
      return collectEnrolments(authorities, this.#options.applicant, idAt, enrolmentRequests);
    });
  }

  /** Asks every authority for a further role. `undecided` names the companies that have not decided, or have not answered. */
  async askRole(applicationId: Hex, roleRequest: RoleRequest) {
    const authorities = this.listed();
    const { panel } = authorities;
    const statusAt = this.#statusRequest(applicationId);
    const responses = await authorities.ask<RoleStatus>(
      (client, _, signal) => statusAt(client, signal).then(() => client.role(this.#options.applicant, roleRequest, signal)),
      (statuses) => jointRoleStatus(panel, statuses).state === 'approved',
    );
    if (responses.values.size < panel.threshold) throw noMajority(panel, responses);

    const joint = jointRoleStatus(panel, [...responses.values.values()]);
    const undecided = panel.members.filter((member) => (responses.values.get(member)?.state ?? 'pending') === 'pending');
    if (joint.state !== 'pending') return { ...joint, undecided: [] };
    return { ...joint, undecided: undecided.map(({ name }) => name) };
  }

  /** Stores the roles for which the member applies to authorities that join later. */
  async setRoles(roles: number): Promise<void> {
    const { documents } = this.#options;
    const person = await documents.load(applicantDocument);
    if (person !== undefined) await documents.save(applicantDocument, { ...person, roles });
  }

  /** Returns the revocation of one of the member's pseudonyms, signed by a majority of the authorities. */
  revocation(applicationId: Hex, keys: PseudonymKeys): Promise<Hex> {
    const idAt = applicationIdAt(this.#statusRequest(applicationId));
    return this.#withCurrent((authorities) => collectRevocation(authorities, this.#options.applicant, idAt, keys));
  }

  /**
   * Asks the authorities to confirm a name for one of the member's pseudonyms.
   * An authority whose account is in `signatures` is not asked again.
   */
  async askName(
    applicationId: Hex,
    keys: PseudonymKeys,
    { name, signatures }: { readonly name: string; readonly signatures: Readonly<Record<string, Hex>> },
    step: NameRequest['step'],
  ) {
    const { applicant } = this.#options;
    const authorities = this.listed();
    const statusAt = this.#statusRequest(applicationId);
    const claim = { pseudonym: keys.account.address, name };
    const digest = nameDigest(this.#network, claim);

    const askOne = async (client: PkgClient, { account }: PanelMember, signal: AbortSignal): Promise<NameStatus> => {
      if (account in signatures) return { state: 'confirmed', reason: '', signature: null };
      const { applicationId: id, state, roles } = await statusAt(client, signal);
      if (state !== 'approved') return { state: state === 'pending' ? state : 'refused', reason: '', signature: null };
      const ask = () => client.name(applicant, { ...claim, applicationId: id, step }, digest, signal);
      return ask().catch(async (error: unknown) => {
        if (!isAppError(error, 'PKG_PSEUDONYM_NOT_YOURS')) throw error;
        await client.enrol(applicant, id, [{ keys, roles }], { signal });
        return ask();
      });
    };

    // Wait for every authority instead of only a majority, because spare signatures keep the name valid when an authority leaves.
    return { panel: authorities.panel, ...(await authorities.ask(askOne, () => false)) };
  }

  /**
   * Sends the member's first `count` pseudonyms to each authority that has not confirmed all of them yet.
   * If the request to an authority fails, a later call of this method repeats the request. `document` stores the progress.
   */
  async report(
    applicationId: Hex,
    count: number,
    keysOf: (index: number) => PseudonymKeys,
    nowMs: number,
    document = reportedDocument,
  ): Promise<void> {
    const { applicant, documents } = this.#options;
    const authorities = this.listed();
    if (authorities.panel.size === 1) return;
    const stored = await documents.load(document);
    const counts: Record<string, number> = stored?.counts ?? {};
    const isComplete = authorities.panel.members.every(({ account }) => (counts[account] ?? 0) >= count);
    if (isComplete || Math.abs(nowMs - (stored?.triedAtMs ?? 0)) < REPORT_INTERVAL_MS) return;

    const statusAt = this.#statusRequest(applicationId);
    const signal = responseTimeout(REPORT_MS);
    const ended = new AbortController();
    const reportTo = async (member: PanelMember) => {
      const client = authorities.clientOf(member);
      client.giveUpIfSilent(ended.signal);
      for (let first = counts[member.account] ?? 0; first < count; first += enrolmentBatchMax) {
        const { applicationId: id, state, roles } = await statusAt(client, signal);
        if (state !== 'approved') return;
        const batch = Array.from({ length: Math.min(count - first, enrolmentBatchMax) }, (_, at) => ({ keys: keysOf(first + at), roles }));
        await client.enrol(applicant, id, batch, { signal });
        counts[member.account] = first + batch.length;
      }
    };

    const reportOrTell = (member: PanelMember) =>
      reportTo(member).catch((error: unknown) => {
        if (error === signal.reason || isTimeout(error))
          notifySlowService(say`${member.name} did not answer in time, and lacks your new pseudonyms. Vouchsafe sends them again later.`);
        else if (!isAppError(error)) throw error;
      });

    await Promise.all(authorities.panel.members.map(reportOrTell)).finally(() => ended.abort());
    await ifWritable(() => documents.save(document, { version: 1, triedAtMs: nowMs, counts }));
  }

  /**
   * Presents the advance approval from the member's invitation, if the home still holds one.
   * This runs before each request about the application, because the inviting authority may have missed the first attempt.
   */
  #presentAdmission(client: PkgClient, details: () => Promise<Applicant | undefined>, signal: AbortSignal): Promise<void> {
    const { applicant, documents } = this.#options;
    return presentAdmission(documents, client, { network: this.#network, applicant, details, signal });
  }

  /**
   * Returns a function that asks one authority for the application's status.
   * If that authority lacks the application, the function submits it.
   */
  #statusRequest(applicationId: Hex): StatusRequest {
    const { applicant } = this.#options;
    let details: Promise<Applicant | undefined> | undefined;
    return async (client, signal) => {
      await this.#presentAdmission(client, () => this.#details(), signal);
      try {
        return await client.application(applicant, applicationId, signal);
      } catch (error) {
        if (!isAppError(error, 'PKG_APPLICATION_UNKNOWN')) throw error;
        details ??= this.#details();
        const person = await details;
        if (person === undefined) throw error;
        return client.apply(applicant, person, signal);
      }
    };
  }

  /**
   * Returns the applicant's details. The first release did not store them in the member's home.
   * If the home lacks the details, this method fetches them from the authority that was originally the network's only PKG.
   */
  async #details(): Promise<Applicant | undefined> {
    const { applicant, documents } = this.#options;
    const stored = await documents.load(applicantDocument);
    const authorities = this.listed();
    const pkg = authorities.panel.members.find(({ account }) => account === this.#network.earlier?.enrolmentAddress);
    if (stored !== undefined || pkg === undefined) return stored;
    const person = await authorities.clientOf(pkg).applicant(applicant);
    await documents.save(applicantDocument, person);
    return person;
  }

  /** Returns the authorities that the network file lists. It does not read the chain, so a person can apply while that is offline. */
  listed(): PanelClient {
    return this.#options.connect(this.#network, panelOf(this.#network, null));
  }

  /** Returns the authorities that the chain currently lists. */
  current(): Promise<PanelClient> {
    return this.#withCurrent(async (authorities) => authorities);
  }

  /** Runs `work` with the authorities that the chain currently lists. */
  async #withCurrent<Result>(work: (authorities: PanelClient) => Promise<Result>): Promise<Result> {
    for (let retries = 0; ; retries++) {
      const contract = this.#network.authorities?.contract;
      const state = contract === undefined ? null : await this.#options.readerAt(contract).state({ skipsTime: true });
      const { members, size } = panelOf(this.#network, state);
      if (members.length < size) await this.#refreshNetwork();
      try {
        return await work(this.#options.connect(this.#network, panelOf(this.#network, state)));
      } catch (error) {
        if (retries === RETRIES_MAX || !isAppError(error)) throw error;
        if (!error.data.isChanging && error.code !== 'AUTHORITY_SHARE_MISSING' && error.code !== 'PKG_UPDATE_NEEDED') throw error;
        await delay(RETRY_MS);
        await this.#refreshNetwork();
      }
    }
  }

  async #refreshNetwork(): Promise<void> {
    this.#network = (await this.#options.newerNetwork()) ?? this.#network;
  }
}

/** Returns a function that asks one authority for the id under which it has the application. */
function applicationIdAt(statusAt: StatusRequest) {
  return async (client: PkgClient, signal: AbortSignal) => (await statusAt(client, signal)).applicationId;
}

/** Asks the authorities for their decisions, and combines them. */
async function collectDecisions(authorities: PanelClient, statusAt: StatusRequest): Promise<JointStatus> {
  const { panel } = authorities;
  const responses = await authorities.ask(
    (client, _, signal) => statusAt(client, signal),
    (statuses) => {
      if (statuses.length < panel.threshold) return false;
      const joint = jointStatus(panel, statuses);
      // Keep waiting while some authority has approved a role that lacks a majority, because a slow authority may complete that majority.
      return joint.state !== 'pending' && statuses.every(({ state, roles }) => state !== 'approved' || (roles & ~joint.roles) === 0);
    },
  );
  if (responses.values.size < panel.threshold) throw noMajority(panel, responses);
  const companies = panel.members.map((member) => ({ name: member.name, state: responses.values.get(member)?.state ?? null }));
  return { ...jointStatus(panel, [...responses.values.values()]), needed: panel.threshold, companies };
}

function approvalsNeeded({ needed, companies }: JointStatus): AppError {
  const names = companies.flatMap(({ name, state }) => (state === 'approved' ? [] : [name]));
  return new AppError('PKG_NOT_APPROVED', {
    what: say`${needed} companies must approve your application for the same role. No approval came from: ${names.join(', ')}.`,
    consequence: 'No pseudonym was enrolled.',
    remedy: 'Ask the operators at these companies to approve your membership application, then repeat the step.',
  });
}

/**
 * The HTTP client for a PKG (private key generator), the service that admits members and issues their decryption keys
 * (docs/spec/formats-http.md, "PKG over HTTP"). Each company that operates the network runs one, which is also called its authority.
 * The PKG also signs enrolments, which state that a pseudonym (a blockchain account) belongs to a known member.
 * The client verifies the enrolments that it receives.
 */

import { TypedDataEncoder, Wallet } from 'ethers';
import type { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { decodedOrNothing } from '../../base/codec.ts';
import type { Clock, Random } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import type { IdentityKey } from '../../crypto/scheme-algebra.ts';
import { decodeIdentityKey } from '../../crypto/scheme-encodings.ts';
import type { Destination } from '../http/connection/outgoing.ts';
import { ServiceConnection } from '../http/connection/service-connection.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import { grantedCoinsSchema } from '../rules/authorities/approvals.ts';
import { signerOf } from '../rules/authorities/calls.ts';
import { type KeyPartRequest, type KeyPartResponse, keyPartResponseSchema } from '../rules/authorities/key-part-messages.ts';
import { entityRolesAll } from '../rules/chain/chain-reader.ts';
import { AccountKey } from '../rules/chain/signatures.ts';
import { complaintReceiptSchema, type JudgementResponse, judgementResponseSchema, tradeMessagesVersion } from '../rules/market/messages.ts';
import { type AdmissionOutcome, admissionCheckResultSchema, admissionOutcomeSchema } from '../rules/membership/admission-messages.ts';
import type { AdmissionProof } from '../rules/membership/admission-proof.ts';
import {
  contractDomain,
  enrolmentTypes,
  type Pseudonym,
  possessionTypes,
  revocationTypes,
  type SignedEnrolment,
} from '../rules/membership/enrolment.ts';
import { type NameRequest, type NameStatus, nameStatusSchema } from '../rules/membership/name-messages.ts';
import { type RoleRequest, type RoleStatus, roleStatusSchema } from '../rules/membership/role-requests.ts';
import {
  type Applicant,
  type ApplicationList,
  type ApplicationStatus,
  applicantSchema,
  applicationListSchema,
  applicationStatusSchema,
  type DecisionRequest,
  enrolmentsResponseSchema,
  ownRevocationResponseSchema,
  type PkgInfo,
  type PseudonymList,
  pkgInfoSchema,
  pkgMessagesVersion,
  pseudonymListSchema,
  type RevocationList,
  revocationListSchema,
} from '../rules/messages/pkg-messages.ts';

interface PkgClientOptions extends Destination {
  /** The trusted values from the network file. */
  readonly network: { readonly chainId: bigint; readonly entityRegistry: Hex; readonly enrolmentAddress: Hex };
  readonly clock: Clock;
  readonly random: Random;
  readonly timeoutMs?: number;
  /** The company's name, for use in error messages. Set it only if the network has several authorities. */
  readonly company?: string | undefined;
}

export class PkgClient {
  readonly #connection: ServiceConnection;
  readonly #network: PkgClientOptions['network'];

  constructor(options: PkgClientOptions) {
    const { url, authority, clock, random, timeoutMs, network, company } = options;
    this.#network = network;
    const serviceName = company === undefined ? say`operator's service` : say`operator's service (${company})`;
    this.#connection = new ServiceConnection({ url, authority, serviceName, clock, random, timeoutMs });
  }

  get account(): Hex {
    return this.#network.enrolmentAddress;
  }

  async info(signal?: AbortSignal, { checksProtocol = false } = {}): Promise<PkgInfo> {
    return this.#connection.requestJson({ method: 'GET', path: '/v1/info', signal, checksProtocol }, pkgInfoSchema);
  }

  giveUpIfSilent(signal: AbortSignal): void {
    this.#connection.giveUpIfSilent(signal);
  }

  /** Succeeds if the authority answers with our protocol number. {@link info} does not show that, because every version may read it. */
  async ping(signal: AbortSignal): Promise<void> {
    await this.#connection.request({ method: 'GET', path: '/v3/info', signal });
  }

  /** Submits an application for membership. It is safe to repeat this call. `applicant` signs with the key created for this application. */
  async apply(applicant: RequestSigner, application: Applicant, signal?: AbortSignal): Promise<ApplicationStatus> {
    return this.#post(applicant, '/v1/applications', { version: pkgMessagesVersion, ...application }, applicationStatusSchema, signal);
  }

  /** Applies for membership with an admission, the operator's approval in advance. If it is refused, no application is stored. */
  async applyWithAdmission(
    signer: RequestSigner,
    applicant: Applicant,
    proof: AdmissionProof,
    signal?: AbortSignal,
  ): Promise<AdmissionOutcome> {
    const value = { version: 3, applicant, ...proof };
    return (await this.#post(signer, '/v3/admission-uses', value, admissionOutcomeSchema, signal)).outcome;
  }

  /** Asks whether somebody has joined with the admission that has this public key. */
  async isAdmissionUsed(key: Hex): Promise<boolean> {
    const request = { method: 'POST', path: '/v3/admission-checks', value: { version: 3, key } };
    return (await this.#connection.requestJson(request, admissionCheckResultSchema)).isUsed;
  }

  async application(applicant: RequestSigner, applicationId: Hex, signal?: AbortSignal): Promise<ApplicationStatus> {
    return this.#connection.requestJson(
      { method: 'GET', path: `/v1/applications/${applicationId}`, signer: applicant, signal },
      applicationStatusSchema,
    );
  }

  /** Returns the details that the signer gave in their application for membership. */
  async applicant(signer: RequestSigner, signal?: AbortSignal): Promise<Applicant> {
    return this.#connection.requestJson({ method: 'GET', path: '/v3/applicant', signer, ...(signal && { signal }) }, applicantSchema);
  }

  /** Lists all applications with the applicants' real names. Only the operator may call this. */
  async applications(operator: RequestSigner): Promise<ApplicationList['applications']> {
    const request = { method: 'GET', path: '/v1/applications', signer: operator, responseBytesMax: 32 << 20 };
    return (await this.#connection.requestJson(request, applicationListSchema)).applications;
  }

  async decide(operator: RequestSigner, applicationId: Hex, decision: Omit<DecisionRequest, 'version'>): Promise<ApplicationStatus> {
    const value = { version: pkgMessagesVersion, ...decision };
    return this.#post(operator, `/v1/applications/${applicationId}/decision`, value, applicationStatusSchema);
  }

  /** Returns a map from each member's application id to that member's pseudonyms. Only the operator may call this. */
  async pseudonyms(operator: RequestSigner): Promise<PseudonymList['pseudonyms']> {
    const request = { method: 'GET', path: '/v2/pseudonyms', signer: operator, responseBytesMax: 32 << 20 };
    return (await this.#connection.requestJson(request, pseudonymListSchema)).pseudonyms;
  }

  /**
   * Returns a signed revocation for each pseudonym of each revoked member. The caller can send these revocations to the chain.
   * Only the operator may call this.
   */
  async revocations(operator: RequestSigner): Promise<RevocationList['revocations']> {
    const request = { method: 'GET', path: '/v1/revocations', signer: operator, responseBytesMax: 32 << 20 };
    return (await this.#connection.requestJson(request, revocationListSchema)).revocations;
  }

  /** Gives the judge a buyer's complaint about a sale. It succeeds once the judge has stored it. Safe to repeat. */
  async complain(offerId: bigint, box: Hex, signal?: AbortSignal): Promise<void> {
    const value = { version: 3, offerId: String(offerId), box };
    await this.#connection.requestJson({ method: 'POST', path: '/v3/complaints', value, signal }, complaintReceiptSchema);
  }

  /** Returns the judge's findings on an offer. Returns null while the judge is still checking. Only the operator may call this. */
  async judgement(operator: RequestSigner, offerId: bigint, decide: boolean): Promise<JudgementResponse['judgement']> {
    const value = { version: tradeMessagesVersion, offerId: offerId.toString(), decide };
    return (await this.#post(operator, '/v2/judgements', value, judgementResponseSchema)).judgement;
  }

  /**
   * Enrols new pseudonyms. The request proves that the applicant holds the private key of each pseudonym's account.
   * This method then checks that the PKG's enrolment account has signed exactly the requested pseudonyms.
   * @throws AppError `PKG_ENROLMENT_INVALID`, `PKG_*`
   */
  async enrol(
    applicant: RequestSigner,
    applicationId: Hex,
    pseudonyms: readonly { readonly keys: PseudonymKeys; readonly roles: number }[],
    { expiry, signal }: { readonly expiry?: number | undefined; readonly signal?: AbortSignal } = {},
  ): Promise<SignedEnrolment[]> {
    const requestedPseudonyms = await Promise.all(pseudonyms.map(({ keys, roles }) => this.#proven(applicant, keys, roles)));
    const value = { version: pkgMessagesVersion, applicationId, pseudonyms: requestedPseudonyms, expiry };
    const { enrolments } = await this.#post(applicant, '/v1/enrolments', value, enrolmentsResponseSchema, signal);
    const good =
      enrolments.length === requestedPseudonyms.length &&
      enrolments.every((entry, position) => this.#isEnrolmentOf(entry, requestedPseudonyms[position]));
    if (good) return enrolments;
    throw new AppError('PKG_ENROLMENT_INVALID', {
      what: "The operator's service sent an invalid registration. The registration does not match the requested account (pseudonym), or lacks the network's signature.",
      consequence: 'It was not used and not sent to the chain.',
      remedy: 'Check that your network file and this service belong to the same network. If they do, tell the operator of the network.',
    });
  }

  /**
   * Returns this authority's signature of the revocation of one of the applicant's pseudonyms.
   * @throws AppError `PKG_REVOCATION_INVALID`, `PKG_*`
   */
  async revocation(applicant: RequestSigner, applicationId: Hex, keys: PseudonymKeys, signal?: AbortSignal): Promise<Hex> {
    const { chainId, entityRegistry, enrolmentAddress } = this.#network;
    const value = { version: pkgMessagesVersion, applicationId, pseudonym: await this.#proven(applicant, keys, entityRolesAll) };
    const { signature } = await this.#post(applicant, '/v3/own-revocations', value, ownRevocationResponseSchema, signal);
    const digest = TypedDataEncoder.hash(contractDomain(chainId, entityRegistry), revocationTypes, { pseudonym: keys.account.address });
    if (signerOf(digest as Hex, signature) === enrolmentAddress) return signature;
    throw new AppError('PKG_REVOCATION_INVALID', {
      what: "The operator's service sent a revocation with an invalid signature.",
      consequence: 'It was not used and not sent to the chain.',
      remedy: 'Check that your network file and this service belong to the same network. If they do, tell the operator of the network.',
    });
  }

  /**
   * Asks the authority to confirm the member's name. If it returns a signature, checks that this authority has signed `digest`.
   * @throws AppError `NAME_*`, `PKG_*`
   */
  async name(applicant: RequestSigner, nameRequest: NameRequest, digest: Hex, signal?: AbortSignal): Promise<NameStatus> {
    const value = { version: 3, ...nameRequest };
    const status = await this.#post(applicant, '/v3/names', value, nameStatusSchema, signal);
    // Drop a signature that we did not ask for. Otherwise a single authority could make the member's program treat the name as final.
    if (nameRequest.step !== 'sign' || status.signature === null) return { ...status, signature: null };
    if (signerOf(digest, status.signature) === this.#network.enrolmentAddress) return status;
    throw new AppError('PKG_NAME_INVALID', {
      what: "The operator's service sent an invalid signature for the name.",
      consequence: 'Nothing was published.',
      remedy: 'Check that your network file and this service belong to the same network. If they do, tell the operator of the network.',
    });
  }

  /** Asks for a further role, and returns the decision so far. @throws AppError `PKG_*` */
  async role(applicant: RequestSigner, roleRequest: RoleRequest, signal?: AbortSignal): Promise<RoleStatus> {
    const value = { version: 3, ...roleRequest };
    return this.#post(applicant, '/v3/roles', value, roleStatusSchema, signal);
  }

  /** Returns the starting coins that this authority's operator has granted to the applicant, in wei. */
  async grantedCoins(applicant: RequestSigner, signal?: AbortSignal): Promise<bigint> {
    const request = { method: 'GET', path: '/v3/granted-coins', signer: applicant, signal };
    return BigInt((await this.#connection.requestJson(request, grantedCoinsSchema)).wei);
  }

  /** Returns a pseudonym with the proof that the applicant holds the private key of its account. */
  async #proven(applicant: RequestSigner, keys: PseudonymKeys, roles: number): Promise<Pseudonym & { possession: Hex }> {
    const pseudonym: Pseudonym = {
      pseudonym: keys.account.address,
      requestKey: toHex(keys.requestKey.publicKey),
      messageKey: toHex(keys.messageKey.publicKey),
      roles,
    };
    const possession = await new Wallet(new AccountKey(keys.account.privateKey)).signTypedData(
      contractDomain(this.#network.chainId, this.#network.entityRegistry),
      possessionTypes,
      { ...pseudonym, applicant: toHex(applicant.key.publicKey) },
    );
    return { ...pseudonym, possession: possession as Hex };
  }

  #isEnrolmentOf({ enrolment, signature }: SignedEnrolment, wanted: Pseudonym | undefined): boolean {
    if (wanted === undefined) return false;
    const { chainId, entityRegistry, enrolmentAddress } = this.#network;
    const same = (['pseudonym', 'requestKey', 'messageKey', 'roles'] as const).every((field) => enrolment[field] === wanted[field]);
    if (!same || enrolment.secretCommitment !== '0') return false;
    const digest = TypedDataEncoder.hash(contractDomain(chainId, entityRegistry), enrolmentTypes, enrolment) as Hex;
    return signerOf(digest, signature) === enrolmentAddress;
  }

  /** Asks for this authority's part of a key. The caller decrypts and checks the part. */
  async keyPart(signer: RequestSigner, value: KeyPartRequest, signal?: AbortSignal): Promise<KeyPartResponse> {
    return this.#post(signer, '/v3/key-parts', value, keyPartResponseSchema, signal);
  }

  #post<Value>(signer: RequestSigner, path: string, value: object, schema: z.ZodType<Value>, signal?: AbortSignal): Promise<Value> {
    return this.#connection.requestJson({ method: 'POST', path, value, signer, signal }, schema);
  }
}

export function keyInvalid(): AppError {
  return new AppError('PKG_KEY_INVALID', {
    what: "The operator's service sent a wrong key. The key does not match the requested identity and the public parameters of the network.",
    consequence: 'It was thrown away; no money was put at risk.',
    remedy: 'Try again. If the error repeats, the service is using the wrong master secret. Tell the operator of the network.',
  });
}

/** Decodes a key or a key part. Returns null if it is malformed. */
export function decodedKey(engine: PairingEngine, bytes: Uint8Array): IdentityKey | null {
  return decodedOrNothing(() => decodeIdentityKey(engine, bytes)) ?? null;
}

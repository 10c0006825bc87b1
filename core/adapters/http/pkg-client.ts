/** A client of the PKG (docs/formats.md, "PKG over HTTP"). The client verifies the enrolments and keys that it receives. */
import { verifyTypedData, Wallet } from 'ethers';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, isHex, toHex } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import type { Clock, Random } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import { encodeSourceContext, type SourceContext } from '../../crypto/context.ts';
import { checkIdentityKey, isEncapsulationOf } from '../../crypto/identity-encryption.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { openBox } from '../../crypto/message-box.ts';
import type { GtElement, PairingEngine } from '../../crypto/pairing-engine.ts';
import type { Header, IdentityKey, PublicParameters } from '../../crypto/scheme-algebra.ts';
import { decodeIdentityKey, encodeHeader } from '../../crypto/scheme-encodings.ts';
import { keyOf } from '../../crypto/scheme-hashes.ts';
import { contractDomain, enrolmentTypes, type Pseudonym, possessionTypes, type SignedEnrolment } from '../../sharing/enrolment.ts';
import {
  type ApplicationList,
  type ApplicationRequest,
  type ApplicationStatus,
  applicationListSchema,
  applicationStatusSchema,
  type DecisionRequest,
  enrolmentsAnswerSchema,
  identityKeyAnswerSchema,
  identityKeyLabel,
  type PkgInfo,
  type PseudonymList,
  pkgInfoSchema,
  pkgMessagesVersion,
  pseudonymListSchema,
  type RevocationList,
  revocationListSchema,
} from '../../sharing/pkg-messages.ts';
import {
  type ComparisonAnswer,
  comparisonAnswerSchema,
  type JudgementAnswer,
  judgementAnswerSchema,
  openingAnswerSchema,
  openingLabel,
  tradeMessagesVersion,
} from '../../sharing/trade/messages.ts';
import type { Destination } from './outgoing.ts';
import { pseudonymSigner, type RequestSigner } from './request-signature.ts';
import { ServiceConnection } from './service-connection.ts';

interface PkgClientOptions extends Destination {
  /** Values that the network file pins. */
  readonly network: { readonly chainId: bigint; readonly entityRegistry: Hex; readonly enrolmentAddress: Hex };
  readonly clock: Clock;
  readonly random: Random;
  readonly timeoutMs?: number;
}

export class PkgClient {
  readonly #connection: ServiceConnection;
  readonly #network: PkgClientOptions['network'];

  constructor(options: PkgClientOptions) {
    const { url, authority, clock, random, timeoutMs, network } = options;
    this.#network = network;
    this.#connection = new ServiceConnection({
      url,
      authority,
      serviceName: say`PKG`,
      clock,
      random,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });
  }

  async info(): Promise<PkgInfo> {
    return this.#connection.requestJson({ method: 'GET', path: '/v1/info' }, pkgInfoSchema);
  }

  /** Submits an application. Safe to repeat. `applicant` signs with the application's own key. */
  async apply(applicant: RequestSigner, application: Omit<ApplicationRequest, 'version'>): Promise<ApplicationStatus> {
    return this.#connection.requestJson(
      { method: 'POST', path: '/v1/applications', value: { version: pkgMessagesVersion, ...application }, signer: applicant },
      applicationStatusSchema,
    );
  }

  async application(applicant: RequestSigner, applicationId: Hex): Promise<ApplicationStatus> {
    return this.#connection.requestJson(
      { method: 'GET', path: `/v1/applications/${applicationId}`, signer: applicant },
      applicationStatusSchema,
    );
  }

  /** Lists all applications with the applicants' real names. Only the operator may call this. */
  async applications(operator: RequestSigner): Promise<ApplicationList['applications']> {
    const request = { method: 'GET', path: '/v1/applications', signer: operator, answerBytesMax: 32 << 20 };
    return (await this.#connection.requestJson(request, applicationListSchema)).applications;
  }

  /** Sends the operator's decision on an application. */
  async decide(operator: RequestSigner, applicationId: Hex, decision: Omit<DecisionRequest, 'version'>): Promise<ApplicationStatus> {
    return this.#connection.requestJson(
      {
        method: 'POST',
        path: `/v1/applications/${applicationId}/decision`,
        value: { version: pkgMessagesVersion, ...decision },
        signer: operator,
      },
      applicationStatusSchema,
    );
  }

  /** Lists each member's pseudonyms by application id. Only the operator may call this. */
  async pseudonyms(operator: RequestSigner): Promise<PseudonymList['pseudonyms']> {
    const request = { method: 'GET', path: '/v2/pseudonyms', signer: operator, answerBytesMax: 32 << 20 };
    return (await this.#connection.requestJson(request, pseudonymListSchema)).pseudonyms;
  }

  /** Returns signed revocations for all pseudonyms of revoked members, ready to submit to the chain. Only the operator may call this. */
  async revocations(operator: RequestSigner): Promise<RevocationList['revocations']> {
    const request = { method: 'GET', path: '/v1/revocations', signer: operator, answerBytesMax: 32 << 20 };
    return (await this.#connection.requestJson(request, revocationListSchema)).revocations;
  }

  /** Returns how much two datasets have in common, or null while the comparison runs. Only the operator may call this. */
  async comparison(operator: RequestSigner, datasets: readonly [Hex, Hex]): Promise<ComparisonAnswer['comparison']> {
    const value = { version: tradeMessagesVersion, datasets };
    const request = { method: 'POST', path: '/v2/comparisons', value, signer: operator };
    return (await this.#connection.requestJson(request, comparisonAnswerSchema)).comparison;
  }

  /** Returns the judgement of an offer, or null while it is in progress. Only the operator may call this. */
  async judgement(operator: RequestSigner, offerId: bigint, decide: boolean): Promise<JudgementAnswer['judgement']> {
    const value = { version: tradeMessagesVersion, offerId: offerId.toString(), decide };
    const request = { method: 'POST', path: '/v2/judgements', value, signer: operator };
    return (await this.#connection.requestJson(request, judgementAnswerSchema)).judgement;
  }

  /**
   * Enrols fresh pseudonyms, proving possession of each chain key. Checks that the enrolment account signed exactly these pseudonyms.
   * @throws AppError `PKG_ENROLMENT_INVALID`, `PKG_*`
   */
  async enrol(
    applicant: RequestSigner,
    applicationId: Hex,
    pseudonyms: readonly { readonly keys: PseudonymKeys; readonly roles: number }[],
  ): Promise<SignedEnrolment[]> {
    const applicantKey = toHex(applicant.key.publicKey);
    const { chainId, entityRegistry } = this.#network;
    const wanted: (Pseudonym & { possession: Hex })[] = [];
    for (const { keys, roles } of pseudonyms) {
      const pseudonym: Pseudonym = {
        pseudonym: keys.account.address,
        requestKey: toHex(keys.requestKey.publicKey),
        messageKey: toHex(keys.messageKey.publicKey),
        roles,
      };
      const possession = await new Wallet(toHex(keys.account.privateKey)).signTypedData(
        contractDomain(chainId, entityRegistry),
        possessionTypes,
        {
          ...pseudonym,
          applicant: applicantKey,
        },
      );
      wanted.push({ ...pseudonym, possession: possession as Hex });
    }
    const { enrolments } = await this.#connection.requestJson(
      {
        method: 'POST',
        path: '/v1/enrolments',
        value: { version: pkgMessagesVersion, applicationId, pseudonyms: wanted },
        signer: applicant,
      },
      enrolmentsAnswerSchema,
    );
    const good = enrolments.length === wanted.length && enrolments.every((entry, position) => this.#isEnrolmentOf(entry, wanted[position]));
    if (good) return enrolments;
    throw new AppError('PKG_ENROLMENT_INVALID', {
      what: "An enrolment from the PKG is not for the pseudonym asked for, or not signed by the network's enrolment account.",
      consequence: 'It was not used and not sent to the chain.',
      remedy: 'Check that the network file belongs to this PKG. If it does, tell the operator of the network.',
    });
  }

  #isEnrolmentOf(entry: SignedEnrolment, wanted: Pseudonym | undefined): boolean {
    const { enrolment, signature } = entry;
    if (wanted === undefined) return false;
    const { chainId, entityRegistry, enrolmentAddress } = this.#network;
    const same = (['pseudonym', 'requestKey', 'messageKey', 'roles'] as const).every((field) => enrolment[field] === wanted[field]);
    try {
      const signer = verifyTypedData(contractDomain(chainId, entityRegistry), enrolmentTypes, enrolment, signature);
      return same && signer.toLowerCase() === enrolmentAddress;
    } catch {
      return false; // ethers throws on a malformed signature
    }
  }

  /**
   * Fetches the key of an identity that the pseudonym owns on chain, and checks the key against the public parameters.
   * @throws AppError `PKG_KEY_INVALID`, `PKG_IDENTITY_*`, `REQUEST_*`, `SERVICE_*`
   */
  async identityKey(
    keys: PseudonymKeys,
    identity: string,
    scheme: { readonly engine: PairingEngine; readonly parameters: PublicParameters },
  ): Promise<IdentityKey> {
    const answer = await this.#connection.requestJson(
      { method: 'POST', path: '/v1/identity-keys', value: { version: pkgMessagesVersion, identity }, signer: pseudonymSigner(keys) },
      identityKeyAnswerSchema,
    );
    const plaintext =
      answer.identity === identity && isHex(answer.box)
        ? await openBox(keys.messageKey, identityKeyLabel(identity), fromHex(answer.box))
        : null;
    const key = plaintext === null ? null : decodedKey(scheme.engine, plaintext);
    if (key !== null && checkIdentityKey(scheme.engine, scheme.parameters, identity, key)) return key;
    throw keyInvalid();
  }

  /**
   * Asks the PKG to open a sold offer's header, and returns the verified data-encryption key.
   * @throws AppError `PKG_KEY_INVALID`, `PKG_*`
   */
  async opening(
    keys: PseudonymKeys,
    offerId: bigint,
    header: Header,
    context: SourceContext,
    { engine, parameters }: { readonly engine: PairingEngine; readonly parameters: PublicParameters },
  ): Promise<Uint8Array> {
    const encoded = encodeSourceContext(context);
    const value = {
      version: tradeMessagesVersion,
      offerId: offerId.toString(),
      header: toHex(encodeHeader(engine, header)),
      context: toHex(encoded),
    };
    const { box } = await this.#connection.requestJson(
      { method: 'POST', path: '/v2/openings', value, signer: pseudonymSigner(keys) },
      openingAnswerSchema,
    );
    const plaintext = await openBox(keys.messageKey, openingLabel(offerId), fromHex(box));
    const element = plaintext === null ? null : decodedElement(engine, plaintext);
    if (element !== null && isEncapsulationOf(engine, parameters, context.ownerIdentity, element, encoded, header))
      return keyOf(engine, element, encoded);
    throw keyInvalid();
  }
}

function keyInvalid(): AppError {
  return new AppError('PKG_KEY_INVALID', {
    what: 'The key from the PKG does not match this identity and the public parameters of the network.',
    consequence: 'It was thrown away; no money was put at risk.',
    remedy: 'Ask again. If this repeats, the PKG runs with another master secret: tell the operator of the network.',
  });
}

function decodedElement(engine: PairingEngine, bytes: Uint8Array): GtElement | null {
  try {
    return engine.decodeGt(bytes);
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

function decodedKey(engine: PairingEngine, bytes: Uint8Array): IdentityKey | null {
  try {
    return decodeIdentityKey(engine, bytes);
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

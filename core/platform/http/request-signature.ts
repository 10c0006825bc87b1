/**
 * Signs and verifies requests (docs/spec/formats-http.md, "Signed requests").
 * We use RFC 9421 with Ed25519, and the Content-Digest of RFC 9530.
 * Invariant: the signed parts of a request are exactly the components listed in docs/spec/formats-http.md.
 * One component is the target host (`@authority`). A service that receives a request therefore cannot replay it to another service.
 */
import { createHash } from 'node:crypto';
import { httpbis } from 'http-message-signatures';
import { isInnerList, parseDictionary } from 'structured-headers';
import { AppError } from '../../base/app-error.ts';
import { fromHex, type Hex, isHex, toHex } from '../../base/bytes.ts';
import type { Clock, Random } from '../../base/ports.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { type RequestKey, signWithRequestKey, verifyRequestSignature } from '../../crypto/request-key.ts';

/** The maximum difference between a signature's `created` time and the service's clock, in either direction. */
export const signatureWindowMs = 5 * 60 * 1000;
const nonceBytes = 16;
const signatureTag = 'vouchsafe';
const signatureLabel = 'vouchsafe';
/** Headers that change what a request does. If a request has any of these headers, they are included in its signature. */
const coveredFields = ['content-digest', 'upload-offset', 'upload-length', 'upload-metadata', 'range'] as const;
const parameterNames = ['created', 'nonce', 'keyid', 'tag'] as const;

export interface RequestSigner {
  /**
   * Identifies the signer. A member signs as a pseudonym, one of its blockchain accounts, and the id is that account's address (20 bytes).
   * For an applicant for membership, an operator or an authority (key service), the id is the public key (32 bytes).
   */
  readonly keyId: Hex;
  readonly key: RequestKey;
}

/** Returns a signer that uses the pseudonym's request key. The key id is the pseudonym's address. */
export function pseudonymSigner(keys: Pick<PseudonymKeys, 'account' | 'requestKey'>): RequestSigner {
  return { keyId: keys.account.address, key: keys.requestKey };
}

/** Returns a signer for an applicant, an operator or an authority. The key id is the signer's public key. */
export function keySigner(key: RequestKey): RequestSigner {
  return { keyId: toHex(key.publicKey), key };
}

/** The signed parts of a request. Header names are in lower case. */
export interface SignableRequest {
  readonly method: string;
  /** An absolute URL without a query. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
}

/** The parameters of a signature that is not verified yet. */
interface SignatureClaim {
  readonly keyId: Hex;
  readonly nonce: string;
  readonly createdMs: number;
}

function contentDigest(body: Uint8Array): string {
  return `sha-256=:${createHash('sha256').update(body).digest('base64')}:`;
}

function componentsOf(headers: Readonly<Record<string, string>>): string[] {
  return ['@method', '@authority', '@path', ...coveredFields.filter((field) => headers[field] !== undefined)];
}

/** Returns the request's headers with the signature added. If the request has a body, the result also contains the body's digest. */
export async function signRequest(
  request: SignableRequest,
  signer: RequestSigner,
  clock: Clock,
  random: Random,
): Promise<Record<string, string>> {
  const headers: Record<string, string> = { ...request.headers };
  if (request.body.length > 0) headers['content-digest'] = contentDigest(request.body);
  const signed = await httpbis.signMessage(
    {
      name: signatureLabel,
      key: { id: signer.keyId, sign: async (base) => Buffer.from(signWithRequestKey(signer.key, base)) },
      fields: componentsOf(headers),
      params: [...parameterNames],
      paramValues: { created: new Date(clock.nowMs()), nonce: toHex(random.bytes(nonceBytes)).slice(2), tag: signatureTag },
    },
    { method: request.method, url: request.url, headers },
  );
  return signed.headers as Record<string, string>;
}

function malformed(what: Sentence): AppError {
  return new AppError('REQUEST_SIGNATURE_MALFORMED', {
    what,
    consequence: 'The request was refused and changed nothing.',
    remedy: 'Send it with the Vouchsafe app or command line of this version.',
  });
}

/**
 * Reads the claimed signer from the headers, without verifying the signature. Throws if the signature is missing, or if it lists the
 * wrong components. Also throws if the signature's time differs from our clock by more than `signatureWindowMs`.
 * {@link requireSignedDigest} checks the body separately.
 * @throws AppError `REQUEST_UNSIGNED`, `REQUEST_SIGNATURE_MALFORMED`, `REQUEST_STALE`
 */
export function readSignatureClaim(request: Pick<SignableRequest, 'headers'>, clock: Clock): SignatureClaim {
  const inputField = request.headers['signature-input'];
  if (inputField === undefined || request.headers.signature === undefined)
    throw new AppError('REQUEST_UNSIGNED', {
      what: 'The request carries no signature.',
      consequence: 'It was refused and changed nothing.',
      remedy: 'Sign the request with the key of an account (pseudonym) that is registered in this network.',
    });
  const { components, parameters } = parseSignatureInput(inputField);
  const expected = componentsOf(request.headers);
  if (components.length !== expected.length || components.some((name, position) => name !== expected[position]))
    throw malformed(say`The signature covers (${components.join(' ')}) instead of (${expected.join(' ')}).`);
  if (parameters.size !== parameterNames.length || parameterNames.some((name) => !parameters.has(name)))
    throw malformed(say`The signature's parameters are not ${parameterNames.join(', ')}.`);
  const created = parameters.get('created');
  const nonce = parameters.get('nonce');
  const keyId = parameters.get('keyid');
  if (typeof created !== 'number' || !Number.isSafeInteger(created))
    throw malformed(say`The time of the signature is not a whole number of seconds.`);
  if (typeof nonce !== 'string' || !/^[0-9a-f]{32}$/.test(nonce))
    throw malformed(say`The nonce of the signature is not 16 bytes in hexadecimal.`);
  if (!isHex(keyId) || (keyId.length !== 42 && keyId.length !== 66))
    throw malformed(say`The key id of the signature is neither an address nor a key.`);
  if (parameters.get('tag') !== signatureTag)
    throw malformed(say`The request's signature has the wrong tag, so it was not made for Vouchsafe.`);
  const createdMs = created * 1000;
  const nowMs = clock.nowMs();
  if (Math.abs(nowMs - createdMs) > signatureWindowMs)
    throw new AppError('REQUEST_STALE', {
      what: say`The request was signed at ${timeOf(createdMs)}; the service's clock says ${timeOf(nowMs)}.`,
      consequence: 'It was refused and changed nothing: a request is valid for five minutes.',
      remedy: 'Send the request again. If the error repeats, correct the clock of your computer.',
    });
  return { keyId, nonce, createdMs };
}

/** @throws AppError `REQUEST_DIGEST_MISMATCH` if the body does not match the signed digest */
export function requireSignedDigest(request: Pick<SignableRequest, 'headers' | 'body'>): void {
  const digest = request.headers['content-digest'];
  if (request.body.length === 0 ? digest !== undefined : digest !== contentDigest(request.body))
    throw new AppError('REQUEST_DIGEST_MISMATCH', {
      what: 'The body of the request does not match its signed digest.',
      consequence: 'The request was changed or cut off in transit. It was refused and changed nothing.',
      remedy: 'Send it again.',
    });
}

function timeOf(timeMs: number): Date | Sentence {
  const time = new Date(timeMs);
  return Number.isNaN(time.getTime()) ? say`no valid time` : time;
}

function parseSignatureInput(field: string): { components: string[]; parameters: ReadonlyMap<string, unknown> } {
  let members: ReturnType<typeof parseDictionary>;
  try {
    members = parseDictionary(field);
  } catch (error) {
    throw malformed(say`The field Signature-Input cannot be read: ${error instanceof Error ? error.message : String(error)}.`);
  }
  const member = members.get(signatureLabel);
  if (members.size !== 1 || member === undefined || !isInnerList(member))
    throw malformed(say`The request must have exactly one signature, with the name "${signatureLabel}".`);
  const components = member[0].map(([name, parameters]) => {
    if (typeof name !== 'string' || parameters.size > 0)
      throw malformed(say`A component in the request's Signature-Input header has parameters, which this service does not accept.`);
    return name;
  });
  return { components, parameters: member[1] };
}

/** Verifies the signature with a 32-byte Ed25519 key. Call {@link readSignatureClaim} first. */
export async function isSignedBy(request: Omit<SignableRequest, 'body'>, publicKey: Hex): Promise<boolean> {
  try {
    const verdict = await httpbis.verifyMessage(
      {
        // Disable the library's time check. `readSignatureClaim` has already checked the time against the service's clock.
        notAfter: Number.MAX_SAFE_INTEGER,
        keyLookup: async () => ({ verify: async (base, signature) => verifyRequestSignature(fromHex(publicKey), base, signature) }),
      },
      { method: request.method, url: request.url, headers: { ...request.headers } },
    );
    return verdict === true;
  } catch (error) {
    throw malformed(say`The signature cannot be read: ${error instanceof Error ? error.message : String(error)}.`);
  }
}

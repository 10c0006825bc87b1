/** Chooses how to secure the connection to an OPC UA server, and decides whether to trust the server (docs/spec/sources.md#opc-ua). */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  crypto_utils,
  type EndpointDescription,
  MessageSecurityMode,
  SecurityPolicy,
  type UserIdentityInfo,
  UserTokenType,
} from 'node-opcua-client';
import { say } from '../../../../base/sentence.ts';
import { certificateUnconfirmed, describeServerCertificate, machineFailed } from '../machine-errors.ts';
import type { KeyPair, MachineTarget } from '../source-kind.ts';

const { SignAndEncrypt, Sign, None } = MessageSecurityMode;
const currentPolicies = [SecurityPolicy.Aes256_Sha256_RsaPss, SecurityPolicy.Aes128_Sha256_RsaOaep, SecurityPolicy.Basic256Sha256];
/** The OPC Foundation has withdrawn these, because they rest on SHA-1. */
const withdrawnPolicies = [SecurityPolicy.Basic256, SecurityPolicy.Basic128Rsa15];

type Security = readonly [MessageSecurityMode, SecurityPolicy];
/** The strong and the weak security settings, each in order of preference. */
const strong = currentPolicies.map((policy): Security => [SignAndEncrypt, policy]);
const weak = [
  ...withdrawnPolicies.map((policy): Security => [SignAndEncrypt, policy]),
  ...[...currentPolicies, ...withdrawnPolicies].map((policy): Security => [Sign, policy]),
  [None, SecurityPolicy.None] as const,
];

export function loginOf({ identity, user, password = '' }: MachineTarget): UserIdentityInfo {
  if (identity !== undefined) return certificateLogin(identity);
  return user === undefined ? { type: UserTokenType.Anonymous } : { type: UserTokenType.UserName, userName: user, password };
}

function certificateLogin(identity: KeyPair): UserIdentityInfo {
  try {
    const certificate = new X509Certificate(identity.certificate);
    const key = createPrivateKey(identity.key);
    const privateKey = key.export({ format: 'pem', type: 'pkcs8' }).toString();
    if (key.asymmetricKeyType === 'rsa' && certificate.checkPrivateKey(key))
      return { type: UserTokenType.Certificate, certificateData: certificate.raw, privateKey };
  } catch {} // the error below covers unreadable files too
  throw machineFailed(
    'password',
    say`The user's certificate and private key are not a matching RSA pair.`,
    say`Ask the plant's administrator for both as PEM files, with a key that has no passphrase.`,
  );
}

/** Returns the most secure endpoint that takes this kind of login. */
export function chooseEndpoint(
  endpoints: readonly EndpointDescription[],
  target: MachineTarget,
  login: UserTokenType,
): EndpointDescription {
  const allowed = (target.unencrypted ? [...strong, ...weak] : strong).flatMap(([mode, policy]) =>
    endpoints.filter((endpoint) => endpoint.securityMode === mode && endpoint.securityPolicyUri === policy),
  );
  if (allowed.length === 0)
    throw machineFailed(
      'certificate',
      say`The server offers no connection with current encryption.`,
      say`Ask the plant's administrator to turn on "Sign and encrypt" with Basic256Sha256. In a network that you trust, you can allow an unencrypted connection instead.`,
    );
  const chosen = allowed.find((endpoint) => endpoint.userIdentityTokens?.some((token) => token.tokenType === login));
  if (chosen !== undefined) return chosen;
  // Check the certificate before reporting that a login is needed, so that the user is never asked for a password for an untrusted server.
  trustedCertificate(allowed[0] as EndpointDescription, target, login);
  throw machineFailed(
    'password',
    login === UserTokenType.Anonymous ? say`The server needs a login.` : say`The server does not take this kind of login.`,
    say`Ask the plant's administrator for a user who may read, and whether that user logs in with a password or a certificate.`,
  );
}

/**
 * Returns the endpoint's certificate, or undefined if the connection makes no use of it.
 * @throws AppError unless the user has confirmed the certificate, or the plant's certificate authority has issued it for this host
 */
export function trustedCertificate(endpoint: EndpointDescription, target: MachineTarget, login: UserTokenType): Buffer | undefined {
  if (endpoint.securityMode === None && login === UserTokenType.Anonymous) return undefined;
  const certificate = leafOf(endpoint.serverCertificate);
  if (certificate === undefined)
    throw machineFailed(
      'certificate',
      say`The server shows no readable certificate.`,
      say`Ask the plant's administrator to give the OPC UA server a certificate.`,
    );
  if (describeServerCertificate(certificate.raw).fingerprint === target.fingerprint || isIssuedFor(certificate, target))
    return certificate.raw;
  throw certificateUnconfirmed(certificate.raw, target.fingerprint);
}

/**
 * Returns the server's own certificate from a chain, in which its issuers' certificates may follow. Returns undefined if it is unreadable.
 */
export function leafOf(chain: Buffer): X509Certificate | undefined {
  try {
    return new X509Certificate(crypto_utils.split_der(chain)[0] as Buffer);
  } catch {
    return undefined; // missing or damaged
  }
}

function isIssuedFor(certificate: X509Certificate, { authority = '', address }: MachineTarget): boolean {
  const host = new URL(address).hostname;
  const isValid = ({ validFromDate, validToDate }: X509Certificate) => +validFromDate <= Date.now() && Date.now() <= +validToDate;
  const issuers = (authority.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((pem) =>
    leafOf(Buffer.from(pem.replace(/-----[A-Z ]+-----/g, ''), 'base64')),
  );
  return (
    issuers.some((issuer) => issuer?.ca && isValid(issuer) && certificate.verify(issuer.publicKey)) &&
    isValid(certificate) &&
    (isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host)) !== undefined
  );
}

/**
 * Builds the credentials with which a source (a connection that records a machine's readings) logs in to an MQTT broker or an OPC UA
 * server. What the user enters is validated, and merged with the stored login.
 * The user names certificates and keys by their paths, but the source stores the files' content.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { AppError } from '../../base/app-error.ts';
import { type LocalizedText, say } from '../../base/sentence.ts';
import { fileBytesSync } from '../../platform/system/text-file.ts';
import { loadKind, type SourceKindName } from './connectors/kinds.ts';
import type { KeyPair } from './connectors/source-kind.ts';
import type { MachineAccess } from './operations/machines.ts';
import type { StoredAccess } from './stored-sources.ts';

/**
 * Merges `given` into a stored login. A new user name does not inherit the password, and a new certificate authority replaces the confirmed
 * fingerprint of the server's certificate. @throws AppError `MACHINE_ACCESS_INVALID`, `FILE_NOT_READABLE`, `FILE_TOO_LARGE`
 */
export async function mergeAccess(kind: SourceKindName, before: StoredAccess, given: MachineAccess = {}): Promise<StoredAccess> {
  const { singleLogin } = await loadKind(kind);
  if (singleLogin && given.identity !== undefined && given.user !== undefined)
    throw invalidAccessError(singleLogin, say`Use either the tested connection or a new login, but not both.`);
  const user = given.user ?? (singleLogin && given.identity !== undefined ? undefined : before.user);
  if (given.password !== undefined && user === undefined)
    throw invalidAccessError(say`A password needs a user's name.`, say`Give the name too.`);
  const earlierIdentity = singleLogin && given.user !== undefined ? undefined : before.identity;
  return {
    user,
    password: (given.password ?? (user === before.user ? before.password : undefined)) || undefined,
    identity: given.identity === undefined ? earlierIdentity : readIdentity(given.identity),
    authority: given.authority === undefined ? before.authority : readCertificates(given.authority),
    fingerprint: given.fingerprint ?? (given.authority === undefined ? before.fingerprint : undefined),
    unencrypted: given.unencrypted ?? before.unencrypted,
    clientId: (given.clientId ?? before.clientId) || undefined,
    alpn: (given.alpn ?? before.alpn) || undefined,
  };
}

/**
 * Like {@link mergeAccess}, for a machine that may have a new address.
 * The stored password goes only to the same server, or to TLS on the same host.
 * The consent to an unencrypted connection holds only for the host for which it was given.
 * @throws AppError `MACHINE_PASSWORD_NEEDED`, `MACHINE_ACCESS_INVALID`
 */
export async function mergeAccessForAddress(
  address: string,
  before: { readonly kind: SourceKindName; readonly address: string; readonly access: StoredAccess },
  given: MachineAccess = {},
): Promise<StoredAccess> {
  const access = await mergeAccess(before.kind, before.access, given);
  if (address === before.address) return access;

  const from = new URL(before.address);
  const to = new URL(address);
  const isSameHost = from.hostname === to.hostname;
  const isSameServer = from.protocol === to.protocol && from.host === to.host;
  const movesToTls = isSameHost && !hasTls(from) && hasTls(to);
  if (access.password !== undefined && given.password === undefined && !isSameServer && !movesToTls)
    throw new AppError('MACHINE_PASSWORD_NEEDED', {
      what: 'The stored password belongs to another address.',
      consequence: 'Nothing was changed.',
      remedy: 'Give the user and the password again for the new address.',
    });
  return isSameHost && hasTls(from) === hasTls(to) ? access : { ...access, unencrypted: given.unencrypted };
}

const hasTls = ({ protocol }: URL) => protocol === 'mqtts:' || protocol === 'wss:';

function readIdentity(files: KeyPair): KeyPair {
  const certificate = readCertificates(files.certificate);
  const key = readPrivateKey(files.key);
  if (!new X509Certificate(certificate).checkPrivateKey(key))
    throw invalidAccessError(
      say`The key in ${files.key} does not belong to this certificate.`,
      say`Choose the key that came with the certificate.`,
    );
  return { certificate, key: key.export({ type: 'pkcs8', format: 'pem' }) as string };
}

/** Returns the file's certificates in PEM, without anything else that the file holds. */
function readCertificates(path: string): string {
  const bytes = fileBytesSync(path, say`the certificate`);
  const blocks = bytes.toString('latin1').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [bytes];
  try {
    return blocks.map((block) => new X509Certificate(block).toString()).join('');
  } catch {
    throw invalidAccessError(say`${path} is not a certificate.`, say`Ask the plant's administrator for the certificate in PEM or DER.`);
  }
}

function readPrivateKey(path: string): KeyObject {
  const key = fileBytesSync(path, say`the private key`);
  try {
    return createPrivateKey(key.includes('-----BEGIN') ? key : { key, format: 'der', type: 'pkcs8' });
  } catch {
    const what = say`${path} is not a private key, or it has a passphrase.`;
    throw invalidAccessError(what, say`Ask the plant's administrator for the key in PEM, without a passphrase.`);
  }
}

function invalidAccessError(what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError('MACHINE_ACCESS_INVALID', { what, consequence: 'Nothing was done.', remedy });
}

/**
 * Creates and reads the self-signed TLS certificates with which validators authenticate each other.
 * Peers check the Ed25519 key, and read the optional *card*, a text that describes the validator's node.
 * The other fields are constants, so the certificate is simple enough to encode without a library (X.690 DER, RFC 5280, RFC 8410).
 */
import { createPublicKey, type KeyObject, sign, type X509Certificate } from 'node:crypto';
import { assert } from '../../../base/assert.ts';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { publicKeyBytes } from '../../../consensus/limits.ts';
import { bytesOf, element, pem, sequence } from '../../../platform/system/der.ts';

const commonName = 'Vouchsafe validator';
/** The SubjectPublicKeyInfo prefix of an Ed25519 key. */
const keyInfoPrefix = bytesOf('302a300506032b6570032100');

/** A private Ed25519 key and its certificate, for node:tls. */
interface TransportIdentity {
  /** The private key as PKCS #8, in PEM format. */
  readonly key: string;
  /** The certificate in PEM format. */
  readonly cert: string;
}

export function transportIdentity(privateKey: KeyObject, card?: string): TransportIdentity {
  assert(privateKey.type === 'private' && privateKey.asymmetricKeyType === 'ed25519', 'the transport key must be a private Ed25519 key');
  const algorithm = sequence(bytesOf('06032b6570')); // id-Ed25519
  const attribute = sequence(bytesOf('0603550403'), element(0x0c, utf8(commonName)));
  const name = sequence(element(0x31, attribute));
  const validity = sequence(element(0x18, utf8('19700101000000Z')), element(0x18, utf8('99991231235959Z')));
  const keyInfo = new Uint8Array(createPublicKey(privateKey).export({ format: 'der', type: 'spki' }));
  const version3 = element(0xa0, bytesOf('020102'));
  const serialNumber = element(0x02, Uint8Array.of(1));
  const content = sequence(
    version3,
    serialNumber,
    algorithm,
    name,
    validity,
    name,
    keyInfo,
    ...(card === undefined ? [] : [cardExtension(card)]),
  );
  const signature = element(0x03, Uint8Array.of(0), new Uint8Array(sign(null, content, privateKey)));
  return {
    key: privateKey.export({ format: 'pem', type: 'pkcs8' }).toString(),
    cert: pem(sequence(content, algorithm, signature)),
  };
}

/** Encodes the card as a subject alternative name, because Node.js exposes no other extension. */
function cardExtension(card: string): Uint8Array {
  const uri = element(0x86, utf8(`card:${Buffer.from(card).toString('base64url')}`));
  return element(0xa3, sequence(sequence(bytesOf('0603551d11'), element(0x04, sequence(uri)))));
}

/** Returns the unchecked text of the node's card in a certificate. */
export function certifiedCard(certificate: X509Certificate | undefined): string | undefined {
  const encoded = /^URI:card:([\w-]+)$/.exec(certificate?.subjectAltName ?? '')?.[1];
  return encoded && Buffer.from(encoded, 'base64url').toString();
}

/** Returns a certificate's Ed25519 key. Returns null if there is no certificate or its key has another type. */
export function certifiedKey(certificate: X509Certificate | undefined): Hex | null {
  const key = certificate?.publicKey;
  return key?.asymmetricKeyType === 'ed25519' ? publicKeyName(key) : null;
}

/** Returns the 32-byte public key of a private or public Ed25519 key object. */
export function publicKeyName(key: KeyObject): Hex {
  const publicKey = key.type === 'private' ? createPublicKey(key) : key;
  const info = new Uint8Array(publicKey.export({ format: 'der', type: 'spki' }));
  assert(info.length === keyInfoPrefix.length + publicKeyBytes, 'an Ed25519 key must have 32 bytes');
  return toHex(info.subarray(keyInfoPrefix.length));
}

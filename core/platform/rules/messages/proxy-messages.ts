/**
 * The HTTP bodies between a storage node (proxy) and its clients (docs/spec/formats-http.md, "Proxy over HTTP"). A dataset's key is
 * encrypted in its header. For each offer, the owner gives every proxy a share of a re-encryption key, whose public part is the grant. With
 * its share, a proxy computes a fragment, and the buyer combines the fragments to get the dataset's key. This file also defines the bytes
 * that a proxy signs for a fragment, and for the deletion of a share.
 */
import { z } from 'zod';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { Encoder } from '../../../base/codec.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { encodeGrantContext, type GrantContext } from '../../../crypto/context.ts';
import type { BoxLabel } from '../../../crypto/message-box.ts';
import { verifyRequestSignature } from '../../../crypto/request-key.ts';

export const proxyMessagesVersion = 1;
const version = z.literal(proxyMessagesVersion);

/** These sizes are only upper limits. The decoders check the exact lengths. */
const grantBytesMax = 32 * 1024;
const contextBytesMax = 2 * 1024;
const headerBytesMax = 1024;
const fragmentBytesMax = 4 * 1024;

/** The maximum body size of one PATCH request during an upload. */
export const uploadChunkBytesMax = 8 * 2 ** 20;

/** A proxy removes an uploaded file and its header after this time, unless the chain has a record of their dataset. */
export const unrecordedLifetimeMs = 7 * 24 * 3600 * 1000;

/**
 * Returns the download timeout per proxy: five minutes, plus the time that the transfer takes at 250 kB/s. The transfer time is capped at a
 * day. Even if two proxies stall, the judge, who checks an unconfirmed sale, can therefore still meet the sale's deadline. The result is
 * rounded, because timers need whole milliseconds.
 */
export const downloadTimeoutMs = (bytes: number) => 5 * 60 * 1000 + Math.min(Math.ceil(bytes / 250), 24 * 3600 * 1000);

export const proxyInfoSchema = z.strictObject({
  version,
  chainId: z.string().regex(/^[1-9][0-9]{0,19}$/),
  sharingMarket: hexOfLength(20),
  /** The Ed25519 key that identifies the proxy in grants. It signs fragments. */
  signingKey: hexOfLength(32),
  /** The proxy's public X25519 key. An owner uses this key to encrypt a share for the proxy. */
  messageKey: hexOfLength(32),
  ciphertextBytesMax: z.int().positive(),
  uploadChunkBytesMax: z.int().positive(),
});
export type ProxyInfo = z.infer<typeof proxyInfoSchema>;

/** The body of `GET /v2/compact-keys/:sha256`. A compact form must be smaller than its proving key. */
export const compactKeySchema = (keyBytes: number) => z.object({ sha256: hexOfLength(32), bytes: z.int().positive().lt(keyBytes) });

/** The body of `PUT` and `GET /v1/headers/:headerHash`. It holds the encoded header and the header's context (`SourceContext`). */
export const storedHeaderSchema = z.strictObject({ version, header: hexUpTo(headerBytesMax), context: hexUpTo(contextBytesMax) });
export type StoredHeader = z.infer<typeof storedHeaderSchema>;

/** `GET /v2/grants/:offerId`: the encoded grant and its context. */
export const storedGrantSchema = z.strictObject({ version, grant: hexUpTo(grantBytesMax), context: hexUpTo(contextBytesMax) });
export type StoredGrant = z.infer<typeof storedGrantSchema>;

/** The encoded fragment with its proof. The proxy signs the bytes that {@link fragmentStatement} returns. */
export const signedFragmentSchema = z.strictObject({
  version,
  grantHash: hexOfLength(32),
  headerHash: hexOfLength(32),
  fragment: hexUpTo(fragmentBytesMax),
  proxyKey: hexOfLength(32),
  signature: hexOfLength(64),
});
export type SignedFragment = z.infer<typeof signedFragmentSchema>;

/** Derives the upload id from the owner and the file's hash, so neither the client nor the proxy has to store the id. */
export function uploadIdOf(owner: Hex, sha256: Hex): string {
  return `${sha256.slice(2)}-${owner.slice(2)}`;
}

/** Returns the label for the encrypted message (box) that contains a proxy's share. The label binds the box to this grant. */
export function proxyShareLabel(context: GrantContext): BoxLabel {
  return { purpose: 'proxy-share', context: encodeGrantContext(context) };
}

export function fragmentStatement(grantHash: Hex, headerHash: Hex, fragment: Uint8Array): Uint8Array {
  return new Encoder().text('vouchsafe:fragment:1').fixed(fromHex(grantHash), 32).fixed(fromHex(headerHash), 32).bytes(fragment).finish();
}

/** Returns whether `proxyKey` signed this fragment. Use `verifyFragment` to check the fragment's proof. */
export function isFragmentSignedBy(proxyKey: Hex, fragment: SignedFragment): boolean {
  const statement = fragmentStatement(fragment.grantHash, fragment.headerHash, fromHex(fragment.fragment));
  return fragment.proxyKey === proxyKey && verifyRequestSignature(fromHex(proxyKey), statement, fromHex(fragment.signature));
}

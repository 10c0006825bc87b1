/**
 * A node is one company's set of services: an authority, validators and storage nodes. Its card lists the public keys and addresses of all
 * these services. Operators exchange the node's address, `URL#fingerprint`, whose fingerprint is a hash of the card. The node's authority
 * signs the card, so nobody can present other validators or storage nodes in that company's name.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { z } from 'zod';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { bareHost } from '../../../base/hosts.ts';
import { proxiesMax } from '../../../base/limits.ts';
import { type RequestKey, signWithRequestKey, verifyRequestSignature } from '../../../crypto/request-key.ts';
import { listedValidatorSchema } from '../../../ledger/validators.ts';
import { isSameIssuer } from '../../../platform/rules/network/network-certificates.ts';
import { authorityCard, marketProxy, type NetworkNode, networkNode } from '../../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';
import { nodeStorageMax, nodeValidatorsMax } from './layout.ts';

const FINGERPRINT_BYTES = 16;

const contentSchema = z.object({
  version: z.literal(1),
  url: networkNode.shape.url,
  authority: authorityCard,
  operatorAccount: hexOfLength(20),
  /**
   * A card lists enough storage nodes and validators for a network of any size.
   * A network that needs fewer uses the first ones (see layout.ts).
   */
  storage: z
    .array(marketProxy.omit({ index: true }))
    .min(nodeStorageMax)
    .max(proxiesMax),
  validators: z.array(listedValidatorSchema).length(nodeValidatorsMax),
});
type CardContent = z.infer<typeof contentSchema>;
export type NodeCard = CardContent & { signature: Hex };

const ifWellFormed = { when: ({ issues }: z.core.ParsePayload) => issues.length === 0 };

export const nodeCardSchema = contentSchema
  .extend({ signature: hexOfLength(64) })
  .refine(isOnOneHost, { ...ifWellFormed, error: 'all roles must be at the address of the node' })
  .refine(hasDistinctKeys, { ...ifWellFormed, error: 'all keys must differ' })
  .refine(isSigned, { ...ifWellFormed, error: 'must be signed by its authority' });

export function signNodeCard(content: CardContent, key: RequestKey): NodeCard {
  return { ...content, signature: toHex(signWithRequestKey(key, signedBytes(content))) };
}

export function nodeFingerprint(card: NodeCard): string {
  return toHex(sha256(signedBytes(card)).subarray(0, FINGERPRINT_BYTES)).slice(2);
}

export function nodeAddress(card: NodeCard): string {
  return `${card.url}#${nodeFingerprint(card)}`;
}

export function networkNodeOf({ url, authority, storage, validators }: NodeCard): NetworkNode {
  return {
    name: authority.name,
    account: authority.account,
    url,
    ...(authority.authority && { authority: authority.authority }),
    storage: storage.map(({ signingKey }) => signingKey),
    validators: validators.map(({ key }) => key as Hex),
  };
}

function signedBytes(content: CardContent): Uint8Array {
  return utf8(`vouchsafe:node-card:1\n${canonicalize({ ...content, signature: undefined })}`);
}

function isSigned(card: NodeCard): boolean {
  return verifyRequestSignature(fromHex(card.authority.requestKey), signedBytes(card), fromHex(card.signature));
}

/**
 * Whether all services of the card are on the node's host.
 * The operators who approve a node see only its URL, so the card must not name another host.
 */
function isOnOneHost({ url, authority, storage, validators }: CardContent): boolean {
  const urls = nodeUrls(url);
  const { hostname } = new URL(url);
  const root = authority.authority;
  return (
    authority.url === urls.authority &&
    (root === undefined || root.host === hostname) &&
    storage.every((entry, position) => entry.url === urls.storage(position) && isSameIssuer(entry.authority, root)) &&
    validators.every(({ host, port }) => host === bareHost(hostname) && port === validators[0]?.port)
  );
}

function hasDistinctKeys({ storage, validators }: CardContent): boolean {
  const keys = [
    ...storage.flatMap(({ signingKey, account }) => [signingKey, account]),
    ...validators.flatMap(({ key, transportKey }) => [key, transportKey]),
  ];
  return new Set(keys).size === keys.length;
}

/**
 * The formats and rules of a closed network, whose chain is not public. To read such a chain, a client sends a short-lived signed token,
 * which a node checks. This file creates and checks these tokens, signs the network file that an authority serves, and decides whether a
 * network can be closed (docs/spec/chain-access.md).
 * A node is the server of one of the companies that run the network, and an authority is its key service.
 * The network file is the signed list of the network's services.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { fromHex, type Hex, isHex, toHex, utf8 } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { type RequestKey, signWithRequestKey, verifyRequestSignature } from '../../../crypto/request-key.ts';
import { NETWORK_FILE_BYTES_MAX, type Network, networkFileHash } from '../network/network-file.ts';
import { nodeUrls } from '../nodes/urls.ts';

const TOKEN_INTERVAL_SECONDS = 300;
export const TOKEN_MS_MAX = 2 * TOKEN_INTERVAL_SECONDS * 1000;
/** How long a revoked member may still read the chain: 7 days to finish a sale, and 30 more to fetch its data. */
export const REVOKED_ACCESS_MS = 37 * DAY_MS;

export const chainTokenPath = '/v3/chain-tokens';
export const chainTokenSchema = z.object({ version: z.literal(3), token: z.string().regex(/^\d{1,12}\.0x[0-9a-f]{128}$/) });

const tokenMessage = (expiry: string) => utf8(`vouchsafe:chain-token:1\n${expiry}`);

/**
 * Creates a token, which is an expiry time with the issuer's signature.
 * Ed25519 is deterministic, so all readers get the same token within one five-minute interval.
 */
export function chainToken(issuer: RequestKey, nowMs: number): string {
  const expiry = String((Math.floor(nowMs / 1000 / TOKEN_INTERVAL_SECONDS) + 2) * TOKEN_INTERVAL_SECONDS);
  return `${expiry}.${toHex(signWithRequestKey(issuer, tokenMessage(expiry)))}`;
}

/**
 * Checks a token's expiry, but not its signature.
 * An expiry too far in the future is refused too, so that a token that was issued with a fast clock does not outlive the others.
 */
export function isTokenCurrent(token: string, nowMs: number): boolean {
  const leftMs = 1000 * Number.parseInt(token, 10) - nowMs;
  return leftMs > 0 && leftMs <= TOKEN_MS_MAX;
}

export function isTokenOf(issuer: Hex, token: string): boolean {
  if (!chainTokenSchema.shape.token.safeParse(token).success) return false;
  const [expiry = '', signature] = token.split('.');
  return isHex(signature) && verifyRequestSignature(fromHex(issuer), tokenMessage(expiry), fromHex(signature));
}

/**
 * Returns the `WWW-Authenticate` header with which a node asks for a token. It carries the node's time.
 * The client signs with that time, so a wrong clock does not lock the client out.
 */
export function tokenChallenge(nowMs: number): string {
  return `Bearer now="${Math.floor(nowMs)}"`;
}

/** Reads the node's time from a {@link tokenChallenge} header. Returns undefined for any other header. */
export function challengeTimeMs(header: string | undefined): number | undefined {
  const digits = /^Bearer now="(\d{1,15})"$/.exec(header ?? '')?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export const servedNetworkPath = '/v3/network';
export const servedNetworkSchema = z.object({
  version: z.literal(3),
  file: z.string().max(NETWORK_FILE_BYTES_MAX),
  signature: hexOfLength(64),
});
export type ServedNetwork = z.infer<typeof servedNetworkSchema>;

const servedMessage = (file: string) => utf8(`vouchsafe:served-network:1\n${networkFileHash(file)}`);

/** Returns the network file with a signature by which the authority confirms that it uses this file. */
export function servedNetwork(authority: RequestKey, file: string): ServedNetwork {
  return { version: 3, file, signature: toHex(signWithRequestKey(authority, servedMessage(file))) };
}

export function isServedBy({ authorities }: Network, { file, signature }: ServedNetwork): boolean {
  const message = servedMessage(file);
  return (authorities?.members ?? []).some(({ requestKey }) => verifyRequestSignature(fromHex(requestKey), message, fromHex(signature)));
}

export function nodeEndpoints({ nodes = [] }: Pick<Network, 'nodes'>): string[] {
  return nodes.map(({ url }) => nodeUrls(url).chain);
}

/**
 * Returns the fields of the network file that change when the network is closed.
 * Only a listed node can check tokens, so all other chain endpoints are removed.
 */
export function closingChange(network: Network): { closed: true; chain: Network['chain'] } {
  const rpcUrls = network.chain.rpcUrls.filter((url) => nodeEndpoints(network).includes(url));
  return { closed: true, chain: { ...network.chain, rpcUrls } };
}

/** Returns why the network cannot be closed, or null. */
export function closingFault(network: Network): Sentence | null {
  const { nodes = [], authorities, checkpoint } = network;
  const hasNodes = authorities?.members.every(({ account }) => nodes.some((node) => node.account === account));
  if (!hasNodes || closingChange(network).chain.rpcUrls.length === 0) return say`not every company of the network runs a listed node`;
  return checkpoint === undefined ? say`the network file has no checkpoint` : null;
}

export function tokenNeeded(): AppError {
  return new AppError('CHAIN_TOKEN_NEEDED', {
    what: 'Only members may read this network, and this program did not prove that it has access (it sent no valid token).',
    consequence: 'Nothing was read.',
    remedy:
      "If you are a member, read the chain with your Vouchsafe profile. If you are an operator, start your own node. Otherwise, ask the operator for an auditor's access file.",
  });
}

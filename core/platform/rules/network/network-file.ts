/**
 * The network file is a JSON file, signed by the operator, with everything needed to join a network.
 * It lists the chain, the contracts, the proof circuits, and the services with their pinned keys: the storage nodes (proxies), and the
 * authorities, which together form the key service (PKG). This module defines the format, and signs and verifies it.
 * Invariant: the program uses a network file only after checking its schema and its signature.
 * It fetches circuit files by the hashes that the network file lists.
 */

import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { fromHex, type Hex, isHex, toHex, utf8 } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { firstIssue, isBoundedJson } from '../../../base/json.ts';
import { authoritiesMax, networkNameMax, proxiesMax } from '../../../base/limits.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { requestKeyFrom, signWithRequestKey, verifyRequestSignature } from '../../../crypto/request-key.ts';
import { type Rates, ratesSchema } from '../accounting/rates.ts';
import { type ContractAddresses, noContract } from '../chain/chain.ts';
import { ceremonySchema } from './ceremony.ts';
import { confirmationsSchema } from './confirmations.ts';

/** The newest version of the network file that this program reads. */
export const NETWORK_FILE_VERSION = 2;
/** A network file larger than this is refused before it is parsed. */
export const NETWORK_FILE_BYTES_MAX = 1 << 20;
export const MARKETS_MAX = 64;
export const QUALITY_KEYS_MAX = 64;
export const CHAIN_NODES_MAX = 64;
const NODE_VALIDATORS_MAX = 256;

const anyHex = z.custom<Hex>(isHex, 'must be lower-case hexadecimal');

/** The URL of a service. It must use HTTPS, unless it has a loopback address. */
export const serviceUrl = z.string().max(300).refine(isAllowedUrl, 'must be https, or http on a loopback address');

/** Returns whether clients may connect to this URL: https, or http on this machine. */
export function isAllowedUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const url = new URL(text);
  if (url.username !== '' || url.password !== '') return false;
  return url.protocol === 'https:' || (url.protocol === 'http:' && ['127.0.0.1', 'localhost', '[::1]'].includes(url.hostname));
}

const artifact = z.strictObject({
  sha256: hexOfLength(32),
  bytes: z
    .int()
    .positive()
    .max(4 * 2 ** 30),
});

const circuit = z.strictObject({
  /** The witness calculator (WebAssembly). */
  witnessCalculator: artifact,
  provingKey: artifact,
  /** The Groth16 verifying key, as snarkjs exports it. */
  verifyingKey: z.record(z.string(), z.unknown()),
});

export type Confirmations = z.infer<typeof confirmationsSchema>;

/** The fields that versions 1 and 2 of the network file have in common. */
const common = {
  format: z.literal('vouchsafe-network'),
  name: z.string().min(1).max(networkNameMax),
  development: z.boolean(),
  chain: z.strictObject({
    chainId: z.int().positive(),
    /** Hash of the genesis block, or null on an external EVM chain. */
    genesisHash: hexOfLength(32).nullable(),
    rpcUrls: z.array(serviceUrl).min(1).max(CHAIN_NODES_MAX),
    confirmations: confirmationsSchema,
  }),
  pkg: z.strictObject({
    url: serviceUrl,
    enrolmentAddress: hexOfLength(20),
    parameters: anyHex,
    parametersHash: hexOfLength(32),
  }),
};
export const networkChain = common.chain;
const proxy = { index: z.int().min(1).max(proxiesMax), url: serviceUrl, signingKey: hexOfLength(32), messageKey: hexOfLength(32) };
const proxiesOf = <Proxy extends { readonly index: number; readonly signingKey: Hex }>(entry: z.ZodType<Proxy>) =>
  z
    .array(entry)
    .min(1)
    .max(proxiesMax)
    .refine((proxies) => proxies.every(({ index }, position) => index === position + 1), 'proxies must be numbered 1..n in order')
    .refine(
      (proxies) => new Set(proxies.map(({ signingKey }) => signingKey)).size === proxies.length,
      'each proxy must have a different signing key',
    );
const threshold = z.int().min(1).max(proxiesMax);
const circuits = z.record(z.string().max(80), circuit);
export const networkCircuitsSchema = circuits;

const firstVersion = z.strictObject({
  ...common,
  version: z.literal(1),
  contracts: z.strictObject({
    entityRegistry: hexOfLength(20),
    dataRecords: hexOfLength(20),
    groth16Verifier: hexOfLength(20),
    sharingMarket: hexOfLength(20),
  }),
  proxies: proxiesOf(z.strictObject(proxy)),
  threshold,
  templates: z.array(z.string().max(80)).min(1).max(64),
  circuits,
});

const authority = z.object({
  /** The only host for which the certificate authority is trusted. */
  host: z.string().min(1).max(253),
  certificate: z
    .string()
    .max(4096)
    .regex(/^-----BEGIN CERTIFICATE-----\n[0-9A-Za-z+/=\n]+-----END CERTIFICATE-----\n$/),
});
/** A network's private TLS certificate authority. It is unrelated to the authorities that form the key service. */
export type NetworkAuthority = z.infer<typeof authority>;

/**
 * A proxy of a market. `account` is the account with which the proxy signs receipts.
 * If `authority` is set, clients trust that certificate authority for this proxy, instead of the network's certificate authority.
 */
export const marketProxy = z.object({ ...proxy, account: hexOfLength(20), authority: authority.optional() });
/** A proxy in a network file of version 1 or 2. */
export type NetworkProxy = Omit<z.infer<typeof marketProxy>, 'account'>;

export const authorityCard = z.object({
  /**
   * The name of the company that runs the authority.
   * The format of the signed network file allows no zero-width joiners here.
   */
  name: z
    .string()
    .min(1)
    .max(networkNameMax)
    .regex(/^[^\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]*$/u, 'must be one line of visible characters'),
  url: serviceUrl,
  /** The account with which the authority signs the calls of the contract `Authorities`. */
  account: hexOfLength(20),
  requestKey: hexOfLength(32),
  messageKey: hexOfLength(32),
  /** The certificate authority that clients trust for this service, instead of the network's certificate authority. */
  authority: authority.optional(),
});
/** The name, address and public keys of one authority. */
export type AuthorityCard = z.infer<typeof authorityCard>;

const authorities = z.object({ contract: hexOfLength(20), members: z.array(authorityCard).min(1).max(authoritiesMax) });

/** A node is the server on which one company runs its services. This entry has its address, and the keys of those services. */
export const networkNode = z.object({
  name: authorityCard.shape.name,
  /** The account of the company's authority. It identifies the node. */
  account: hexOfLength(20),
  /** The origin at which members reach all services of the node. */
  url: serviceUrl.refine((url) => URL.parse(url)?.origin === url, 'must be an origin without a path'),
  /** The company's root certificate. Clients trust it for the chain endpoint under `url`. */
  authority: authority.optional(),
  /** The signing keys of the storage nodes. A key's position in this list determines the URL path of its storage node. */
  storage: z.array(hexOfLength(32)).max(proxiesMax),
  /** The consensus keys of the node's validators, including spare ones that do not vote at present. */
  validators: z.array(hexOfLength(32)).max(NODE_VALIDATORS_MAX),
});
export type NetworkNode = z.infer<typeof networkNode>;

/**
 * The nodes of the companies.
 * The limit is doubled, because the list holds both the joining and the leaving companies while the set of companies changes.
 */
const nodes = z
  .array(networkNode)
  .max(2 * authoritiesMax)
  .refine((list) => new Set(list.map(({ account }) => account)).size === list.length, 'each node must have a different account');

/**
 * A network of version 1 began with a single PKG. Splitting that PKG into several authorities deploys new contracts.
 * This entry holds the contracts from before the split.
 */
const earlier = z.object({
  entityRegistry: hexOfLength(20),
  dataRecords: hexOfLength(20),
  enrolmentAddress: hexOfLength(20),
  /** The number of markets that use these earlier contracts. These markets come first in the network file's list of markets. */
  markets: z.int().min(0).max(MARKETS_MAX),
  /** The signature with which the PKG's operator confirmed the addresses of the old and the new contracts. */
  signature: hexOfLength(64).optional(),
});

/** A market of version 2, with the circuits and proxies that belong to it. */
const market = z.object({
  version: z.literal(2),
  address: hexOfLength(20),
  verifier: hexOfLength(20),
  circuits,
  threshold,
  proxies: proxiesOf(marketProxy),
  /** The ceremony in which members together made the proving keys. Absent if one party made them alone (development keys). */
  ceremony: ceremonySchema.optional(),
});

/** A key of the circuit `quality`. `address` is the contract `QualityRecords` that accepts its proofs. */
export const qualityKeysSchema = z.object({
  address: hexOfLength(20),
  verifier: hexOfLength(20),
  circuit,
  /** The ceremony in which members together made the proving key. Absent for a development key. */
  ceremony: ceremonySchema.optional(),
});
export type QualityKeys = z.infer<typeof qualityKeysSchema>;

export const checkpointSchema = z.object({ height: z.int().min(0), hash: hexOfLength(32) });
/**
 * The block from which clients verify the chain. They accept no history without it.
 * It is the block before an epoch (a run of blocks with the same validators), or the genesis block for the first epoch.
 */
export type Checkpoint = z.infer<typeof checkpointSchema>;

// Unknown fields are ignored, so later versions can add fields.
const secondVersion = z.object({
  ...common,
  version: z.literal(2),
  /** A network file replaces any file with a lower serial number. */
  serial: z.int().positive(),
  /** The height of the chain before the first contract was deployed. */
  firstBlock: z.int().min(0).optional(),
  authority: authority.optional(),
  authorities: authorities.optional(),
  earlier: earlier.optional(),
  rates: ratesSchema.optional(),
  quality: z.array(qualityKeysSchema).min(1).max(QUALITY_KEYS_MAX).optional(),
  // This field and the next three describe the chain, but signed files have them outside `chain`.
  nodes: nodes.optional(),
  checkpoint: checkpointSchema.optional(),
  agreement: z.int().min(1).max(CHAIN_NODES_MAX).optional(),
  closed: z.literal(true).optional(),
  contracts: z.object({
    entityRegistry: hexOfLength(20),
    dataRecords: hexOfLength(20),
    /** Contracts of version 1. An upgraded network keeps them for the coins and the history there. */
    groth16Verifier: hexOfLength(20).optional(),
    sharingMarket: hexOfLength(20).optional(),
    markets: z.array(market).min(1).max(MARKETS_MAX),
  }),
});
const contentSchema = z.discriminatedUnion('version', [firstVersion, secondVersion]);

/** A market of version 2. */
export type TradeMarket = z.infer<typeof market>;
/** The contents of a network file, in their stored form. */
export type NetworkContent = z.infer<typeof contentSchema>;

/** A network, read from a file of version 1 or 2. `proxies`, `threshold` and `circuits` come from the newest market. */
export interface Network extends Omit<z.infer<typeof firstVersion>, 'version' | 'contracts' | 'proxies'> {
  readonly proxies: NetworkProxy[];
  readonly contracts: ContractAddresses;
  /** 0 for a file of version 1. */
  readonly serial: number;
  readonly firstBlock: number;
  readonly authority?: NetworkAuthority | undefined;
  /** A network that began with version 1 has this field only after its PKG is split into several authorities. */
  readonly authorities?: z.infer<typeof authorities> | undefined;
  readonly earlier?: z.infer<typeof earlier> | undefined;
  /** The companies that run a node. */
  readonly nodes?: readonly NetworkNode[] | undefined;
  /** What a coin is worth. Absent until the operator sets a rate. */
  readonly rates?: Rates | undefined;
  /** Only on the network's own chain. With a checkpoint, nodes must prove the state that they report. */
  readonly checkpoint?: Checkpoint | undefined;
  /** Only on an external chain: the number of listed nodes that must give the same answer. The default is 1. */
  readonly agreement?: number | undefined;
  /** Set if only members read the chain (docs/spec/chain-access.md). */
  readonly closed?: true | undefined;
  /** The markets of version 2, oldest first. New trades use the last market. */
  readonly markets: readonly TradeMarket[];
  /** The keys for proofs of quality tests, oldest first. Absent if the network checks all tests on delivery. */
  readonly quality?: readonly QualityKeys[] | undefined;
  /** The chain node of the operator's own company. It is a setting of the company's folder, and no part of the file. */
  readonly ownNode?: string | undefined;
}

/** Returns the URLs of the chain nodes, the most trusted first. */
export function chainNodesOf({ chain, ownNode }: Pick<Network, 'chain' | 'ownNode'>): string[] {
  return [...new Set([...(ownNode === undefined ? [] : [ownNode]), ...chain.rpcUrls])];
}

/** Whether `agreement` is 1, or a majority of the nodes. Two groups of nodes can then never agree on different answers. */
export function isValidAgreement(agreement: number, rpcUrls: readonly string[]): boolean {
  const isDistinct = new Set(rpcUrls.map((url) => new URL(url).href)).size === rpcUrls.length;
  return agreement === 1 || (isDistinct && 2 * agreement > rpcUrls.length && agreement <= rpcUrls.length);
}

function fitsChain({ chain, checkpoint, agreement }: Network): boolean {
  if (chain.genesisHash === null) return checkpoint === undefined && isValidAgreement(agreement ?? 1, chain.rpcUrls);
  return agreement === undefined && (checkpoint?.height !== 0 || checkpoint.hash === chain.genesisHash);
}

function networkOf(content: NetworkContent): Network {
  if (content.version === 1) return { ...content, serial: 0, firstBlock: 0, markets: [] };
  const { markets, ...contracts } = content.contracts;
  const newest = markets.at(-1) as TradeMarket;
  return {
    ...content,
    contracts: {
      entityRegistry: contracts.entityRegistry,
      dataRecords: contracts.dataRecords,
      groth16Verifier: contracts.groth16Verifier ?? noContract,
      sharingMarket: contracts.sharingMarket ?? noContract,
      tradeMarket: newest.address,
      ...(content.authorities && { authorities: content.authorities.contract }),
      ...(content.earlier && { earlierRecords: content.earlier.dataRecords }),
    },
    firstBlock: content.firstBlock ?? 0,
    markets,
    proxies: newest.proxies,
    threshold: newest.threshold,
    circuits: newest.circuits,
    templates: [],
  };
}
/** A circuit's verifying key, and the hashes of its downloadable files. */
export type NetworkCircuit = z.infer<typeof circuit>;

const fileSchema = z.strictObject({
  network: z.unknown(),
  signer: hexOfLength(32),
  signature: hexOfLength(64),
});

/** A network, and the public key of the signer of its network file. */
export interface SignedNetwork {
  readonly network: Network;
  /** Ed25519 key of the network's operator. */
  readonly signer: Hex;
}

function signedBytes(network: unknown): Uint8Array {
  const text = canonicalize(network);
  assert(text !== undefined, 'a network must have a canonical form');
  return utf8(`vouchsafe:network-file:1\n${text}`);
}

/** Validates `network` and signs it with the operator's Ed25519 key. Returns the file's text. */
export function signNetworkFile(network: NetworkContent, secretKey: Uint8Array): string {
  const checked = contentSchema.parse(network);
  const key = requestKeyFrom(secretKey);
  const signature = signWithRequestKey(key, signedBytes(checked));
  return fileText({ network: checked, signer: toHex(key.publicKey), signature: toHex(signature) });
}

function fileText(file: unknown): string {
  return `${JSON.stringify(file, null, 2)}\n`;
}

/**
 * Returns whether a network file contains extra white space or repeated JSON keys.
 * With such padding, a dishonest authority could propose a file that is valid, but too large to download.
 */
export function isPadded(text: string): boolean {
  return text !== fileText(JSON.parse(text));
}

/** Whether a valid network file has fields that {@link signNetworkFile} would drop. */
export function hasUnknownFields(text: string): boolean {
  const { network } = fileSchema.parse(JSON.parse(text));
  return canonicalize(network) !== canonicalize(contentSchema.parse(network));
}

/** Returns the SHA-256 of a network file. The contract `Authorities` stores this hash for the approved file. */
export function networkFileHash(text: string): Hex {
  return toHex(sha256(utf8(text)));
}

/** Caches the most recently verified files by their text, because a running program reads the same file often, and verifying it is slow. */
const verifiedFiles = new Map<string, SignedNetwork>();
const VERIFIED_FILES_MAX = 4;

/**
 * Parses a network file. Callers share the result, and must not change it.
 * @throws AppError if it is malformed, has an invalid signature, or has a newer version
 */
export function readNetworkFile(text: string): SignedNetwork {
  const file = verifiedFiles.get(text) ?? verifyNetworkFile(text);
  verifiedFiles.delete(text);
  verifiedFiles.set(text, file);
  for (const oldest of [...verifiedFiles.keys()].slice(0, -VERIFIED_FILES_MAX)) verifiedFiles.delete(oldest);
  return file;
}

function verifyNetworkFile(text: string): SignedNetwork {
  const refuse = (code: ErrorCode, what: Sentence, remedy: Sentence): never => {
    throw new AppError(code, { what, consequence: 'You have not joined the network, and nothing was changed.', remedy });
  };
  if (text.length > NETWORK_FILE_BYTES_MAX || !isBoundedJson(text))
    refuse('NETWORK_FILE_MALFORMED', say`The file is far larger than a network file.`, say`Ask the operator for the network file.`);
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
    // A number such as 1e999 can be parsed, but has no canonical form.
    canonicalize(parsed);
  } catch {
    refuse('NETWORK_FILE_MALFORMED', say`The file is not a network file (it is not JSON).`, say`Ask the operator for the network file.`);
  }
  const file = fileSchema.safeParse(parsed);
  if (!file.success)
    return refuse(
      'NETWORK_FILE_MALFORMED',
      say`The file is not a network file, or a part of it is missing.`,
      say`Ask the operator for the file again.`,
    );
  const version = z.object({ version: z.int() }).safeParse(file.data.network);
  if (version.success && version.data.version > NETWORK_FILE_VERSION)
    refuse(
      'NETWORK_FILE_NEWER_VERSION',
      say`The file has format version ${version.data.version}; this program knows up to ${NETWORK_FILE_VERSION}.`,
      say`Update Vouchsafe and join again.`,
    );
  if (!verifyRequestSignature(fromHex(file.data.signer), signedBytes(file.data.network), fromHex(file.data.signature)))
    refuse(
      'NETWORK_FILE_SIGNATURE_INVALID',
      say`The signature of the network file does not match its contents. The file was changed after it was signed.`,
      say`Get the file again from the operator, through a channel that you trust.`,
    );
  const content = contentSchema.safeParse(file.data.network);
  if (!content.success)
    return refuse(
      'NETWORK_FILE_MALFORMED',
      say`The network file is signed, but not well-formed: ${firstIssue(content.error)}`,
      say`Ask the operator for a correct file.`,
    );
  const network = networkOf(content.data);
  if (network.threshold > network.proxies.length)
    refuse(
      'NETWORK_FILE_MALFORMED',
      say`The network file lists fewer storage nodes than are needed to deliver data (the threshold).`,
      say`Ask the operator for a correct file.`,
    );
  if (!fitsChain(network))
    refuse(
      'NETWORK_FILE_MALFORMED',
      say`The network file has a setting that does not fit its chain: either the block from which programs verify the chain (checkpoint), or the number of servers that must give the same answer (agreement).`,
      say`Ask the operator for a correct file.`,
    );
  return { network, signer: file.data.signer };
}

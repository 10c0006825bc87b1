/** Set-up for the re-encryption tests: a PKG, a dataset, an offer, and a grant for t of n proxies. */

import { type Hex, toHex } from '../../../core/base/bytes.ts';
import type { Random } from '../../../core/base/ports.ts';
import type { GrantContext, SourceContext } from '../../../core/crypto/context.ts';
import { formatIdentity } from '../../../core/crypto/identity.ts';
import { encapsulate, setUp } from '../../../core/crypto/identity-encryption.ts';
import type { PairingEngine } from '../../../core/crypto/pairing-engine.ts';
import { createFragment, type Delivery, generateReEncryptionKey, shareReEncryptionKey } from '../../../core/crypto/re-encryption.ts';
import type { Fragment, Header } from '../../../core/crypto/scheme-algebra.ts';
import type { Grant, ProxyShare } from '../../../core/crypto/scheme-encodings.ts';
import { grantHash, headerHash } from '../../../core/crypto/scheme-hashes.ts';
import { generateIdentityKey } from '../released/first-identity-key.ts';
import { seededRandom } from '../runner/seeded-random.ts';

const repeated = (byte: string, length: number) => `0x${byte.repeat(length)}` as Hex;
export const chainId = 31_337n;
export const records = repeated('a1', 20);
export const market = repeated('a2', 20);
export const owner = repeated('b1', 20);
export const consumer = repeated('b2', 20);

/** Returns the context of a dataset that belongs to `owner`. `number` becomes the dataset's ID. */
export function sourceContextOf(number: number): SourceContext {
  const datasetId = `0x${number.toString(16).padStart(64, '0')}` as Hex;
  const ownerIdentity = formatIdentity({ kind: 'dataset', chainId, contract: records, pseudonym: owner, datasetId });
  return {
    chainId,
    contract: records,
    datasetId,
    owner,
    ownerIdentity,
    datasetRoot: repeated('0c', 32),
    plaintextLength: 1_000n,
    chunkSize: 65_536,
  };
}

export function receivingIdentityOf(offerId: bigint): string {
  return formatIdentity({ kind: 'receive', chainId, contract: market, pseudonym: consumer, offerId });
}

export function grantContextOf(source: SourceContext, headerHash: Uint8Array, offerId: bigint): GrantContext {
  const receiverIdentity = receivingIdentityOf(offerId);
  return { chainId, contract: market, offerId, ownerIdentity: source.ownerIdentity, receiverIdentity, headerHash: toHex(headerHash) };
}

export const proxyKeys = (count: number) => Array.from({ length: count }, (_, position) => new Uint8Array(32).fill(position + 1));

/** Sets up a PKG. Returns its parameters, and functions that create identity keys and datasets. */
export function network(engine: PairingEngine, seed: string) {
  const random = seededRandom(seed);
  const { masterSecret, publicParameters } = setUp(engine, random);
  return {
    engine,
    random,
    masterSecret,
    publicParameters,
    keyOf: (identity: string) => generateIdentityKey(engine, masterSecret, identity, random),
    dataset(number: number) {
      const sourceContext = sourceContextOf(number);
      const { header, key } = encapsulate(engine, publicParameters, sourceContext, random);
      return { sourceContext, header, key, headerHash: headerHash(engine, sourceContext, header) };
    },
  };
}

type Network = ReturnType<typeof network>;
type Dataset = ReturnType<Network['dataset']>;

/** Creates an offer's grant and `count` shares. A delivery needs `threshold` of these shares. */
export function grantOf(net: Network, dataset: Dataset, offerId: bigint, threshold: number, count: number) {
  const { engine, publicParameters, random } = net;
  const grantContext = grantContextOf(dataset.sourceContext, dataset.headerHash, offerId);
  const ownerKey = net.keyOf(dataset.sourceContext.ownerIdentity);
  const reEncryptionKey = generateReEncryptionKey(engine, publicParameters, ownerKey, grantContext, random);
  const { grant, shares } = shareReEncryptionKey(engine, reEncryptionKey, threshold, proxyKeys(count), random);
  return { grantContext, ownerKey, reEncryptionKey, grant, shares };
}

export function fragmentsOf(
  net: Network,
  grantContext: GrantContext,
  grant: Grant,
  shares: readonly ProxyShare[],
  header: Header,
  random: Random = net.random,
): Fragment[] {
  return shares.map((share) => createFragment(net.engine, net.publicParameters, grantContext, grant, share, header, random));
}

/** Builds a delivery. Its field `recorded` stands for the record on the chain, and has the correct hashes of the header and the grant. */
export function deliveryOf(
  net: Network,
  dataset: Pick<Dataset, 'sourceContext' | 'header'>,
  grantContext: GrantContext,
  grant: Grant,
  fragments: readonly Fragment[],
): Delivery {
  const { sourceContext, header } = dataset;
  const recorded = {
    headerHash: toHex(headerHash(net.engine, sourceContext, header)),
    grantHash: toHex(grantHash(net.engine, grantContext, grant)),
    threshold: grant.threshold,
    proxies: grant.proxies.length,
    receiverIdentity: receivingIdentityOf(grantContext.offerId),
  };
  return { sourceContext, grantContext, header, grant, fragments, recorded };
}

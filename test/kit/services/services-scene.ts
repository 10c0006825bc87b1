/** A small network for service tests. The chain is in memory, while keys, cryptography and HTTP are real. */

import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { z } from 'zod';
import { type Hex, toHex } from '../../../core/base/bytes.ts';
import type { GrantContext, SourceContext } from '../../../core/crypto/context.ts';
import { formatIdentity } from '../../../core/crypto/identity.ts';
import { encapsulate, setUp } from '../../../core/crypto/identity-encryption.ts';
import { addressOfPrivateKey, type PseudonymKeys } from '../../../core/crypto/key-derivation.ts';
import { createMclEngine } from '../../../core/crypto/mcl-engine.ts';
import { messageKeyFrom } from '../../../core/crypto/message-box.ts';
import type { PairingEngine } from '../../../core/crypto/pairing-engine.ts';
import { generateReEncryptionKey, shareReEncryptionKey } from '../../../core/crypto/re-encryption.ts';
import { requestKeyFrom } from '../../../core/crypto/request-key.ts';
import type { Header } from '../../../core/crypto/scheme-algebra.ts';
import type { Grant, ProxyShare } from '../../../core/crypto/scheme-encodings.ts';
import { grantHash, headerHash, publicParametersHash } from '../../../core/crypto/scheme-hashes.ts';
import { ShareKeeper } from '../../../core/network/authority/keeper/share-keeper.ts';
import { type PkgConfig, startPkg } from '../../../core/network/authority/pkg/pkg.ts';
import { PkgClient } from '../../../core/platform/clients/pkg.ts';
import { ProxyClient } from '../../../core/platform/clients/proxy.ts';
import { freshnessOf } from '../../../core/platform/hosting/service-chain.ts';
import { keySigner, pseudonymSigner, type RequestSigner } from '../../../core/platform/http/request-signature.ts';
import type { ServiceEvent } from '../../../core/platform/http/server/http-service.ts';
import { type ChainDataRecord, type ChainEntity, type ChainReader, entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import type { Documents, StoredDocument } from '../../../core/platform/rules/documents/documents.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { type ProxyConfig, startProxy } from '../../../core/program/storage-node/start.ts';
import { generateIdentityKey } from '../released/first-identity-key.ts';
import { firstPkg, pkgNetwork } from './pkg-network.ts';

export const network = {
  chainId: 31337n,
  entityRegistry: `0x${'11'.repeat(20)}` as Hex,
  dataRecords: `0x${'22'.repeat(20)}` as Hex,
  sharingMarket: `0x${'33'.repeat(20)}` as Hex,
};

/** Stores documents in memory, where they survive a restart of the service under test. Encryption is left out, and tested elsewhere. */
export class MemoryDocuments implements Documents {
  readonly texts = new Map<string, string>();

  async load<Schema extends z.ZodType>({ name, schema }: StoredDocument<Schema>): Promise<z.output<Schema> | undefined> {
    const text = this.texts.get(name);
    return text === undefined ? undefined : schema.parse(JSON.parse(text));
  }

  async save<Schema extends z.ZodType>({ name, schema }: StoredDocument<Schema>, value: z.input<Schema>): Promise<void> {
    schema.parse(value);
    this.texts.set(name, JSON.stringify(value));
  }

  async remove({ name }: Pick<StoredDocument, 'name'>): Promise<void> {
    this.texts.delete(name);
  }

  async list(prefix: string): Promise<string[]> {
    return [...this.texts.keys()].filter((name) => name.startsWith(prefix)).sort();
  }
}

/** The chain's state at the latest final block, in memory. */
export class MemoryChain implements ChainReader {
  readonly entities = new Map<Hex, ChainEntity>();
  readonly records = new Map<Hex, ChainDataRecord>();
  parameters: Hex = `0x${'00'.repeat(32)}`;
  /** If this error is set, every read throws it. */
  failure: Error | null = null;

  /** Runs when a service waits for a block. A test reveals here what an old state has hidden, or throws for a halted chain. */
  onBlock: (kind: 'recent' | 'new') => unknown = () => undefined;
  readonly freshness = freshnessOf({
    fresh: async () => this.onBlock('recent'),
    freshFromNow: async () => this.onBlock('new'),
  });

  #respond<Value>(value: Value): Promise<Value> {
    return this.failure === null ? Promise.resolve(value) : Promise.reject(this.failure);
  }

  entity = (pseudonym: Hex) => this.#respond(this.entities.get(pseudonym) ?? null);
  dataRecord = (datasetId: Hex) => this.#respond(this.records.get(datasetId) ?? null);
  parametersHash = () => this.#respond(this.parameters);
}

class TestClock {
  /** The clock adds this offset to the machine's time. */
  offsetMs = 0;
  nowMs = () => Date.now() + this.offsetMs;
}

export function freshPseudonym(index = 0): PseudonymKeys {
  const privateKey = systemRandom.bytes(32);
  return {
    index,
    account: { privateKey, address: addressOfPrivateKey(privateKey) },
    requestKey: requestKeyFrom(systemRandom.bytes(32)),
    messageKey: messageKeyFrom(systemRandom.bytes(32)),
  } as PseudonymKeys;
}

/** Creates a request signer that has no pseudonym. Applicants and operators sign their requests in this way. */
export function freshKeySigner(): RequestSigner {
  return keySigner(requestKeyFrom(systemRandom.bytes(32)));
}

let engine: Promise<PairingEngine> | undefined;
export function sharedEngine(): Promise<PairingEngine> {
  engine ??= createMclEngine();
  return engine;
}

export type World = Awaited<ReturnType<typeof createWorld>>;

/** Creates the test environment. `end` stops the services and removes the folders. */
export async function createWorld() {
  const engine = await sharedEngine();
  const chain = new MemoryChain();
  const clock = new TestClock();
  const folder = mkdtempSync(join(tmpdir(), 'services-'));
  const events: ServiceEvent[] = [];
  const operator = freshKeySigner();
  const running: { stop(): Promise<void> }[] = [];
  const { masterSecret, publicParameters } = setUp(engine, systemRandom);
  chain.parameters = toHex(publicParametersHash(engine, publicParameters));

  const pkgDocuments = new MemoryDocuments();
  const pkg = await firstPkg(pkgDocuments, engine, masterSecret);
  const proxyDocuments = new MemoryDocuments();
  const { freshness } = chain;
  const shared = { engine, chain, freshness, network, clock, random: systemRandom, log: (event: ServiceEvent) => events.push(event) };

  function enrolOnChain(keys: PseudonymKeys, roles: number, change: Partial<ChainEntity> = {}): void {
    const pseudonym = keys.account.address;
    chain.entities.set(pseudonym, {
      pseudonym,
      requestKey: toHex(keys.requestKey.publicKey),
      messageKey: toHex(keys.messageKey.publicKey),
      roles,
      expiry: BigInt(Math.floor(clock.nowMs() / 1000) + 3600),
      revoked: false,
      ...change,
    });
  }

  return {
    engine,
    chain,
    clock,
    folder,
    events,
    operator,
    masterSecret,
    publicParameters,
    pkg,
    pkgDocuments,
    proxyDocuments,
    enrolOnChain,

    async startPkg(change: Partial<PkgConfig> = {}) {
      const service = await startPkg({
        ...shared,
        listen: { host: '127.0.0.1', port: 0 },
        ...pkgNetwork(join(folder, 'pkg'), network, { pkg }),
        documents: pkgDocuments,
        keeper: new ShareKeeper(change.documents ?? pkgDocuments, engine, systemRandom),
        operatorKey: operator.keyId,
        ...change,
      });
      running.push(service);
      return service;
    },

    async startProxy(change: Partial<ProxyConfig> = {}) {
      const service = await startProxy({
        ...shared,
        listen: { host: '127.0.0.1', port: 0 },
        home: join(folder, 'proxy'),
        documents: proxyDocuments,
        parameters: publicParameters,
        ...change,
      });
      running.push(service);
      return service;
    },

    pkgClient(url: string, enrolmentAddress: Hex) {
      const { chainId, entityRegistry } = network;
      return new PkgClient({ url, network: { chainId, entityRegistry, enrolmentAddress }, clock, random: systemRandom });
    },

    async proxyClient(url: string, keys?: PseudonymKeys) {
      const { signingKey } = await new ProxyClient({ url, index: 1, signingKey: '0x', clock, random: systemRandom }).info();
      return new ProxyClient({
        url,
        index: 1,
        signingKey,
        clock,
        random: systemRandom,
        ...(keys === undefined ? {} : { signer: pseudonymSigner(keys) }),
      });
    },

    async end() {
      await Promise.all(running.map((service) => service.stop()));
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

export interface Trade {
  readonly owner: PseudonymKeys;
  readonly consumer: PseudonymKeys;
  readonly datasetId: Hex;
  readonly offerId: bigint;
  readonly sourceContext: SourceContext;
  readonly grantContext: GrantContext;
  readonly header: Header;
  readonly headerHash: Hex;
  readonly key: Uint8Array;
  readonly grant: Grant;
  readonly grantHash: Hex;
  readonly shares: readonly ProxyShare[];
  readonly ciphertext: { readonly path: string; readonly sha256: Hex; readonly bytes: number };
  readonly receiverKey: ReturnType<typeof generateIdentityKey>;
}

/** Records a dataset, and makes a grant for the given proxies. */
export async function createTrade(
  world: World,
  proxies: readonly { readonly signingKey: Uint8Array }[],
  options: { threshold?: number; ciphertextBytes?: number } = {},
): Promise<Trade> {
  const { engine, chain, publicParameters, masterSecret } = world;
  const owner = freshPseudonym(1);
  const consumer = freshPseudonym(2);
  world.enrolOnChain(owner, entityRoles.owner);
  world.enrolOnChain(consumer, entityRoles.consumer);
  const { chainId, dataRecords, sharingMarket } = network;
  const datasetId = toHex(new Uint8Array([0, ...systemRandom.bytes(31)]));
  const offerId = BigInt(toHex(systemRandom.bytes(31)));
  const ownerIdentity = formatIdentity({ kind: 'dataset', chainId, contract: dataRecords, pseudonym: owner.account.address, datasetId });
  const receiverIdentity = formatIdentity({
    kind: 'receive',
    chainId,
    contract: sharingMarket,
    pseudonym: consumer.account.address,
    offerId,
  });
  const content = systemRandom.bytes(options.ciphertextBytes ?? 300_000);
  const sha256 = `0x${createHash('sha256').update(content).digest('hex')}` as Hex;
  const path = join(world.folder, `source-${sha256.slice(2, 10)}`);
  writeFileSync(path, content);
  const sourceContext: SourceContext = {
    chainId,
    contract: dataRecords,
    datasetId,
    owner: owner.account.address,
    ownerIdentity,
    datasetRoot: toHex(new Uint8Array(32).fill(7)),
    plaintextLength: 1000n,
    chunkSize: 65536,
  };
  const { header, key } = encapsulate(engine, publicParameters, sourceContext, systemRandom);
  const hash = toHex(headerHash(engine, sourceContext, header));
  chain.records.set(datasetId, {
    datasetId,
    owner: owner.account.address,
    datasetRoot: 7n,
    headerHash: hash,
    ciphertextHash: sha256,
    ciphertextSize: BigInt(content.length),
  });
  const grantContext: GrantContext = { chainId, contract: sharingMarket, offerId, ownerIdentity, receiverIdentity, headerHash: hash };
  const reKey = generateReEncryptionKey(
    engine,
    publicParameters,
    generateIdentityKey(engine, masterSecret, ownerIdentity, systemRandom),
    grantContext,
    systemRandom,
  );
  const { grant, shares } = shareReEncryptionKey(
    engine,
    reKey,
    options.threshold ?? 1,
    proxies.map(({ signingKey }) => signingKey),
    systemRandom,
  );
  const recordedGrantHash = toHex(grantHash(engine, grantContext, grant));
  const receiverKey = generateIdentityKey(engine, masterSecret, receiverIdentity, systemRandom);
  const ciphertext = { path, sha256, bytes: content.length };
  return {
    owner,
    consumer,
    datasetId,
    offerId,
    sourceContext,
    grantContext,
    header,
    headerHash: hash,
    key,
    grant,
    grantHash: recordedGrantHash,
    shares,
    ciphertext,
    receiverKey,
  };
}

/** Returns the error code that `promise` rejects with, or 'no error' if it resolves. */
export async function codeOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
  } catch (error) {
    return (error as { code?: string }).code ?? String(error);
  }
  return 'no error';
}

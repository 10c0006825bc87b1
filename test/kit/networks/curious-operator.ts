/** The sole operator of a test network, who uses every secret of its services and all their traffic to read its members' data. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Wallet } from 'ethers';
import { assert } from '../../../core/base/assert.ts';
import { ByteSource } from '../../../core/base/byte-source.ts';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { decodeTwins } from '../../../core/crypto/authority-encodings.ts';
import { decodeSourceContext } from '../../../core/crypto/context.ts';
import { fileLabelOf } from '../../../core/crypto/file-stream.ts';
import { decapsulate } from '../../../core/crypto/identity-encryption.ts';
import { makeKeyPart } from '../../../core/crypto/key-parts.ts';
import { decodeHeader } from '../../../core/crypto/scheme-encodings.ts';
import { type DocumentLock, openDocument } from '../../../core/crypto/sealed-document.ts';
import { readManifest } from '../../../core/dataset/table/payload.ts';
import { systemSealing } from '../../../core/platform/home/argon2id.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { contractDomain, enrolmentTypes } from '../../../core/platform/rules/membership/enrolment.ts';
import type { TableKey } from '../../../core/platform/tables/payload-file.ts';
import { readPayload } from '../../../core/platform/tables/payload-file.ts';

/** Records every byte that a server of this process receives or sends. */
export function recordTraffic() {
  const all: Buffer[][] = [];
  const onSocket = (message: unknown) => {
    const { socket } = message as { socket: Socket };
    const streams = { received: [] as Buffer[], sent: [] as Buffer[] };
    const write = socket.write.bind(socket) as (...given: unknown[]) => boolean;
    socket.on('data', (piece: Buffer) => streams.received.push(Buffer.from(piece)));
    socket.write = (piece: string | Uint8Array, ...rest: unknown[]) => {
      streams.sent.push(Buffer.from(piece));
      return write(piece, ...rest);
    };
    all.push(streams.received, streams.sent);
  };
  subscribe('net.server.socket', onSocket);
  return { bytes: () => Buffer.concat(all.flat()), stop: () => unsubscribe('net.server.socket', onSocket) };
}

/** `spy` is an ordinary membership of the operator, through which it reads the chain. */
export async function curiousOperator(networkHome: string, lock: DocumentLock, spy: OpenHome) {
  const documents = new Map<string, Record<string, unknown>>();
  const homes = readdirSync(networkHome, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('home-key.sealed'));
  for (const home of homes.map(dirname)) {
    const snapshot = await (await HomeStore.openForBackup(join(networkHome, home), lock)).snapshot();
    for (const [name, sealed] of snapshot.documents)
      documents.set(`${home}/${name}`, Object(await openDocument(systemSealing, name, { key: snapshot.key }, sealed)));
  }
  const { engine, parameters, random, chain, network } = spy;
  const accountKey = documents.get('pkg/pkg-authority')?.enrolmentKey as Hex;
  const [held] = (documents.get('pkg/authority-shares')?.shares ?? []) as { published: Hex; share: Hex }[];
  assert(held !== undefined, 'the authority holds the whole secret');
  const share = { twins: decodeTwins(engine, fromHex(held.published).subarray(0, 192)), share: engine.decodeG2(fromHex(held.share)) };

  /** Removes the paper's encryption, as a judge does. */
  const outerLayer = async (datasetId: Hex): Promise<TableKey & { readonly path: string }> => {
    const record = await chain.dataRecord(datasetId);
    const [proxy] = spy.proxies(spy.keysOf(0));
    assert(record !== null && proxy !== undefined, 'the dataset is recorded');
    const stored = await proxy.getHeader(record.headerHash);
    const context = decodeSourceContext(stored.context);
    const key = decapsulate(
      engine,
      parameters,
      makeKeyPart(engine, share, context.ownerIdentity, random),
      decodeHeader(engine, stored.header),
      context,
    );
    assert(key !== null, 'the operator can make the key of every identity');
    return { key, label: fileLabelOf(context), path: join(networkHome, 'proxy-1', 'ciphertexts', record.ciphertextHash.slice(2)) };
  };

  return {
    /** Every value of 32 bytes in the documents of the authority, the storage nodes and the operator. */
    secrets: [...new Set(JSON.stringify([...documents.values()]).match(/\b0x[0-9a-f]{64}\b/g))].map((hex) => fromHex(hex as Hex)),

    /** Returns the whole decrypted content of a dataset. `innerKey` is used only if the dataset is sealed. */
    async payload(datasetId: Hex, innerKey: Uint8Array): Promise<Buffer> {
      const { path, ...outer } = await outerLayer(datasetId);
      return readPayload(path, { ...outer, innerKey }, undefined, ({ pieces }) => buffer(pieces));
    },

    /** Returns the column titles of a dataset, or null if it is sealed and none of `innerKeys` opens it. */
    async read(datasetId: Hex, innerKeys: readonly Uint8Array[]): Promise<string[] | null> {
      const { path, ...outer } = await outerLayer(datasetId);
      const titles = (innerKey: Uint8Array) =>
        readPayload(path, { ...outer, innerKey }, undefined, async ({ pieces }) => {
          const { columns } = await readManifest(new ByteSource(pieces, () => new Error('the payload is truncated')));
          return columns.map(({ title }) => title);
        });
      for (const innerKey of innerKeys)
        try {
          return await titles(innerKey);
        } catch (error) {
          if ((error as { code?: string }).code !== 'FILE_CHANGED') throw error;
        }
      return null;
    },

    /** Enrols a member's pseudonym again, with a message key of the operator. */
    async replaceMessageKey(pseudonym: Hex, messageKey: Uint8Array): Promise<void> {
      const entity = await chain.entity(pseudonym);
      assert(entity !== null, 'the pseudonym is enrolled');
      const { requestKey, roles, expiry } = entity;
      const enrolment = { pseudonym, requestKey, messageKey: toHex(messageKey), roles, expiry: Number(expiry) + 1, secretCommitment: '0' };
      const domain = contractDomain(BigInt(network.chain.chainId), network.contracts.entityRegistry);
      const signature = (await new Wallet(accountKey).signTypedData(domain, enrolmentTypes, enrolment)) as Hex;
      const call = { contract: 'entityRegistry', method: 'enrol', arguments: [enrolment, signature] } as const;
      await spy.outbox.perform('replace-enrolment', spy.keysOf(0).account, call);
    },
  };
}

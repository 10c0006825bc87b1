/** The sole operator of a test network, who uses every secret of its services and all their traffic to read its members' data. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readdirSync } from 'node:fs';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Wallet } from 'ethers';
import { assert } from '../../../core/base/assert.ts';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { type MessageKey, messageKeyFrom } from '../../../core/crypto/message-box.ts';
import { type DocumentLock, openDocument } from '../../../core/crypto/sealed-document.ts';
import { openOuterLayer, tryToRead } from '../../../core/demo/operator-attempt.ts';
import { systemSealing } from '../../../core/platform/home/argon2id.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { contractDomain, enrolmentTypes } from '../../../core/platform/rules/membership/enrolment.ts';
import { readPayload } from '../../../core/platform/tables/payload-file.ts';
import { openInnerKey } from '../../../core/trade/rules/seals/inner-key.ts';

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
  const bytes = () => Buffer.concat(all.flat());
  /** Whether a secret was sent, as it is or in hexadecimal. */
  const includes = (secret: Uint8Array | string) =>
    [Buffer.from(secret), Buffer.from(secret).toString('hex')].some((form) => bytes().includes(form));
  return { bytes, includes, stop: () => unsubscribe('net.server.socket', onSocket) };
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
  const { chain, network } = spy;
  const accountKey = documents.get('pkg/pkg-authority')?.enrolmentKey as Hex;
  const outerLayer = (datasetId: Hex) => openOuterLayer(networkHome, lock, spy, datasetId);

  /** Every value of 32 bytes in the documents of the authority, the storage nodes and the operator. */
  const secrets = [...new Set(JSON.stringify([...documents.values()]).match(/\b0x[0-9a-f]{64}\b/g))].map((hex) => fromHex(hex as Hex));

  /** Returns the column titles of a dataset, or null if it is sealed and none of `innerKeys` opens it. */
  async function read(datasetId: Hex, innerKeys: readonly Uint8Array[]): Promise<string[] | null> {
    const outer = await outerLayer(datasetId);
    return tryToRead({ ...outer, guesses: [...outer.guesses, ...innerKeys] });
  }

  return {
    secrets,
    read,

    /** Tries the operator's secrets as inner keys. Also tries them, and `more`, as keys of the boxes in `offers`. */
    async readWithOffers(datasetId: Hex, offers: readonly { offerId: bigint; words: string }[], ...more: MessageKey[]) {
      const innerKeys = [...secrets];
      for (const key of [...secrets.map(messageKeyFrom), ...more])
        for (const { offerId, words } of offers) innerKeys.push((await openInnerKey(key, offerId, words)) ?? key.privateKey);
      return read(datasetId, [...new Set(innerKeys)]);
    },

    /** Returns the whole decrypted content of a dataset. `innerKey` is used only if the dataset is sealed. */
    async payload(datasetId: Hex, innerKey: Uint8Array): Promise<Buffer> {
      const { path, ...outer } = await outerLayer(datasetId);
      return readPayload(path, { ...outer, innerKey }, undefined, ({ pieces }) => buffer(pieces));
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

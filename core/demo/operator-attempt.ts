/**
 * The demo's last attempt on the sold data: the sole operator takes its master secret and the stored file, and tries to decrypt.
 * The secret removes the paper's encryption. The attempt then fails at the seal, and would succeed on a file without one.
 */
import { createHash } from 'node:crypto';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { isAppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { ByteSource } from '../base/byte-source.ts';
import { fromHex, type Hex } from '../base/bytes.ts';
import { decodeTwins } from '../crypto/authority-encodings.ts';
import { decodeSourceContext } from '../crypto/context.ts';
import { fileLabelOf } from '../crypto/file-stream.ts';
import { decapsulate } from '../crypto/identity-encryption.ts';
import { makeKeyPart } from '../crypto/key-parts.ts';
import { g2Bytes } from '../crypto/pairing-engine.ts';
import { decodeHeader } from '../crypto/scheme-encodings.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';
import { readManifest } from '../dataset/table/payload.ts';
import { sharesDocument } from '../network/authority/keeper/shares.ts';
import { HomeStore } from '../platform/home/home-store.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import { PayloadIsSealed, readPayload, type TableKey } from '../platform/tables/payload-file.ts';
import type { StoryListener, StoryPlan } from './story-parts.ts';

/** A stored file with its outer key. `guesses` are the inner keys that the operator can make from what it has. */
type OuterLayer = TableKey & { readonly path: string; readonly guesses: readonly Uint8Array[] };

/** Makes a dataset's outer key from the secret in the operator's folder. `member` serves only to read the public record and header. */
export async function openOuterLayer(networkHome: string, lock: DocumentLock, member: OpenHome, datasetId: Hex): Promise<OuterLayer> {
  const { engine, parameters, random, chain } = member;
  const store = await HomeStore.openToRead(join(networkHome, 'pkg'), lock);
  const held = (await store.read(sharesDocument.name, sharesDocument.schema).finally(() => store.close()))?.shares[0];
  const record = await chain.dataRecord(datasetId);
  assert(held !== undefined && record !== null, 'a sole authority must hold the whole secret, and the dataset must be recorded');
  const [file] = globSync(`proxy-*/ciphertexts/${record.ciphertextHash.slice(2)}`, { cwd: networkHome });
  const stored = await Promise.any(member.proxies(member.keysOf(0)).map((proxy) => proxy.getHeader(record.headerHash)));
  const context = decodeSourceContext(stored.context);
  const secret = fromHex(held.share);
  const share = { twins: decodeTwins(engine, fromHex(held.published).subarray(0, 2 * g2Bytes)), share: engine.decodeG2(secret) };
  const identityKey = makeKeyPart(engine, share, context.ownerIdentity, random);
  const key = decapsulate(engine, parameters, identityKey, decodeHeader(engine, stored.header), context);
  assert(key !== null && file !== undefined, 'the operator must have the file, and the key of every identity');
  return { key, label: fileLabelOf(context), path: join(networkHome, file), guesses: [key, createHash('sha256').update(secret).digest()] };
}

/** Returns the titles of a file's columns, or null if the file is sealed and no guess opens it. Throws if the outer key is wrong. */
export async function tryToRead({ path, key, label, guesses }: OuterLayer): Promise<string[] | null> {
  for (const innerKey of [undefined, ...guesses])
    try {
      return await readPayload(path, { key, label, innerKey }, undefined, async ({ pieces }) => {
        const { columns } = await readManifest(new ByteSource(pieces, () => new Error('the payload is truncated')));
        return columns.map(({ title }) => title);
      });
    } catch (error) {
      const isStoppedBySeal = innerKey === undefined ? error instanceof PayloadIsSealed : isAppError(error, 'FILE_CHANGED');
      if (!isStoppedBySeal) throw error;
    }
  return null;
}

export async function playOperator({ folder, lock }: StoryPlan, datasetId: Hex, member: OpenHome, listener: StoryListener): Promise<void> {
  listener.stage(0, 'The operator tries to read the data');
  listener.done("The operator takes its master secret, and Ada's file from one of its storage nodes.");
  const titles = await tryToRead(await openOuterLayer(join(folder, 'network'), lock, member, datasetId));
  listener.done('The secret opens the outer encryption. Inside is a seal, whose key Ada has sent only to Carl, with her offer.');
  listener.check('the operator fails to decrypt the data', titles === null);
}

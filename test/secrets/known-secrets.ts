/**
 * Collects the secrets to search for. The test itself chose ("planted") the recovery phrases, the names and the passphrase.
 * The product generated all other secrets, so this file reads them from the sealed homes.
 */

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { buffer } from 'node:stream/consumers';
import { mnemonicToEntropy } from '@scure/bip39';
import { wordlist } from '@scure/bip39/wordlists/english.js';
import { z } from 'zod';
import { assert } from '../../core/base/assert.ts';
import { fromHex, type Hex, isHex, utf8 } from '../../core/base/bytes.ts';
import { decodeGrantContext, decodeSourceContext } from '../../core/crypto/context.ts';
import { decapsulate } from '../../core/crypto/identity-encryption.ts';
import { applicantKey, pseudonymKeys, seedOfPhrase } from '../../core/crypto/key-derivation.ts';
import { createMclEngine } from '../../core/crypto/mcl-engine.ts';
import { messageKeyFrom, openBox } from '../../core/crypto/message-box.ts';
import { type G2Element, g2Bytes, type PairingEngine } from '../../core/crypto/pairing-engine.ts';
import { lagrangeCoefficient } from '../../core/crypto/scalar.ts';
import {
  decodeHeader,
  decodeIdentityKey,
  decodeProxyShare,
  decodePublicParameters,
  type ProxyShare,
} from '../../core/crypto/scheme-encodings.ts';
import { type DocumentLock, openDocument } from '../../core/crypto/sealed-document.ts';
import { systemSealing } from '../../core/platform/home/argon2id.ts';
import { HomeStore } from '../../core/platform/home/home-store.ts';
import type { networkFolders } from '../../core/platform/network-file/folders.ts';
import { proxyShareLabel } from '../../core/platform/rules/messages/proxy-messages.ts';
import { readNetworkFile } from '../../core/platform/rules/network/network-file.ts';
import { KeyedFile } from '../../core/platform/system/keyed-file.ts';
import { HomeFolders } from '../../core/platform/tables/home-folders.ts';
import { fileIn, readNote } from '../../core/platform/tables/keyed-folder.ts';
import { withTable } from '../../core/platform/tables/table-folder.ts';
import type { Secret } from './encodings.ts';

/** An owner or buyer whose recovery phrase the test knows. */
export interface Person {
  readonly name: string;
  readonly contact: string;
  readonly home: string;
  readonly phrase: string;
}

interface KnownPlaces {
  readonly passphrase: string;
  /** The passphrase or key that opens all homes. */
  readonly lock: DocumentLock;
  readonly owner: Person;
  readonly consumer: Person;
  readonly network: ReturnType<typeof networkFolders>;
  readonly data: string;
}

/** This many consecutive words of a phrase count as a leak. Fewer words could also occur in ordinary text. */
const wordsInARow = 4;
/** This many consecutive rows of the data count as a leak. */
const rowsInARow = 3;

const hex = z.custom<Hex>(isHex);
export const text = (name: string, value: string): Secret => ({ name, bytes: utf8(value), form: 'text' });
export const key = (name: string, value: Hex | Uint8Array): Secret => ({
  name,
  bytes: typeof value === 'string' ? fromHex(value) : value,
  form: 'number',
});

/**
 * Returns the second half of a compressed G2 point as the secret to search for.
 * That half is a coordinate without flag bits, so every encoding of the point contains that half unchanged.
 */
function point(engine: PairingEngine, name: string, element: G2Element): Secret {
  return key(name, engine.encodeG2(element).subarray(g2Bytes / 2));
}

/** Returns two forms of a share: the stored form, and the share's first coordinate as the library mcl keeps it in memory. */
export function shareForms(engine: PairingEngine, name: string, share: G2Element): Secret[] {
  const decoded = engine.decodeG2(engine.encodeG2(share));
  assert(decoded instanceof Uint32Array, 'the share must come from the mcl engine');
  return [point(engine, name, share), { name, bytes: new Uint8Array(decoded.buffer, 0, g2Bytes / 2), form: 'bytes' }];
}

/** Reads the secrets from the homes, which must be closed. */
export async function knownSecrets({ passphrase, lock, owner, consumer, network, data }: KnownPlaces): Promise<Secret[]> {
  const engine = await createMclEngine();
  const secrets = [text('the passphrase', passphrase)];
  for (const [who, person] of [
    ['owner', owner],
    ['consumer', consumer],
  ] as const) {
    secrets.push(text(`the real name of the ${who}`, person.name), text(`the contact of the ${who}`, person.contact));
    secrets.push(...(await keysOfPhrase(`the ${who}`, person.phrase)));
    secrets.push(await homeKey(`the ${who}`, person.home, lock));
  }

  const operator = await documentOf(network.operator, lock, 'operator', z.object({ networkKey: hex, decisionKey: hex, treasuryKey: hex }));
  secrets.push(await homeKey('the operator', network.operator, lock));
  secrets.push(key('the network key', operator.networkKey), key('the decision key', operator.decisionKey));
  secrets.push(key('the treasury key', operator.treasuryKey));

  secrets.push(...(await pkgSecrets(engine, network.pkg, lock)));

  for (const [position, home] of network.proxies.entries()) {
    const own = await documentOf(home, lock, 'proxy-keys', z.object({ signingKey: hex, messageKey: hex }));
    const who = `proxy ${position + 1}`;
    secrets.push(key(`the signing key of ${who}`, own.signingKey), key(`the message key of ${who}`, own.messageKey));
    secrets.push(await homeKey(who, home, lock));
  }

  for (const [group, homes] of network.validators.entries())
    for (const [member, home] of homes.entries()) {
      const own = await documentOf(home, lock, 'validator-keys', z.object({ consensusKey: hex, transportKey: hex }));
      const who = `validator ${group + 1}-${member + 1}`;
      secrets.push(key(`the consensus key of ${who}`, own.consensusKey), key(`the transport key of ${who}`, own.transportKey));
      secrets.push(await homeKey(who, home, lock));
    }

  // The owner may have sold a part, which lies beside its source.
  const { datasetId } = await documentOf(consumer.home, lock, 'bought-', z.object({ datasetId: hex }));
  const dataset = await documentOf(
    owner.home,
    lock,
    `dataset-${datasetId.slice(2)}`,
    z.object({ datasetId: hex, seed: hex, identityKey: hex, header: hex, context: hex }),
  );
  const identityKey = decodeIdentityKey(engine, fromHex(dataset.identityKey));
  const { pkg } = readNetworkFile(await readFile(network.networkFile, 'utf8')).network;
  const parameters = decodePublicParameters(engine, fromHex(pkg.parameters));
  const encapsulated = decodeHeader(engine, fromHex(dataset.header));
  const dataKey = decapsulate(engine, parameters, identityKey, encapsulated, decodeSourceContext(fromHex(dataset.context)));
  assert(dataKey !== null, 'the header must open with the key of its identity');
  secrets.push(key('the seed of the dataset', dataset.seed), key('the data-encryption key', dataKey));
  secrets.push(point(engine, 'A1 of the dataset', identityKey.a1), point(engine, 'A2 of the dataset', identityKey.a2));
  return [
    ...secrets,
    ...(await grantSecrets(engine, network.proxies, lock)),
    ...(await folderKeys('the dataset', owner.home, 'datasets', lock)),
    ...(await folderKeys('the received data', consumer.home, 'received', lock)),
    ...(await readings(owner.home, lock, dataset.datasetId, data)),
  ];
}

async function pkgSecrets(engine: PairingEngine, home: string, lock: DocumentLock): Promise<Secret[]> {
  // The schema is strict, so this line fails if the document also contains a master secret.
  const { enrolmentKey } = await documentOf(home, lock, 'pkg-authority', z.strictObject({ version: z.literal(1), enrolmentKey: hex }));
  const { requestKey, messageKey } = await documentOf(home, lock, 'judge-keys', z.object({ requestKey: hex, messageKey: hex }));
  const { shares } = await documentOf(home, lock, 'authority-shares', z.object({ shares: z.tuple([z.object({ share: hex })]) }));
  return [
    ...shareForms(engine, 'the share of the PKG', engine.decodeG2(fromHex(shares[0].share))),
    key('the enrolment key', enrolmentKey),
    key('the request key of the PKG', requestKey),
    key('the message key of the PKG', messageKey),
    await homeKey('the PKG', home, lock),
  ];
}

/** Decrypts and returns the proxies' shares of each re-encryption key. Also returns K2, the secret that the shares combine into. */
async function grantSecrets(engine: PairingEngine, proxies: readonly string[], lock: DocumentLock): Promise<Secret[]> {
  const byOffer = new Map<string, ProxyShare[]>();
  for (const home of proxies) {
    const { messageKey } = await documentOf(home, lock, 'proxy-keys', z.object({ messageKey: hex }));
    const database = new DatabaseSync(join(home, 'proxy.sqlite'), { readOnly: true });
    const rows = database.prepare('SELECT offer_id, context, share_box FROM sale_grant').all() as unknown as StoredGrant[];
    database.close();
    for (const { offer_id: offer, context, share_box: box } of rows) {
      const share = await openBox(messageKeyFrom(fromHex(messageKey)), proxyShareLabel(decodeGrantContext(context)), box);
      assert(share !== null, 'a proxy must be able to open its own share');
      byOffer.set(offer, [...(byOffer.get(offer) ?? []), decodeProxyShare(engine, share)]);
    }
  }
  assert(byOffer.size > 0, 'the proxies must hold at least one grant');
  return [...byOffer.values()].flatMap((shares) => {
    const [first, second] = shares as [ProxyShare, ProxyShare];
    const indices = [first.index, second.index];
    const part = ({ index, share }: ProxyShare) => engine.multiplyG2(share, lagrangeCoefficient(index, indices, 0));
    return [
      ...shares.map(({ index, share }) => point(engine, `share ${index} of K2`, share)),
      point(engine, 'K2', engine.addG2(part(first), part(second))),
    ];
  });
}

interface StoredGrant {
  readonly offer_id: string;
  readonly context: Uint8Array;
  readonly share_box: Uint8Array;
}

async function keysOfPhrase(who: string, phrase: string): Promise<Secret[]> {
  const args = phrase.split(' ');
  const rows = Array.from({ length: args.length - wordsInARow + 1 }, (_, first) => args.slice(first, first + wordsInARow));
  const seed = await seedOfPhrase(phrase);
  const { account, requestKey, messageKey } = pseudonymKeys(seed, 0);
  return [
    ...rows.flatMap((row) => [' ', '\n', '","'].map((between) => text(`words of the phrase of ${who}`, row.join(between)))),
    key(`the entropy of the phrase of ${who}`, mnemonicToEntropy(phrase, wordlist)),
    key(`the seed of the phrase of ${who}`, seed),
    key(`the applicant key of ${who}`, applicantKey(seed).privateKey),
    key(`the chain key of ${who}`, account.privateKey),
    key(`the request key of ${who}`, requestKey.privateKey),
    key(`the message key of ${who}`, messageKey.privateKey),
  ];
}

/** Returns a home's key, under which the home's documents are sealed. */
async function homeKey(who: string, home: string, lock: DocumentLock): Promise<Secret> {
  const sealed = await readFile(join(home, 'home-key.sealed'));
  const opened = (await openDocument(systemSealing, 'home-key', lock, sealed)) as { key: Hex };
  return key(`the home key of ${who}`, opened.key);
}

async function folderKeys(what: string, home: string, kind: string, lock: DocumentLock): Promise<Secret[]> {
  const { folderKey } = await HomeStore.openToRead(home, lock);
  return (await readdir(join(home, kind))).map((name) => key(`the folder key of ${what}`, folderKey(`${kind}/${name}`)));
}

/** Returns the readings as text from the CSV file, as the integers in memory, as compressed frames, and as the stored statistics. */
async function readings(ownerHome: string, lock: DocumentLock, datasetId: Hex, data: string): Promise<Secret[]> {
  const lines = (await readFile(data, 'utf8')).trim().split('\n').slice(1);
  const rows = lines.slice(0, -rowsInARow).map((_, first) => lines.slice(first, first + rowsInARow));
  const secrets = rows.map((row) => text('readings as text', row.join('\n')));
  secrets.push(...lines.map((line) => text('a reading as text', line.slice(line.indexOf(',') + 1))));
  const store = await HomeStore.openToRead(ownerHome, lock);
  const folder = new HomeFolders(ownerHome, store.folderKey).ownFiles(datasetId);
  // The last bytes belong to the last column's values. The first bytes may be regular times, which compress to almost nothing.
  const frames = await buffer(KeyedFile.pieces(fileIn(folder, 'table')));
  secrets.push({ name: 'readings as frames', bytes: frames.subarray(-64, -32), form: 'bytes' });
  const facts = readNote(folder, 'commitment.json')?.match(/"facts":\[[^\]]+/g);
  assert(facts != null, 'the commitment must be stored');
  secrets.push(...facts.map((list) => text('readings as statistics', list.slice('"facts":['.length))));
  await withTable(folder, async (table) => {
    for (const position of table.columns.keys())
      for await (const block of table.integers(position))
        for (let first = 0; first + rowsInARow < block.length; first++) {
          const bytes = new Uint8Array(block.slice(first, first + rowsInARow).buffer);
          secrets.push({ name: 'readings as integers', bytes, form: 'bytes' });
        }
  });
  return secrets;
}

/** Reads one document and parses it with `schema`. `start` is the document's name, or a prefix that matches only that document. */
async function documentOf<Value>(home: string, lock: DocumentLock, start: string, schema: z.ZodType<Value>): Promise<Value> {
  const store = await HomeStore.open(home, lock);
  try {
    const [name, ...more] = (await store.list()).filter((each) => each === start || (start.endsWith('-') && each.startsWith(start)));
    const value = name === undefined || more.length > 0 ? null : await store.read(name, schema);
    assert(value !== null, `${home} must have exactly one document ${start}`);
    return value;
  } finally {
    await store.close();
  }
}

/** Compares the seal with known answers, and with a plain reading of docs/spec/trade.md#the-seal that shares no code with it. */
import { createDecipheriv, createHash, createHmac, hkdfSync, randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { verifyMessage } from 'ethers';
import { describe, expect, test } from 'vitest';
import { nodeAead } from '../../core/platform/system/node-aead.ts';
import { fromHex, type Hex, toHex } from '../../core/base/bytes.ts';
import { addressOfPrivateKey, pseudonymKeys, storedSeed } from '../../core/crypto/key-derivation.ts';
import { listingIdOf } from '../../core/platform/rules/seals/derived.ts';
import { innerKeyOf } from '../../core/trade/rules/seals/inner-key.ts';
import { partnerKeyOf } from '../../core/features/listings/rules/share-rules.ts';
import { signOrigin } from '../../core/platform/rules/seals/origin.ts';
import { signComplaint } from '../../core/trade/rules/seals/complaint.ts';
import { withRecipient } from '../../core/trade/rules/seals/recipient.ts';
import { type SaleFacts, withSeal } from '../../core/trade/rules/seals/sale-facts.ts';
import { sealPayload } from '../../core/platform/rules/seals/payload.ts';

const filled = (byte: string): Hex => `0x${byte.repeat(32)}`;
const privateKey = fromHex(filled('11'));
const account = { privateKey, address: addressOfPrivateKey(privateKey) };
const datasetId = filled('22');
const listingSalt = filled('33');
const salt = filled('44');
const manifestHash = filled('55');
const listingId = listingIdOf(account.address, listingSalt);
const payload = Buffer.from('a payload');
const origin = signOrigin(account, { listingSalt, period: 490_000 }, { datasetId, datasetRoot: 5n, manifestHash });
const innerKey = innerKeyOf(account, datasetId);

async function sealed(): Promise<Buffer> {
  const sealing = { innerKey, salt: fromHex(salt), origin, owner: account.address };
  const pieces = sealPayload(nodeAead, sealing, { bytes: payload.length, pieces: ReadableStream.from([payload]) });
  return buffer(ReadableStream.from(pieces));
}

function derived(key: Uint8Array, purpose: string, ...subjects: Uint8Array[]): Buffer {
  const hmac = createHmac('sha256', key);
  for (const part of [Buffer.from(`vouchsafe:listing:1:${purpose}`), ...subjects]) {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(part.length);
    hmac.update(length).update(part);
  }
  return hmac.digest();
}

test('gives the known answers', async () => {
  const answers = {
    privateKey: toHex(privateKey),
    datasetId,
    listingSalt,
    salt,
    datasetRoot: '5',
    manifestHash,
    payload: toHex(payload),
    innerKey: toHex(innerKey),
    partnerKey: toHex(partnerKeyOf(account, listingId).publicKey),
    origin,
    sealedSha256: toHex(createHash('sha256').update(await sealed()).digest()),
  };
  await expect(`${JSON.stringify(answers, null, 2)}\n`).toMatchFileSnapshot('sealed-payload.json');
});

test('follows the specification', async () => {
  expect(toHex(innerKey)).toBe(toHex(derived(privateKey, 'inner-key', fromHex(datasetId))));
  expect(toHex(partnerKeyOf(account, listingId).privateKey)).toBe(toHex(derived(privateKey, 'partner-key', fromHex(listingId))));
  const root = fromHex(`0x${'00'.repeat(31)}05`);
  const signed = derived(fromHex(listingId), 'origin', fromHex(datasetId), root, fromHex(manifestHash), Buffer.from('[490000,null]'));
  expect(verifyMessage(signed, JSON.parse(origin).signature).toLowerCase()).toBe(account.address);

  const file = await sealed();
  const mark = Buffer.from('VOUCHSAFEPAYLOAD\x00\x03');
  expect(file.subarray(0, 50)).toEqual(Buffer.concat([mark, fromHex(salt)]));
  const key = Buffer.from(hkdfSync('sha256', innerKey, fromHex(salt), 'vouchsafe:1:seal', 32));
  const fileKey = Buffer.from(hkdfSync('sha256', key, 'vouchenc\x00\x01\x00\x01\x00\x00', 'vouchsafe:1:file', 32));
  const cipher = createDecipheriv('aes-256-gcm', fileKey, fromHex(`0x${'00'.repeat(11)}01`));
  cipher.setAAD(mark).setAuthTag(file.subarray(-16));
  const content = Buffer.concat([cipher.update(file.subarray(50, -16)), cipher.final()]);
  expect(content).toEqual(Buffer.concat([Buffer.from(origin.padEnd(1024)), fromHex('0x0000000000000009'), payload], 8192));
});

describe('a sale', () => {
  const buyerSeed = fromHex(`0x${'66'.repeat(64)}`);
  const buyer = pseudonymKeys(storedSeed(buyerSeed), 0);
  const requestId = filled('77');
  const offerId = fromHex(`0x${'00'.repeat(31)}08`);
  const datasetKey = '0x9999';
  const saleOrigin = signOrigin(account, undefined, { datasetId, datasetRoot: 5n, manifestHash });
  const requestText = withRecipient('{"title":"Kühler"}', buyer, requestId);
  const { to } = JSON.parse(requestText);
  // The specification lists the facts in this order.
  const facts: SaleFacts = {
    offerId: '8',
    answer: '9',
    offerText: '{"price":"100"}',
    requestText,
    requirementHash: '10',
    identity: `vouchsafe:1:dataset:1:0x${'aa'.repeat(20)}:${account.address}:${datasetId}`,
    owner: account.address,
    datasetId,
    datasetRoot: '5',
    headerHash: filled('bb'),
    ciphertextHash: filled('cc'),
    ciphertextSize: '8288',
    parametersHash: filled('dd'),
  };
  const complaint = signComplaint(buyer.account, 8n, { datasetKey, innerKey: toHex(innerKey) });
  const withoutInnerKey = signComplaint(buyer.account, 8n, { datasetKey, innerKey: null });
  /** The box is random, and has its own known answer in message-box.json. */
  const makeTag = async () => JSON.parse(await withSeal({ bytes: randomBytes }, to.key, innerKey, facts)).seal.tag;

  test('gives the known answers', async () => {
    const inputs = { buyerSeed: toHex(buyerSeed), buyer: buyer.account.address, requestId, innerKey: toHex(innerKey), manifestHash, facts };
    const answers = { ...inputs, to, tag: await makeTag(), origin: saleOrigin, complaint, withoutInnerKey };
    await expect(`${JSON.stringify(answers, null, 2)}\n`).toMatchFileSnapshot('sealed-sale.json');
  });

  test('follows the specification', async () => {
    const signerOf = (signed: Uint8Array, signature: string) => verifyMessage(signed, signature).toLowerCase();
    expect(to.key).toBe(toHex(buyer.messageKey.publicKey));
    expect(signerOf(derived(fromHex(requestId), 'request-key', fromHex(to.key)), to.signature)).toBe(buyer.account.address);
    expect(await makeTag()).toBe(toHex(derived(innerKey, 'sale', ...Object.values(facts).map((fact) => Buffer.from(fact)))));

    const root = fromHex(`0x${'00'.repeat(31)}05`);
    const data = derived(fromHex(account.address), 'sale-origin', fromHex(datasetId), root, fromHex(manifestHash));
    expect(signerOf(data, JSON.parse(saleOrigin).signature)).toBe(account.address);

    const keys = (inner: Uint8Array) => derived(offerId, 'complaint', fromHex(datasetKey), inner);
    expect(signerOf(keys(innerKey), complaint.signature)).toBe(buyer.account.address);
    expect(signerOf(keys(new Uint8Array()), withoutInnerKey.signature)).toBe(buyer.account.address);
  });
});

/** A request's key, an offer's seal and a complaint each fit only what their author has signed or tagged. */
import { randomBytes } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../../core/crypto/key-derivation.ts';
import { boxComplaint, type Complaint, openComplaint, signComplaint } from '../../../../../../core/trade/rules/seals/complaint.ts';
import { hasTag, openInnerKey } from '../../../../../../core/trade/rules/seals/inner-key.ts';
import { recipientOf, withRecipient } from '../../../../../../core/trade/rules/seals/recipient.ts';
import { fitsSeal, type SaleFacts, saleFactsSchema, withSeal } from '../../../../../../core/trade/rules/seals/sale-facts.ts';

const random = { bytes: randomBytes };
const filled = (byte: string, length = 32): Hex => `0x${byte.repeat(length)}`;
const seed = storedSeed(new Uint8Array(64).fill(1));
const [buyer, other] = [pseudonymKeys(seed, 0), pseudonymKeys(seed, 1)];
const innerKey = new Uint8Array(32).fill(2);

describe("a request's key", () => {
  const request = { words: withRecipient('{"title":"a"}', buyer, filled('01')), buyer: buyer.account.address, requestId: filled('01') };
  const key = toHex(buyer.messageKey.publicKey);

  test('counts only for the buyer and the request that it was signed for', () => {
    expect(recipientOf(request)).toBe(key);
    expect(recipientOf({ ...request, buyer: other.account.address })).toBeNull();
    expect(recipientOf({ ...request, requestId: filled('02') })).toBeNull();
    expect(recipientOf({ ...request, words: request.words.replace(key, toHex(other.messageKey.publicKey)) })).toBeNull();
  });

  test.each(['', 'null', '[]', '{}', '{"to":7}', JSON.stringify({ to: { key, signature: filled('00', 65) } })])(
    'is missing in the text %j',
    (words) => expect(recipientOf({ ...request, words })).toBeNull(),
  );
});

describe("an offer's seal", async () => {
  const unsealed: SaleFacts = {
    offerId: '1',
    answer: '23',
    offerText: '{"price":"100"}',
    requestText: '{"title":"a"}',
    requirementHash: '4',
    identity: 'an identity',
    owner: filled('05', 20),
    datasetId: filled('06'),
    datasetRoot: '7',
    headerHash: filled('08'),
    ciphertextHash: filled('09'),
    ciphertextSize: '10',
    parametersHash: filled('11'),
  };
  const seal = async (facts: SaleFacts, key = innerKey): Promise<SaleFacts> => ({
    ...facts,
    offerText: await withSeal(random, toHex(buyer.messageKey.publicKey), key, facts),
  });
  const sealed = await seal(unsealed);
  const sealText = sealed.offerText.slice(unsealed.offerText.length - 1, -1);

  test('takes 269 bytes, and gives the inner key only to its buyer, for its offer', async () => {
    expect(sealText).toHaveLength(269);
    expect(await openInnerKey(buyer.messageKey, 1n, sealed.offerText)).toEqual(innerKey);
    expect(await openInnerKey(buyer.messageKey, 2n, sealed.offerText)).toBeNull();
    expect(await openInnerKey(other.messageKey, 1n, sealed.offerText)).toBeNull();
  });

  test('fits only its inner key', () => {
    expect([fitsSeal(innerKey, sealed), fitsSeal(new Uint8Array(32), sealed)]).toEqual([true, false]);
  });

  test.each(saleFactsSchema.keyof().options)('does not fit another %s', (name) => {
    const changed = name === 'offerText' ? sealed.offerText.replace('100', '101') : `${sealed[name].slice(0, -1)}2`;
    expect(fitsSeal(innerKey, { ...sealed, [name]: changed })).toBe(false);
  });

  test('does not fit if a character moves to the next fact', () => {
    expect(fitsSeal(innerKey, { ...sealed, offerId: '12', answer: '3' })).toBe(false);
  });

  test.each([
    ['no seal', unsealed.offerText],
    ["a free share's seal", sealed.offerText.replace(/,"tag":"\w+"/, '')],
    ['a field after the seal', `{"price":"100"${sealText},"price":"1"}`],
    ['a seal inside another field', `{"terms":{"price":"100"${sealText}}}`],
    ['a line break at its end', `${sealed.offerText}\n`],
    ['a space in the seal', sealed.offerText.replace('"version":1', '"version": 1')],
    ['another version', sealed.offerText.replace('"version":1', '"version":2')],
    ['capital digits', sealed.offerText.replace(/(?<="tag":"0x)\w+/, (digits) => digits.toUpperCase())],
    ['a shorter box', sealed.offerText.replace('"box":"0x01', '"box":"0x')],
  ])('is not found in a text with %s', (_, offerText) => {
    expect([hasTag(offerText), fitsSeal(innerKey, { ...sealed, offerText })]).toEqual([false, false]);
  });

  test.each([
    ['a second copy of the seal', `{"price":"100"${sealText}${sealText}}`],
    ['a space before the seal', `{"price":"100" ${sealText}}`],
    ['an escaped letter', sealed.offerText.replace('price', '\\u0070rice')],
  ])('does not fit after a change that adds %s', (_, offerText) => {
    expect([hasTag(offerText), fitsSeal(innerKey, { ...sealed, offerText })]).toEqual([true, false]);
  });

  test.each([
    ['another seal', sealed.offerText],
    ['a title that looks like a seal', JSON.stringify({ title: `${sealText}}` })],
    ['the patterns of a replacement', JSON.stringify({ title: "$& $' $1 °C 🌡" })],
  ])('is the last field of a text that has %s', async (_, offerText) => {
    const key = new Uint8Array(32).fill(3);
    const facts = await seal({ ...unsealed, offerText }, key);
    expect([fitsSeal(key, facts), fitsSeal(innerKey, facts)]).toEqual([true, false]);
    expect(await openInnerKey(buyer.messageKey, 1n, facts.offerText)).toEqual(key);
  });
});

describe('a complaint', () => {
  const judge = other.messageKey;
  const sale = { offerId: 1n, buyer: buyer.account.address };
  const keys = { datasetKey: filled('03', 193), innerKey: toHex(innerKey) };
  const complaint = signComplaint(buyer.account, 1n, keys);
  const box = (content: Complaint, offerId = 1n) => boxComplaint(random, toHex(judge.publicKey), offerId, content);

  test('opens only for its judge and its sale', async () => {
    expect(await openComplaint(judge, sale, await box(complaint))).toEqual(complaint);
    expect(await openComplaint(buyer.messageKey, sale, await box(complaint))).toBeNull();
    expect(await openComplaint(judge, sale, await box(complaint, 2n))).toBeNull();
  });

  test.each<[string, Complaint]>([
    ['another signer', signComplaint(other.account, 1n, keys)],
    ["another sale's signature", signComplaint(buyer.account, 2n, keys)],
    ["another dataset's key", { ...complaint, datasetKey: filled('04', 193) }],
    ['another inner key', { ...complaint, innerKey: filled('04') }],
    ['its inner key removed', { ...complaint, innerKey: null }],
  ])('is refused with %s', async (_, changed) => {
    expect(await openComplaint(judge, sale, await box(changed))).toBeNull();
  });
});

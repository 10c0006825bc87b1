/** Tests the steps from the draft of a request to its transaction. */

import { expect, test } from 'vitest';
import { toHex } from '../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../core/crypto/key-derivation.ts';
import type { TradeTools } from '../../../../../core/platform/rules/market/tools.ts';
import { advance } from '../../../../../core/platform/rules/workflows/workflow.ts';
import type { Requirement } from '../../../../../core/proofs/conditions/requirement.ts';
import { RECIPIENT_BYTES } from '../../../../../core/proofs/conditions/requirement.ts';
import type { ProvedStatement } from '../../../../../core/proofs/proof.ts';
import { draftRequest, requestMachine, requestWorkSchema } from '../../../../../core/trade/rules/request-workflow.ts';
import { recipientOf } from '../../../../../core/trade/rules/seals/recipient.ts';
import { seededRandom } from '../../../../kit/runner/seeded-random.ts';

const address = `0x${'11'.repeat(20)}`;
const keys = pseudonymKeys(storedSeed(new Uint8Array(64)), 0);
const slot = { asks: 'heat', kind: 'number' as const, unit: '', claims: [{ fact: 'greatest', atMost: '50' }] };
const requirement: Requirement = { version: 2, slots: [slot], keywords: [] };
const terms = { price: '10', deadline: 1, exclusiveUntil: 0, everyReading: false };
const statement = { publicSignals: Array.from({ length: 14 }, (_, index) => String(index)), proof: {} } as ProvedStatement;

function createTools() {
  const saved: string[] = [];
  const sent: unknown[] = [];
  const tools = {
    deployment: { chainId: 1n, market: { address } },
    random: seededRandom('request'),
    documents: { save: async (_: unknown, { state }: { state: string }) => saved.push(state) },
    outbox: { perform: async (_: string, __: unknown, call: unknown) => ({ blockNumber: sent.push(call) }) },
    keysOf: () => keys,
    transfer: {},
  } as unknown as TradeTools;
  const publish = (requireSupported: () => Promise<void>) =>
    advance(
      requestMachine(tools, async () => statement, requireSupported),
      draftRequest(tools, keys, requirement, terms),
    );
  return { tools, publish, saved, sent };
}

test.each([
  ['TERMS_INVALID', requirement, '9'],
  ['REQUIREMENT_INVALID', { ...requirement, keywords: ['x'.repeat(4096)] }, '10'],
])('refuses a draft that the market would reject, with %s', (code, asked, price) => {
  expect(() => draftRequest(createTools().tools, keys, asked, { ...terms, price })).toThrow(expect.objectContaining({ code }));
});

test('stores the proof, and then publishes the request with its public signals', async () => {
  const { publish, saved, sent } = createTools();
  const work = await publish(async () => undefined);
  expect(work).toMatchObject({ state: 'published', publishedInBlock: 1 });
  expect(saved).toEqual(['proved', 'published']);
  expect(recipientOf(work)).toBe(toHex(keys.messageKey.publicKey));
  expect(work.words).toHaveLength(JSON.stringify(requirement).length + RECIPIENT_BYTES);
  expect(requestWorkSchema.parse({ ...work, isClosed: true })).toEqual({ ...work, isClosed: true });
  const proved = { answer: '5', summaries: ['6', '7', '8', '9', '10', '11', '12', '13'], proof: {} };
  expect(sent).toEqual([{ contract: 'tradeMarket', method: 'publish', arguments: [work.salt, '1', terms, '2', proved, work.words] }]);
});

test('sends nothing if the network has stopped supporting the request', async () => {
  const { publish, sent } = createTools();
  await expect(publish(() => Promise.reject(new Error('unsupported')))).rejects.toThrow('unsupported');
  expect(sent).toEqual([]);
});

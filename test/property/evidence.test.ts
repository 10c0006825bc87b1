/**
 * No false statement may verify. These tests change, drop and swap the parts of two genuine evidence files of one network.
 * The files come from the trades of test/integration/trades/evidence.test.ts, and also pin version 1 of the format with its report.
 * evidence-tests.test.ts covers version 2. The validators have test keys, so a test can sign blocks as replaced validators would.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keccak_256 } from '@noble/hashes/sha3.js';
import { expect, test } from 'vitest';
import { isAppError } from '../../core/base/app-error.ts';
import { fromHex, type Hex, toHex } from '../../core/base/bytes.ts';
import { english } from '../../core/base/sentence.ts';
import { boxOverheadBytes } from '../../core/crypto/message-box.ts';
import { BLOCK_ROWS } from '../../core/dataset/table/constants.ts';
import { decodeHeader, encodeHeader } from '../../core/ledger/block.ts';
import { VerificationError } from '../../core/ledger/chain-verifier.ts';
import { parseGenesisDocument } from '../../core/ledger/genesis.ts';
import { includedItem, inclusionProof, orderedTrieRoot } from '../../core/ledger/merkle-patricia-trie.ts';
import { encodeCall } from '../../core/platform/chain/contracts/contract-calls.ts';
import { marketCodec } from '../../core/platform/chain/contracts/trade-calls.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { describedHash } from '../../core/platform/rules/market/messages.ts';
import type { OfferCall } from '../../core/platform/rules/market/offer-call.ts';
import { readRecordedTrade } from '../../core/program/evidence/recorded-trade.ts';
import { DOCUMENT_BYTES_MAX, mapSteps, type OwnChainEvidence, stepNames } from '../../core/program/evidence/rules/document.ts';
import { describeConditions } from '../../core/program/evidence/rules/report.ts';
import { type CheckTools, checkTrade } from '../../core/program/evidence/rules/trade.ts';
import type { CheckedChain } from '../../core/program/evidence/rules/transactions.ts';
import { verifyEvidence } from '../../core/program/evidence/verify.ts';
import { sealIn } from '../../core/trade/rules/seals/inner-key.ts';
import { certificateFor } from '../kit/ledger/certified-proposer.ts';
import { documentIn, evidenceVectors, type Files } from '../kit/tables/evidence-files.ts';
import { largeEvidence } from '../kit/tables/large-evidence.ts';
import { unzip, zipOf } from '../kit/tables/zip.ts';
import { Seeded } from '../simulator/seeded.ts';

const { folder, vector, networkFile, network, networkWith, verify, repack } = evidenceVectors('.');
const paid = await unzip(vector('paid.zip'));
const refunded = await unzip(vector('refunded.zip'));

/** Returns null for a refusal in words. Any other error fails the test. */
const verifyOrNull = (files: Files | Buffer) =>
  verify(files).catch((error: unknown) => (isAppError(error) && error.code.startsWith('EVIDENCE_') ? null : Promise.reject(error)));

const checkSteps = (steps: CheckedChain['steps'], tools: CheckTools) =>
  checkTrade({ steps, testRecords: [] }, { version: 2, readings: [] }, tools);

const genuine = [await verify(paid), await verify(refunded)];

/** Changes, drops or repeats one randomly chosen part of `node`, or replaces it with a sibling or with the same part of `other`. */
function mutate(node: Record<string, unknown>, other: unknown, random: Seeded): void {
  const key = random.pick(Object.keys(node));
  const value = node[key];
  const counterpart = (other as Record<string, unknown> | undefined)?.[key];
  const hasParts = typeof value === 'object' && value !== null && Object.keys(value).length > 0;
  if (hasParts && random.chance(0.75)) mutate(value as Record<string, unknown>, counterpart, random);
  else if (Array.isArray(node) && random.chance(0.4)) node.splice(Number(key), 1, ...random.pick([[], [value, value]]));
  else if (random.chance(0.4)) node[key] = altered(value, random);
  else if (random.chance(0.6)) node[key] = counterpart;
  else node[key] = random.chance(0.5) ? node[random.pick(Object.keys(node))] : undefined;
}

function altered(value: unknown, random: Seeded): unknown {
  if (typeof value === 'number') return value + 1;
  if (typeof value !== 'string') return Array.isArray(value) ? [] : null;
  const position = random.below(value.length);
  return `${value.slice(0, position)}${random.below(10)}${value.slice(position + 1)}`;
}

test('both genuine files verify', () => {
  expect(genuine).toMatchObject([
    { verdict: 'verified', outcome: 'paid', price: String(5n * 10n ** 18n), rows: 3100 },
    { verdict: 'verified', outcome: 'no-verdict', price: String(2n * 10n ** 18n), rows: 40 },
  ]);
});

test('a changed document is refused, or says only what a genuine one says', async () => {
  const random = new Seeded(1);
  let refusals = 0;
  for (let run = 0; run < 400; run++) {
    const [files = {}, other = {}] = random.shuffled([paid, refunded]);
    const document = documentIn(files);
    const part = random.pick([(whole: typeof document) => whole, (whole: typeof document) => whole.chain.steps]);
    mutate(part(document), part(documentIn(other)), random);
    if (JSON.stringify(document) === String(files['evidence.json'])) continue;
    const result = await verifyOrNull(await repack(document, random.chance(0.9) ? files : other));
    if (result === null) {
      refusals++;
      continue;
    }
    // Leaving out the table or the proofs of readings is allowed. The result must then claim less.
    const { checks, notProved, rows, ...facts } = result;
    const truth = genuine.find(({ offerId }) => offerId === result.offerId);
    expect(truth, `run ${run}`).toMatchObject({ ...facts, checks: expect.arrayContaining(checks) });
    expect(checks.length, `run ${run}`).toBeLessThan(truth?.checks.length ?? 0);
    expect(notProved).toEqual(expect.arrayContaining(truth?.notProved ?? []));
    expect([null, truth?.rows]).toContain(rows);
  }
  expect(refusals).toBeGreaterThan(300);
});

test('no mixture of the steps of two trades verifies', async () => {
  for (let mixture = 1; mixture < 31; mixture++) {
    const document = { ...documentIn(paid), readings: [], table: null };
    for (const [bit, name] of stepNames.entries())
      if (mixture & (1 << bit)) document.chain.steps[name] = documentIn(refunded).chain.steps[name];
    await expect(readRecordedTrade(document, network), `mixture ${mixture}`).rejects.toThrow(VerificationError);
  }
});

test('no file of the archive can be changed, dropped, swapped or added', async () => {
  for (const [name, content] of Object.entries(paid)) {
    const { [name]: _, ...without } = paid;
    const changed = Buffer.from(content);
    changed[changed.length >> 1] = (changed[changed.length >> 1] ?? 0) ^ 1;
    const replacements = [changed, refunded[name] ?? content].filter((bytes) => !bytes.equals(content));
    for (const files of [without, ...replacements.map((bytes) => ({ ...paid, [name]: bytes }))])
      expect(await verifyOrNull(files), name).toBeNull();
  }
  await expect(verify({ ...paid, 'audit.txt': 'All is well.' })).rejects.toThrow('"audit.txt" was added');
  const twoReports = zipOf({ 'report.tmp': 'All is well.', ...paid })
    .toString('latin1')
    .replaceAll('report.tmp', 'report.txt');
  expect(await verifyOrNull(Buffer.from(twoReports, 'latin1'))).toBeNull();
});

test('an archive that other programs could read differently is refused', async () => {
  const whole = zipOf(paid);
  const withComment = Buffer.concat([whole.subarray(0, -2), Buffer.from('\x02\x00OK')]);
  const otherLocalName = Buffer.from(whole.toString('latin1').replace('evidence.json', 'evidence.html'), 'latin1');
  for (const bytes of [Buffer.concat([whole, whole]), withComment, otherLocalName])
    await expect(verify(bytes)).rejects.toMatchObject({ code: 'EVIDENCE_UNREADABLE' });
});

test('damaged and oversized files are refused with a clear message', async () => {
  const whole = readFileSync(vector('refunded.zip'));
  const random = new Seeded(2);
  for (let run = 0; run < 40; run++) {
    const start = random.below(whole.length);
    const damaged = random.chance(0.2) ? whole.subarray(0, start) : Buffer.from(whole).fill(255, start, Math.min(start + 8, whole.length));
    expect([null, genuine[1]]).toContainEqual(await verifyOrNull(damaged));
  }
  await expect(verify({ 'evidence.json': ' '.repeat(DOCUMENT_BYTES_MAX + 1) })).rejects.toThrow('too large');
  await expect(verify({ 'evidence.json': JSON.stringify({ ...documentIn(paid), version: 4 }) })).rejects.toThrow('newer version');
});

const billionsOfCells = { rows: 128 * BLOCK_ROWS, textColumns: 1000, text: '' };

test.for([
  ['many cells', billionsOfCells, /has 210\d{7} cells/],
  ['few cells with long texts', { rows: 1, textColumns: 1000, text: 'a'.repeat(2e6) }, /more than 1000 MB of text/],
] as const)('a table of %s needs consent before anything long is checked', async ([, table, size]) => {
  const path = join(folder, 'large.zip');
  writeFileSync(path, await largeEvidence(table));
  const onProgress = () => expect.unreachable('a check has begun');
  await expect(verifyEvidence({ path, networkFile }, { onProgress })).rejects.toMatchObject({
    code: 'EVIDENCE_TABLE_LARGE',
    message: expect.stringMatching(size),
  });
});

test('a table that understates its rows is refused', async () => {
  for (const table of [billionsOfCells, { ...billionsOfCells, rows: BLOCK_ROWS }])
    await expect(verify(await largeEvidence({ ...table, statedRows: 1 }))).rejects.toThrow('the table is malformed');
});

test('the check of text columns reports its progress, and can be cancelled', async () => {
  const path = join(folder, 'large.zip');
  const rows = 4 * BLOCK_ROWS;
  writeFileSync(path, await largeEvidence({ rows, textColumns: 1000, text: 'a' }));
  const cancel = new AbortController();
  // The tenth column is a text column, and so are all that follow.
  const onProgress = (done: number) => done === 9 * rows + BLOCK_ROWS && cancel.abort(new Error('cancelled'));
  const verifying = verifyEvidence({ path, networkFile, acceptLarge: true }, { signal: cancel.signal, onProgress });
  await expect(verifying).rejects.toThrow('cancelled');
});

test("a failed transaction, another contract's event, or another version of the offer proves nothing", async () => {
  const { steps } = await readRecordedTrade(documentIn(paid), network);
  const tools = { network, codec: marketCodec, hash: await loadPoseidon() };
  for (const name of stepNames) {
    const { block } = steps[name];
    for (const logs of [[], block?.logs.map((log) => ({ ...log, address: steps.offer.sender }))])
      expect(() => checkSteps({ ...steps, [name]: { ...steps[name], block: { ...block, logs } } }, tools)).toThrow(/refused|does not end/);
  }
  const made = marketCodec.call('offer', steps.offer.data)?.made as OfferCall;
  const data = encodeCall('tradeMarket', 'offer', [{ ...made, words: made.words.replace('"terms":null', `"terms":"${made.grantHash}"`) }]);
  expect(() => checkSteps({ ...steps, offer: { ...steps.offer, data } }, tools)).toThrow('bought another offer');
});

test('an offer binds its price, and the owner alone cannot call a sale sealed', async () => {
  const { steps, offerId } = await readRecordedTrade(documentIn(paid), network);
  const tools = { network, codec: marketCodec, hash: await loadPoseidon() };
  const made = marketCodec.call('offer', steps.offer.data)?.made as OfferCall;
  const checkWith = (fields: object) => {
    const words = JSON.stringify({ ...JSON.parse(made.words), ...fields });
    const offer = { ...steps.offer, data: encodeCall('tradeMarket', 'offer', [{ ...made, words }]) };
    const purchase = { ...steps.purchase, data: encodeCall('tradeMarket', 'buy', [offerId, describedHash(made.statement.answer, words)]) };
    return checkSteps({ ...steps, offer, purchase }, tools);
  };
  expect(() => checkWith({ price: '10' })).toThrow('another price');
  const { isSealed, offerDescription } = checkWith({ seal: { version: 1, box: toHex(new Uint8Array(32 + boxOverheadBytes)) } });
  expect(sealIn(offerDescription)).not.toBeNull();
  expect(isSealed).toBe(false);
});

test("a column's name cannot pose as a condition", () => {
  const slot = { asks: 'heat"\n    - the largest value is at most 8\u2028', kind: 'number' as const, unit: '', claims: [] };
  const [line, ...more] = describeConditions({ version: 2, slots: [slot], keywords: [] }, genuine[0]?.columns ?? []);
  expect(line).toContain(String.raw`Requested as "heat\"\n    - the largest value is at most 8\u2028": `);
  expect(more).toEqual([]);
});

test("trust comes from the verifier's network file", async () => {
  const { chain, contracts } = JSON.parse(networkFile).network;
  const otherChain = networkWith({ chain: { ...chain, genesisHash: `0x${'11'.repeat(32)}` }, checkpoint: undefined });
  await expect(verify(paid, otherChain)).rejects.toMatchObject({ code: 'EVIDENCE_OTHER_NETWORK' });
  contracts.markets[0].circuits.requirement.verifyingKey.IC.reverse();
  await expect(verify(paid, networkWith({ contracts }))).rejects.toMatchObject({ code: 'EVIDENCE_FALSE' });

  const own: OwnChainEvidence = documentIn(paid).chain;
  const steps = mapSteps(own.steps, ({ header, index, transactionProof }) => {
    const root = fromHex(decodeHeader(fromHex(header)).transactionsRoot);
    return toHex(includedItem(root, index, transactionProof.map(fromHex), keccak_256) ?? new Uint8Array());
  });
  const withoutCertificates = await repack({ ...documentIn(paid), chain: { kind: 'external', steps } }, paid);
  await expect(verify(withoutCertificates)).rejects.toMatchObject({ code: 'EVIDENCE_OTHER_NETWORK' });
});

test('replaced validators cannot sign a block after their replacement, once the network file has that checkpoint', async () => {
  const chain: OwnChainEvidence = documentIn(paid).chain;
  const firstEpoch = { number: 0, validators: parseGenesisDocument(JSON.parse(chain.genesis)).validators };
  const signAgain = (step: OwnChainEvidence['steps']['ending'], changes = {}) => {
    const header = { ...decodeHeader(fromHex(step.header)), epoch: 0, ...changes };
    return {
      ...step,
      header: toHex(encodeHeader(header)),
      votes: toHex(certificateFor(network.chain.genesisHash as Hex, firstEpoch, header).votes),
    };
  };
  const earlyEnding = { ...chain.steps, ending: signAgain(chain.steps.ending, { height: 3 }) };
  await expect(verify(await repack({ ...documentIn(paid), chain: { ...chain, steps: earlyEnding } }, paid))).rejects.toThrow(
    'not in order',
  );
  const steps = mapSteps(chain.steps, (step) => signAgain(step));
  await expect(verify(await repack({ ...documentIn(paid), chain: { ...chain, steps } }, paid))).rejects.toThrow(
    'not part of the verified chain',
  );

  const hidesChange = await repack({ ...documentIn(paid), chain: { ...chain, steps, validatorChanges: [] } }, paid);
  expect((await verify(hidesChange)).notProved.map(english).join()).toContain('could still sign');
  const change = fromHex(chain.validatorChanges[0]?.header ?? '0x');
  const newest = networkWith({ checkpoint: { height: decodeHeader(change).height, hash: toHex(keccak_256(change)) } });
  await expect(verify(hidesChange, newest)).rejects.toThrow('does not follow the checkpoint');
  expect((await verify(paid, newest)).notProved.map(english).join()).toContain('have changed since this trade began');
});

test.each([1, 2, 17, 300])('an inclusion proof shows one of %i transactions, and none of the others', (count) => {
  const items = Array.from({ length: count }, (_, index) => keccak_256(Uint8Array.of(index, index >> 8)));
  const root = orderedTrieRoot(items, keccak_256);
  for (const index of [0, 1, 16, 127, 128, 299].filter((each) => each < count)) {
    const proof = inclusionProof(items, index, keccak_256);
    expect(includedItem(root, index, proof, keccak_256)).toEqual(items[index]);
    expect(includedItem(root, index + 1, proof, keccak_256)).toBeNull();
    expect(items.filter((item) => Buffer.concat(proof).includes(Buffer.from(item)))).toEqual([items[index]]);
  }
});

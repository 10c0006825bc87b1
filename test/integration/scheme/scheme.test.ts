/** Tests `vouchsafe/scheme` and its example. global-install.long.test.ts runs the example from the npm package. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import * as scheme from '../../../core/scheme/index.ts';
import { projectRoot, readProjectFile } from '../../tidy/project.ts';

const columnsWith = (...values: (number | null)[]) => [{ title: 'heat', unit: 'Cel', decimals: 1, values }];
const atMost = (bound: string, unit = 'Cel') => [{ asks: 'heat', unit, claims: [{ fact: 'greatest', atMost: bound }] }];

test('the example plays the trade in at most 100 lines, and exits', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['examples/scheme.ts'], { cwd: projectRoot });
  expect(stdout).toContain('decrypts [73.9,74.9,76.1,null,79.3], which matches the record');
  expect(readProjectFile('examples/scheme.ts').split('\n').length).toBeLessThanOrEqual(100);
});

// Never edit this copy, which stands for the programs of users. The type check covers it too.
test('the example of 0.7.0 runs unchanged', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['test/vectors/scheme-example-fa00929.ts'], { cwd: projectRoot });
  expect(stdout).toContain('decrypts [73.9,74.9,76.1,null,79.3], which matches the record');
});

describe('a proof', () => {
  const dataset = scheme.newDataset(columnsWith(20.5, 100));

  test('converts units, and fits only its conditions, its record and its signals', async () => {
    const record = await scheme.commit(dataset);
    const conditions = atMost('212', '[degF]');
    const proof = await scheme.prove(dataset, record, conditions);
    const other = await scheme.commit(dataset);
    const relabelled = { ...proof, otherSignals: proof.otherSignals.with(0, other.root).with(1, BigInt(other.datasetId)) };
    expect(await scheme.verify(proof, conditions, record)).toBe(true);
    expect(await scheme.verify(proof, atMost('211', '[degF]'), record)).toBe(false);
    expect(await scheme.verify(proof, conditions, other)).toBe(false);
    expect(await scheme.verify(relabelled, conditions, other)).toBe(false);
    const ofOtherColumn = conditions.map((condition) => ({ ...condition, asks: 'oven' }));
    expect(await scheme.verify(proof, ofOtherColumn, record)).toBe(false);
    expect(await scheme.verify({ ...proof, columns: proof.columns!.replace('heat', 'oven') }, ofOtherColumn, record)).toBe(false);
    expect(await scheme.verify({ ...proof, otherSignals: proof.otherSignals.slice(0, 5) }, conditions, record)).toBe(false);
    expect(await scheme.verify({ ...proof, groth16: {} }, conditions, record)).toBe(false);
  });

  test('refuses quality tests instead of ignoring them', async () => {
    const conditions = atMost('212').map((condition) => ({ ...condition, tests: [{ test: 'flat', readings: 1 }] }));
    await expect(scheme.prove(dataset, await scheme.commit(dataset), conditions)).rejects.toThrow('have quality tests');
  });

  test('is verified by another process with an empty cache, from JSON', async () => {
    const record = await scheme.commit(dataset);
    const conditions = [{ asks: 'heat', unit: 'Cel', claims: [{ fact: 'mean', atLeast: '60' }] }];
    const proof = await scheme.prove(dataset, record, conditions);
    const texts = [proof, conditions, record, await scheme.verifyingKey()].map((value) => JSON.stringify(value));
    const program = `
      import * as scheme from 'vouchsafe/scheme';
      const [proof, conditions, record, key] = process.argv.slice(1);
      const verify = (given) => scheme.verify(scheme.parseProof(proof), JSON.parse(conditions), scheme.parseRecord(record), given);
      console.log(await verify(JSON.parse(key)), await verify({ ...JSON.parse(key), IC: JSON.parse(key).IC.toReversed() }));`;
    const env = { ...process.env, XDG_CACHE_HOME: mkdtempSync(join(tmpdir(), 'scheme-cache-')) };
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program, ...texts], {
      cwd: projectRoot,
      env,
    });
    expect(stdout).toBe('true false\n');
    expect(readdirSync(env.XDG_CACHE_HOME)).toEqual([]);
    expect(scheme.parseProof(texts[0]!)).toEqual(proof);
    expect(() => scheme.parseRecord(texts[0]!)).toThrow('The text is not the JSON of a record: datasetId');
  });

  test.each([
    [{ claims: [{ fact: 'average', atLeast: '1' }] }, 'The condition for "heat" has the unknown fact "average". Use one of: mean, values'],
    [{ claims: [{ fact: 'least', atLeast: '1,5' }] }, 'The condition for "heat" has the bound "1,5"'],
    [{ claims: [{ fact: 'mean', atMost: '60' }] }, 'The mean of "heat" must be at most 60, but is 60.3'],
    [{ unit: '°C' }, 'The column "heat" is in "Cel", but its condition is in "°C". Write "°C" as the UCUM code "Cel".'],
    [{ unit: 'bar' }, 'The column "heat" is in "Cel", but its condition is in "bar".'],
  ])('names what is wrong with %j', async (change, message) => {
    const conditions = atMost('200').map((condition) => ({ ...condition, ...change }));
    await expect(scheme.prove(dataset, await scheme.commit(dataset), conditions)).rejects.toThrow(message);
  });

  test('cannot be made for a false claim, another dataset or a value that would be rounded', async () => {
    const record = await scheme.commit(dataset);
    await expect(scheme.prove(dataset, record, atMost('99.9'))).rejects.toThrow('does not meet the conditions');
    await expect(scheme.prove({ ...dataset, columns: columnsWith(1, 2) }, record, atMost('50'))).rejects.toThrow(
      'not the one in the record',
    );
    for (const value of [0.25, Number.NaN, 1e300, JSON.parse('"1"')])
      await expect(scheme.commit(scheme.newDataset(columnsWith(value)))).rejects.toThrow('cannot be stored');
  });
});

test('a quality test names the rows that fail it, and a test that cannot be used is refused', async () => {
  const column = columnsWith(1, 2, 2, 2, 3)[0]!;
  expect(await scheme.testQuality(column, { test: 'flat', readings: 3 })).toMatchObject({ holds: true, faults: [] });
  expect(await scheme.testQuality(column, { test: 'flat', readings: 2 })).toMatchObject({
    holds: false,
    faults: [{ firstRow: 2, lastRow: 4 }],
  });
  expect(await scheme.testQuality(column, { test: 'healthy' })).toMatchObject({ holds: false, found: 'short,dead' });
  await expect(scheme.testQuality(column, { test: 'flat' })).rejects.toThrow('The test {"test":"flat"} cannot be used');
  await expect(scheme.testQuality(column, { test: 'hole', seconds: 60 })).rejects.toThrow('it needs a second column');
});

describe('a ciphertext', async () => {
  const { publicParameters, masterSecret } = scheme.setUp();
  const record = await scheme.commit(scheme.newDataset(columnsWith(1)));
  const ownerKey = scheme.generateKey(masterSecret, scheme.datasetIdentity(record));

  test.each([0, 1, 65_536, 65_537])('of %i bytes opens for its owner, unless it was changed', (length) => {
    const data = Uint8Array.from({ length }, (_, index) => index);
    const ciphertext = scheme.encrypt(publicParameters, record, data);
    expect(Buffer.from(scheme.decrypt(publicParameters, ownerKey, ciphertext)).equals(data)).toBe(true);
    const { file } = ciphertext;
    for (const changed of [file.with(-1, file.at(-1)! ^ 1), file.subarray(0, -1)])
      expect(() => scheme.decrypt(publicParameters, ownerKey, { ...ciphertext, file: changed })).toThrow('encrypted file');
  });

  test('opens only for its buyer, and only with enough fragments', () => {
    const ciphertext = scheme.encrypt(publicParameters, record, Uint8Array.of(7));
    const buyer = scheme.newBuyerIdentity();
    const { grant, keyShares } = scheme.generateReEncryptionKey(publicParameters, ownerKey, ciphertext, buyer, {
      threshold: 2,
      proxies: 2,
    });
    const fragments = keyShares.map((share) => scheme.reEncrypt(publicParameters, grant, share, ciphertext));
    const open = (identity: string, given: Uint8Array[]) =>
      scheme.decrypt(publicParameters, scheme.generateKey(masterSecret, identity), ciphertext, { grant, fragments: given });
    expect(open(buyer, [Uint8Array.of(1), ...fragments])).toEqual(Uint8Array.of(7));
    expect(() => open(buyer, fragments.slice(1))).toThrow('At fault: the proxies');
    expect(() => open(scheme.newBuyerIdentity(), fragments)).toThrow('At fault: the receiver');
  });
});

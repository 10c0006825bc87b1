/** Checks that TypeScript and Solidity use the same constants, ids and EIP-712 structs (docs/spec/formats-contracts.md). */

import { sha256 } from '@noble/hashes/sha2.js';
import { TypedDataEncoder, Wallet } from 'ethers';
import { beforeAll, describe, expect, test } from 'vitest';
import { type Hex, toHex, utf8 } from '../../core/base/bytes.ts';
import { FIELD_ORDER } from '../../core/dataset/constants.ts';
import { noContract } from '../../core/platform/rules/chain/chain.ts';
import { entityRoles, entityRolesAll } from '../../core/platform/rules/chain/chain-reader.ts';
import { dataRecordTypes } from '../../core/platform/rules/chain/typed-data.ts';
import { enrolmentTypes } from '../../core/platform/rules/membership/enrolment.ts';
import { datasetIdOf } from '../../core/proofs/identifiers.ts';
import { type LocalContract, LocalEvm } from './local-evm.ts';

const wallet = (digit: string): Wallet => new Wallet(`0x${digit.repeat(64)}`);
const pkg = wallet('1');
const owner = wallet('2');
const consumer = wallet('3');
const address = (of: Wallet): Hex => of.address.toLowerCase() as Hex;
const word = (digit: string): Hex => `0x${digit.repeat(64)}`;

let evm: LocalEvm;
let registry: LocalContract;
let records: LocalContract;

const domain = (contract: LocalContract) => ({
  name: 'Vouchsafe',
  version: '1',
  chainId: evm.chainId,
  verifyingContract: contract.address,
});

async function enrolment(of: Wallet, roles: number) {
  const value = {
    pseudonym: address(of),
    requestKey: word('a'),
    messageKey: word('b'),
    roles,
    expiry: evm.timeSeconds + 86_400n,
    secretCommitment: 0n,
  };
  return [value, await pkg.signTypedData(domain(registry), enrolmentTypes, value)] as const;
}

beforeAll(async () => {
  evm = await LocalEvm.create();
  for (const account of [pkg, owner, consumer]) await evm.fund(account.address, 10n ** 21n);
  registry = await evm.deploy(pkg.address, 'entityRegistry', pkg.address, word('c'), true, noContract);
  records = await evm.deploy(pkg.address, 'dataRecords', registry.address, noContract);
});

describe('constants', () => {
  test('roles use the same bits in TypeScript and Solidity', async () => {
    await expect(
      enrolment(wallet('4'), entityRolesAll + 1).then((values) => evm.call(pkg.address, registry, 'enrol', values)),
    ).rejects.toThrow('EnrolmentInvalid()');
    await evm.call(pkg.address, registry, 'enrol', await enrolment(wallet('4'), entityRolesAll));
    for (const role of Object.values(entityRoles)) expect(await evm.read(registry, 'isLive', wallet('4').address, role)).toBe(true);
  });
});

describe('an owner and its dataset', () => {
  const datasetSalt = word('d');
  const datasetId = datasetIdOf(address(owner), datasetSalt);
  const datasetRoot = FIELD_ORDER - 1n;
  const header = utf8('ctx, C1, C2, C4');
  const record = {
    datasetId,
    owner: address(owner),
    datasetRoot,
    headerHash: toHex(sha256(header)),
    ciphertextHash: word('e'),
    ciphertextSize: 4096n,
    recordedAt: 1_800_000_000n,
  };
  /** Enrols the owner and the buyer with the PKG's signature. */
  async function enrol(): Promise<void> {
    await evm.call(consumer.address, registry, 'enrol', await enrolment(owner, entityRoles.owner));
    await evm.call(consumer.address, registry, 'enrol', await enrolment(consumer, entityRoles.consumer));
    expect((await evm.read(registry, 'entity', owner.address)).requestKey).toBe(word('a'));
  }

  /** Records a dataset with the owner's signature, and checks that the stored hash is the EIP-712 struct hash. */
  async function recordDataset(): Promise<void> {
    const signature = await owner.signTypedData(domain(records), dataRecordTypes, record);
    const { datasetId: _, ...fields } = record;
    await evm.call(consumer.address, records, 'record', [datasetSalt, ...Object.values(fields), signature]);
    expect(await evm.read(records, 'recordHash', datasetId)).toBe(TypedDataEncoder.hashStruct('DataRecord', dataRecordTypes, record));
    const beyond = { ...fields, datasetRoot: FIELD_ORDER };
    const otherId = datasetIdOf(address(owner), word('e'));
    const signed = await owner.signTypedData(domain(records), dataRecordTypes, { datasetId: otherId, ...beyond });
    await expect(evm.call(owner.address, records, 'record', [word('e'), ...Object.values(beyond), signed])).rejects.toThrow(
      'DatasetRootInvalid',
    );
  }

  test('core and ethers compute the same values as the contracts', async () => {
    await enrol();
    await recordDataset();
  });
});

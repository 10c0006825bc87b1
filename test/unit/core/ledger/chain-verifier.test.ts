/** Tests the pure verifier on a real chain of ten blocks. Block 5 ends epoch 0, and block 10 has three transactions. */
import { RLP } from '@ethereumjs/rlp';
import { describe, expect, test } from 'vitest';
import { concatBytes, fromHex, toHex } from '../../../../core/base/bytes.ts';
import { type Block, type BlockHeader, blockHash, encodeBlock, encodeHeader } from '../../../../core/ledger/block.ts';
import { type CertifiedBytes, VerificationError } from '../../../../core/ledger/chain-verifier.ts';
import { anchorsUpTo, type BlockSource, headersBelow, MissingBlockError } from '../../../../core/ledger/chain-walk.ts';
import { type FinalBlock, positionedLogs } from '../../../../core/ledger/final-blocks.ts';
import { finalBlockOf, logsOf } from '../../../../core/ledger/linked-block.ts';
import { orderedTrieRoot } from '../../../../core/ledger/merkle-patricia-trie.ts';
import { encodeReceipts, type Receipt } from '../../../../core/ledger/receipt.ts';
import { encodeMembershipOrder, membershipAddress } from '../../../../core/ledger/system-transactions.ts';
import { loadVerifier } from '../../../../core/platform/chain/validators/load-verifier.ts';
import { hashOf } from '../../../kit/consensus/consensus-scene.ts';
import { certificateFor } from '../../../kit/ledger/certified-proposer.ts';
import { append, copyOptions, genesis, makeChain } from '../../../kit/ledger/copied-chain.ts';
import { testWallet } from '../../../kit/ledger/ledger-network.ts';

const { ledger, store } = await makeChain();
const { decodeTransaction, keccak256 } = await copyOptions(store);
const verifier = await loadVerifier(ledger);
const start = verifier.genesis(genesis);
const final = (height: number) => ledger.blocks.at(height) as FinalBlock;
const stored = (height: number) => ledger.blocks.storedAt(height);
const idOf = (height: number) => ({ height, hash: final(height).hash });

const callThatLogs = (word: number) => ({
  to: final(1).receipts[0]?.contractAddress ?? null,
  data: toHex(concatBytes(...[0, word, 1].map((number) => fromHex(hashOf(number))))),
});
for (const type of [1, 2]) {
  const signed = await testWallet(type).signTransaction({ type, chainId: genesis.chainId, gasLimit: 200_000, ...callThatLogs(type) });
  const [chainId, ...rest] = RLP.decode(fromHex(signed).subarray(1)) as [Uint8Array, ...Uint8Array[]];
  const padded = concatBytes(Uint8Array.of(type), RLP.encode([Uint8Array.of(0, ...chainId), ...rest]));
  await ledger.submit(type === 2 ? padded : fromHex(signed));
}
await append(ledger, callThatLogs(3));

function signed(block: Block, epoch = ledger.epochAt(block.header.epoch) ?? start.epoch): CertifiedBytes {
  return { block: encodeBlock(block), certificate: certificateFor(ledger.genesisHash, epoch, block.header) };
}
const certified = (height: number) => signed(final(height).block);

function changed(height: number, fields: Partial<BlockHeader>): Block {
  const { header, transactions } = final(height).block;
  return { header: { ...header, ...fields }, transactions };
}

const honest: BlockSource = {
  certifiedBlock: async (height) => certified(height),
  epochStart: async (epoch) => ledger.epochAt(epoch)?.startHeight ?? null,
  headers: async (from) => [encodeHeader(final(from).block.header)],
};

describe('an anchor', () => {
  test('does not start from another genesis document', () => {
    expect(() => verifier.genesis({ ...genesis, validators: genesis.validators.toReversed() })).toThrow('another network');
  });

  test('starts from a checkpoint only with its block, which must end an epoch', () => {
    expect(verifier.checkpoint(idOf(5), stored(5).block)).toMatchObject({ ...idOf(5), epoch: ledger.epoch });
    expect(() => verifier.checkpoint(idOf(5), encodeBlock(changed(5, { view: 1 })))).toThrow('does not match the checkpoint');
    expect(() => verifier.checkpoint(idOf(4), stored(4).block)).toThrow('not the last block');
  });

  test('reaches the head through the last block of each epoch', async () => {
    expect(await anchorsUpTo(verifier, honest, start, certified(10))).toMatchObject([idOf(5), { ...idOf(10), epoch: ledger.epoch }]);
  });

  test.each([null, 4, 6])('does not move if the node names %s as the end of the epoch', async (height) => {
    const source = { ...honest, epochStart: async () => height };
    await expect(anchorsUpTo(verifier, source, start, certified(10))).rejects.toThrow(/epoch 0/);
  });

  test('moves neither back nor to the child of another block', () => {
    const anchor = verifier.advance(start, certified(3));
    expect(() => verifier.advance(anchor, certified(3))).toThrow('instead of block 4');
    expect(() => verifier.advance(anchor, signed(changed(4, { parentHash: hashOf(1) })))).toThrow('does not follow');
  });

  test('refuses the validators of an ended epoch', () => {
    const anchor = verifier.advance(start, certified(5));
    expect(() => verifier.advance(anchor, signed(changed(9, { epoch: 0 })))).toThrow('does not belong to epoch 1');
    expect(() => verifier.advance(anchor, signed(final(9).block, start.epoch))).toThrow('lacks the signatures');
  });

  test('refuses a block whose order is hidden, or whose order has no validators', async () => {
    expect(() => verifier.advance(start, signed({ ...final(5).block, transactions: [] }))).toThrow('the transactions of block 5');
    const data = toHex(encodeMembershipOrder({ genesisHash: ledger.genesisHash, epoch: 0, validators: [] }));
    const transactions = [fromHex(await testWallet(0).signTransaction({ to: membershipAddress, data }))];
    const { header } = changed(5, { transactionsRoot: toHex(orderedTrieRoot(transactions, keccak256)) });
    expect(() => verifier.advance(start, signed({ header, transactions }))).toThrow('no valid list');
  });

  const { header } = final(3).block;
  test.each([
    ['short', certificateFor(ledger.genesisHash, start.epoch, header, { groups: [0, 1] })],
    ['signed twice by one group', certificateFor(ledger.genesisHash, start.epoch, header, { groups: [0, 1, 1] })],
    ['a PREPARE', certificateFor(ledger.genesisHash, start.epoch, header, { phase: 'prepare' })],
    ['local', { ...certified(3).certificate, kind: 'local' }],
    ['from another network', certificateFor(hashOf(1), start.epoch, header)],
    ['for another block', signed(changed(3, { stateRoot: hashOf(1) })).certificate],
  ])('refuses a certificate that is %s', (_, certificate) => {
    expect(() => verifier.advance(start, { block: stored(3).block, certificate })).toThrow(VerificationError);
  });

  test('refuses a block or a certificate in which any byte is changed', () => {
    const { block, certificate } = certified(3);
    for (const bad of mutationsOf(block)) expect(() => verifier.advance(start, { block: bad, certificate })).toThrow(VerificationError);
    for (const votes of mutationsOf(certificate.votes))
      expect(() => verifier.advance(start, { block, certificate: { ...certificate, votes } })).toThrow(VerificationError);
  });
});

function mutationsOf(bytes: Uint8Array): Uint8Array[] {
  return Array.from(bytes, (byte, at) => bytes.with(at, byte ^ 1));
}

describe('a batch', () => {
  test("gives the ledger's own blocks, receipts and logs, also for a padded transaction", () => {
    const heights = Array.from({ length: 10 }, (_, index) => index + 1);
    const linked = verifier.linked(1, heights.map(stored));
    expect(positionedLogs(final(10))).toHaveLength(3);
    expect(linked.map((block) => finalBlockOf(block, decodeTransaction, keccak256))).toEqual(heights.map(final));
    expect(linked.map((block) => logsOf(block, keccak256))).toEqual(heights.map(final).map(positionedLogs));
  });

  test('is refused if a block is skipped or replaced', () => {
    expect(() => verifier.linked(2, [3, 4].map(stored))).toThrow('instead of block 2');
    expect(() => verifier.linked(2, [2, 4].map(stored))).toThrow('instead of block 3');
    expect(() => verifier.linked(2, [{ ...stored(2), block: encodeBlock(changed(2, { view: 1 })) }, stored(3)])).toThrow('does not follow');
  });

  const [first, second, third] = final(10).receipts as [Receipt, Receipt, Receipt];
  test.each([
    ['an event is added', [{ ...first, logs: [...first.logs, ...first.logs] }, second, third]],
    ['an event is dropped', [{ ...first, logs: [] }, second, third]],
    ['an event is moved', [{ ...first, logs: [] }, { ...second, logs: [...first.logs, ...second.logs] }, third]],
    ['events are reordered', [{ ...first, logs: second.logs }, { ...second, logs: first.logs }, third]],
    ['a receipt is hidden', [first, second]],
    ['a receipt is invented', [first, second, third, third]],
    ['a receipt is marked as failed', [first, second, { ...third, succeeded: false }]],
  ])('is refused if %s', (_, receipts) => {
    expect(() => verifier.linked(10, [{ ...stored(10), receipts: encodeReceipts(receipts) }])).toThrow('the receipts of block 10');
  });

  test.each([1, 3, 10])('refuses or corrects any changed byte in the receipts of block %i', (height) => {
    const truth = verifier.linked(height, [stored(height)]);
    for (const receipts of mutationsOf(stored(height).receipts)) {
      try {
        expect(verifier.linked(height, [{ ...stored(height), receipts }])).toEqual(truth);
      } catch (error) {
        if (!(error instanceof VerificationError)) throw error;
      }
    }
  });
});

describe('the headers below a trusted block', () => {
  function chainOf(view: number): Uint8Array[] {
    let parentHash = start.hash;
    return Array.from({ length: 1_100 }, (_, index) => {
      const { header } = changed(1, { height: index + 1, parentHash, view });
      parentHash = blockHash(header, keccak256);
      return encodeHeader(header);
    });
  }
  const chain = chainOf(0);
  const other = chainOf(1);

  async function walk(headers: readonly Uint8Array[]) {
    const source = { ...honest, headers: async (from: number, to: number) => headers.slice(from - 1, Math.min(to, from + 300)) };
    const trusted = { height: chain.length, hash: toHex(keccak256(chain.at(-1) as Uint8Array)) };
    const heights: number[] = [];
    for await (const { header } of headersBelow(verifier, source, trusted, 2)) heights.push(header.height);
    return heights;
  }

  test('arrive newest first, across batches', async () => {
    expect(await walk(chain)).toEqual(Array.from({ length: 1_099 }, (_, index) => 1_100 - index));
  });

  test.each([50, 100, 1_100])('are refused if the first %i belong to another chain', async (count) => {
    await expect(walk([...other.slice(0, count), ...chain.slice(count)])).rejects.toThrow(VerificationError);
  });

  test('are missing, but not false, at a node that is behind', async () => {
    await expect(walk(chain.slice(0, -1))).rejects.toThrow(MissingBlockError);
  });
});

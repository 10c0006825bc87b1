/**
 * Tests the encodings of consensus records and envelopes (batches of messages). Each value must have exactly one encoding. The tests also
 * check the size limits, and feed arbitrary input to the decoders.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeAs } from '../../core/base/binary-format.ts';
import { concatBytes, type Hex } from '../../core/base/bytes.ts';
import { DecodeError, Encoder } from '../../core/base/codec.ts';
import {
  certificate as certificateFormat,
  memberIdMax,
  proposedBlockBytesMax,
  signatureBytes,
} from '../../core/consensus/encoded-parts.ts';
import {
  decodeEnvelope,
  encodeEnvelope,
  envelopeBytesMax,
  envelopeMessagesMax,
  spreadTransactionBytesMax,
} from '../../core/consensus/envelope-encoding.ts';
import { appendEntriesMax, catchUpBlocksMax, groupMembersMax, groupsMax, publicKeyBytes } from '../../core/consensus/limits.ts';
import type { ProposedBlock } from '../../core/consensus/proposal.ts';
import type { Message } from '../../core/consensus/rbft/message.ts';
import { decodeRecord, encodeRecord } from '../../core/consensus/record-encoding.ts';
import type { Certificate, GroupVote } from '../../core/consensus/vote.ts';
import { encodeBlock } from '../../core/ledger/block.ts';
import { blockBytesMax, blockGasMax, blockTransactionsMax, transactionBytesMax } from '../../core/ledger/limits.ts';
import { durableRecord, envelope } from '../kit/consensus/consensus-values.ts';
import { fuzz } from '../kit/runner/mutation.ts';

const fuzzInputs = 100_000;
const one = <T>(values: readonly T[]): T => {
  expect(values).toHaveLength(1);
  return values[0] as T;
};

describe('records of the vote log', () => {
  it('survive a round trip and have one encoding', async () => {
    await fc.assert(
      fc.property(durableRecord, (record) => {
        const encoding = encodeRecord(record);
        expect(decodeRecord(encoding)).toEqual(record);
        expect(encodeRecord(decodeRecord(encoding))).toEqual(encoding);
      }),
      { numRuns: 500 },
    );
  });

  it('are refused if truncated or followed by extra bytes', async () => {
    await fc.assert(
      fc.property(durableRecord, fc.nat(), (record, at) => {
        const encoding = encodeRecord(record);
        expect(() => decodeRecord(encoding.slice(0, at % encoding.length))).toThrow(DecodeError);
        expect(() => decodeRecord(concatBytes(encoding, Uint8Array.of(0)))).toThrow(DecodeError);
      }),
    );
  });

  it('decode only from canonical input, and otherwise throw a DecodeError', async () => {
    const samples = (await fc.sample(durableRecord, { numRuns: 400, seed: 1 })).map(encodeRecord);
    const { taken, refused } = fuzz({ seed: 1, count: fuzzInputs, samples, decode: decodeRecord, encode: encodeRecord });
    expect(taken + refused).toBe(fuzzInputs);
    expect(Math.min(taken, refused)).toBeGreaterThan(fuzzInputs / 20);
  });
});

describe('envelopes', () => {
  it('survive a round trip and have one encoding', async () => {
    await fc.assert(
      fc.property(envelope, (value) => {
        const encoding = one(encodeEnvelope(value));
        expect(decodeEnvelope(encoding)).toEqual(value);
        expect(encodeEnvelope(decodeEnvelope(encoding))).toEqual([encoding]);
      }),
      { numRuns: 500 },
    );
  });

  it('are refused if truncated or followed by extra bytes', async () => {
    await fc.assert(
      fc.property(envelope, fc.nat(), (value, at) => {
        const encoding = one(encodeEnvelope(value));
        expect(() => decodeEnvelope(encoding.slice(0, at % encoding.length))).toThrow(DecodeError);
        expect(() => decodeEnvelope(concatBytes(encoding, Uint8Array.of(0)))).toThrow(DecodeError);
      }),
    );
  });

  it('decode only from canonical input, and otherwise throw a DecodeError', async () => {
    const samples = (await fc.sample(envelope, { numRuns: 400, seed: 2 })).map((value) => one(encodeEnvelope(value)));
    const { taken, refused } = fuzz({
      seed: 2,
      count: fuzzInputs,
      samples,
      decode: decodeEnvelope,
      encode: (value) => one(encodeEnvelope(value)),
    });
    expect(taken + refused).toBe(fuzzInputs);
    expect(Math.min(taken, refused)).toBeGreaterThan(fuzzInputs / 20);
  });

  it('are refused if they contain bytes that the encoder never produces', () => {
    const head = (count: number) => new Encoder().uint(0, 8).uint(count, 2).finish();
    const poll = (isEntered: number) => new Encoder().uint(9, 1).uint(0, 8).uint(0, 8).uint(isEntered, 1).finish();
    expect(decodeEnvelope(concatBytes(head(1), poll(1)))).toEqual({
      epoch: 0,
      messages: [{ kind: 'poll', finalHeight: 0, view: 0, isEntered: true }],
    });
    const refused: [Uint8Array, string][] = [
      [head(0), 'an envelope must hold at least one message'],
      [concatBytes(head(1), poll(2)), 'integer above 1'],
      [concatBytes(head(1), Uint8Array.of(0)), 'unknown kind'],
      [concatBytes(head(1), Uint8Array.of(21)), 'unknown kind'],
      [head(envelopeMessagesMax + 1), `integer above ${envelopeMessagesMax}`],
      [concatBytes(head(1), new Encoder().uint(13, 1).uint(201, 2).finish()), 'integer above 200'],
      [
        concatBytes(
          head(1),
          new Encoder()
            .uint(13, 1)
            .uint(1, 2)
            .uint(spreadTransactionBytesMax + 1, 4)
            .finish(),
        ),
        'field longer',
      ],
      [
        concatBytes(
          head(1),
          new Encoder()
            .uint(1, 1)
            .uint(1, 1)
            .uint(2n ** 53n, 8)
            .finish(),
        ),
        'integer too large',
      ],
      [concatBytes(head(1), new Encoder().uint(2, 1).uint(2, 1).finish()), 'integer above 1'],
      [new Uint8Array(envelopeBytesMax + 1), 'envelope longer'],
      [
        new Encoder()
          .uint(2n ** 63n, 8)
          .uint(1, 2)
          .finish(),
        'integer too large',
      ],
    ];
    for (const [encoding, reason] of refused) expect(() => decodeEnvelope(encoding)).toThrow(new RegExp(`^${reason}`));
  });
});

describe('the size limits of the encodings', () => {
  const hash: Hex = `0x${'ab'.repeat(32)}`;
  const signature = new Uint8Array(signatureBytes);
  const signatures = Array.from({ length: groupMembersMax }, (_, member) => ({ member, signature }));
  const ballot = { phase: 'commit' as const, height: Number.MAX_SAFE_INTEGER, view: 0, blockHash: hash };
  const certificate: Certificate = { ...ballot, groups: Array.from({ length: groupsMax }, (_, group) => ({ group, signatures })) };
  const groupVote: GroupVote = { ...ballot, group: 0, signatures };
  const key = new Uint8Array(publicKeyBytes);
  const block: ProposedBlock = {
    hash,
    height: 1,
    parentHash: hash,
    view: 0,
    nextMembers: Array.from({ length: groupsMax }, () => Array.from({ length: groupMembersMax }, () => key)),
    bytes: new Uint8Array(proposedBlockBytesMax),
  };
  const prePrepare = { proposal: { member: 0, height: 1, view: 0, blockHash: hash, signature }, block, groupVote };
  const viewChange = { member: memberIdMax, newView: 1, finalHeight: 0, finalHash: hash, lock: { view: 0, blockHash: hash }, signature };
  const newView = {
    view: 1,
    viewChanges: Array.from({ length: memberIdMax + 1 }, () => viewChange),
    finalCertificate: certificate,
    lockCertificate: certificate,
  };
  const append = (entries: number): Message => ({
    kind: 'raft',
    message: {
      kind: 'append',
      term: 7,
      votes: signatures,
      previous: 40,
      fresh: true,
      entries: Array.from({ length: entries }, () => ({ kind: 'pre-prepare', prePrepare })),
      commitIndex: 41,
    },
  });

  it('allow the largest transaction and the largest block of the ledger', () => {
    expect(spreadTransactionBytesMax).toBe(transactionBytesMax);
    const largest = encodeBlock({
      header: {
        chainId: 1,
        height: 1,
        parentHash: hash,
        epoch: 0,
        view: 0,
        timestampSeconds: 0,
        transactionsRoot: hash,
        stateRoot: hash,
        receiptsRoot: hash,
        gasUsed: 0n,
        logsBloom: new Uint8Array(256),
      },
      transactions: Array.from({ length: blockTransactionsMax }, () => new Uint8Array(Math.floor(blockBytesMax / blockTransactionsMax))),
    });
    expect(largest.length + blockTransactionsMax).toBeLessThanOrEqual(proposedBlockBytesMax);
  });

  it('are high enough to send the largest message of each kind without splitting', () => {
    // Each byte of a block costs 4 gas. To get the largest receipts, assume that a full block spends all its remaining gas on logs.
    // Each byte of a log costs 8 gas.
    const receipts = new Uint8Array((Number(blockGasMax) - 4 * blockBytesMax) / 8);
    const largest: Message[] = [
      { kind: 'pre-prepare', prePrepare },
      { kind: 'certificate', certificate },
      { kind: 'new-view', newView },
      { kind: 'view-change', proven: { viewChange, finalCertificate: certificate, lockCertificate: certificate } },
      { kind: 'body', block },
      { kind: 'blocks', blocks: [{ block, certificate }] },
      append(1),
      { kind: 'past', fromHeight: 1, blocks: [{ block: block.bytes, certificate: encodeAs(certificateFormat, certificate), receipts }] },
    ];
    for (const message of largest) {
      const encoding = one(encodeEnvelope({ epoch: 1, messages: [message] }));
      expect(decodeEnvelope(encoding).messages[0]?.kind).toBe(message.kind);
    }
    expect(decodeRecord(encodeRecord({ kind: 'entry', view: 1, newView })).kind).toBe('entry');
    expect(decodeRecord(encodeRecord({ kind: 'body', block })).kind).toBe('body');
  });

  it('cause a large envelope to be split, with its messages kept in order', () => {
    const blocks = Array.from({ length: catchUpBlocksMax }, () => ({ block, certificate }));
    const messages: Message[] = [
      { kind: 'poll', finalHeight: 0, view: 0, isEntered: true },
      append(5),
      { kind: 'blocks', blocks: blocks.slice(0, 5) },
      { kind: 'transactions', transactions: Array.from({ length: 100 }, () => new Uint8Array(transactionBytesMax)) },
    ];
    const encodings = encodeEnvelope({ epoch: 3, messages });
    expect(encodings.every(({ length }) => length <= envelopeBytesMax)).toBe(true);
    const read = encodings.map(decodeEnvelope);
    expect(read.every(({ epoch }) => epoch === 3)).toBe(true);
    const decoded = read.flatMap((value) => value.messages);
    expect(decoded[0]).toEqual(messages[0]);
    let next = 40;
    let fresh = true;
    let entries = 0;
    for (const message of decoded) {
      if (message.kind !== 'raft' || message.message.kind !== 'append') continue;
      expect(message.message.previous).toBe(next);
      expect(message.message.fresh).toBe(fresh);
      fresh = false;
      entries += message.message.entries.length;
      next += message.message.entries.length;
    }
    expect(entries).toBe(5);
    expect(decoded.flatMap((message) => (message.kind === 'blocks' ? message.blocks : []))).toHaveLength(5);
    expect(decoded.flatMap((message) => (message.kind === 'transactions' ? message.transactions : []))).toHaveLength(100);
  });

  it('cause an envelope with too many messages to be split', () => {
    const messages = Array.from({ length: 2 * envelopeMessagesMax + 1 }, (_, finalHeight): Message => {
      return { kind: 'poll', finalHeight, view: 0, isEntered: false };
    });
    const read = encodeEnvelope({ epoch: 0, messages }).map(decodeEnvelope);
    expect(read.map((value) => value.messages.length)).toEqual([envelopeMessagesMax, envelopeMessagesMax, 1]);
    expect(read.flatMap((value) => value.messages)).toEqual(messages);
  });

  it('apply to both encoding and decoding', () => {
    const blocks = Array.from({ length: catchUpBlocksMax + 1 }, () => ({ block: { ...block, bytes: new Uint8Array(0) }, certificate }));
    expect(() => encodeEnvelope({ epoch: 0, messages: [{ kind: 'blocks', blocks }] })).toThrow('integer must be at most');
    expect(() => encodeEnvelope({ epoch: 0, messages: [append(appendEntriesMax + 1)] })).toThrow('integer must be at most');
    const tooLong = { ...block, bytes: new Uint8Array(proposedBlockBytesMax + 1) };
    expect(() => encodeRecord({ kind: 'body', block: tooLong })).toThrow('field must have at most');
  });
});

/**
 * Encodes the messages between validators (docs/spec/formats-ledger.md#formats-of-the-consensus). An envelope is a batch of messages.
 * The encoder splits an oversized envelope into several smaller envelopes, called frames. The receiver must read the frames in order.
 */
import { assert } from '../base/assert.ts';
import { alternatives, bytes, encodeAs, type Format, fields, fixed, flag, hash, list, optional } from '../base/binary-format.ts';
import { concatBytes } from '../base/bytes.ts';
import { DecodeError, Decoder, Encoder } from '../base/codec.ts';
import {
  certificate,
  counter,
  groupVote,
  memberVote,
  newView,
  proposal,
  proposedBlock,
  proposedBlockBytesMax,
  provenViewChange,
  signatureBytes,
  signatures,
  viewChange,
} from './encoded-parts.ts';
import {
  appendEntriesMax,
  catchUpBlocksMax,
  knownVotesMax,
  messageTransactionsMax,
  pastBlocksMax,
  stateEntriesMax,
  stateValueBytesMax,
} from './limits.ts';
import type { RaftMessage } from './raft/raft.ts';
import type { CertifiedBlock, LogEntry, Message, PastBlock, PrePrepare, StateEntry } from './rbft/message.ts';
import type { Envelope } from './runtime.ts';

/**
 * Maximum size of an encoded envelope. The largest block fits into one envelope, together with its certificate and transaction receipts.
 * This is possible because the gas limit keeps a block and its receipts from both reaching their maximum sizes.
 */
export const envelopeBytesMax = 6_291_456;
export const envelopeMessagesMax = 1_024;
/** Maximum size of an encoded transaction. */
export const spreadTransactionBytesMax = 131_072;

/**
 * Maximum sizes of a certificate and of a block's receipts.
 * Receipts contain EVM logs, which cost 8 gas per byte. A block's gas limit therefore also limits the size of its receipts.
 */
const certificateBytesMax = 524_288;
const receiptsBytesMax = 4_194_304;
/** Maximum size of a state key, which consists of a kind byte, an address and a storage slot. */
const stateKeyBytesMax = 53;

/** The fields of one variant of a union, without its `kind`. */
type Rest<Union extends { readonly kind: string }, Kind extends Union['kind']> = Omit<Extract<Union, { readonly kind: Kind }>, 'kind'>;
type RaftRest<Kind extends RaftMessage<LogEntry>['kind']> = Rest<RaftMessage<LogEntry>, Kind>;
type MessageRest<Kind extends Message['kind']> = Rest<Message, Kind>;

const prePrepare = fields<PrePrepare>({ proposal, block: proposedBlock, groupVote: optional(groupVote) });
const prePrepareFields = fields<MessageRest<'pre-prepare'>>({ prePrepare });
const certificateFields = fields<MessageRest<'certificate'>>({ certificate });
const newViewFields = fields<MessageRest<'new-view'>>({ newView });

const logEntry = alternatives<LogEntry>({
  'pre-prepare': [1, prePrepareFields],
  certificate: [2, certificateFields],
  'new-view': [3, newViewFields],
});
const signature = fixed(signatureBytes);

const raftMessage: Format<RaftMessage<LogEntry>> = alternatives<RaftMessage<LogEntry>>({
  'pre-vote-request': [1, fields<RaftRest<'pre-vote-request'>>({ term: counter })],
  'pre-vote': [2, fields<RaftRest<'pre-vote'>>({ term: counter, signature })],
  'vote-request': [3, fields<RaftRest<'vote-request'>>({ term: counter, preVotes: signatures })],
  vote: [4, fields<RaftRest<'vote'>>({ term: counter, signature })],
  append: [
    5,
    fields<RaftRest<'append'>>({
      term: counter,
      votes: signatures,
      previous: counter,
      fresh: flag,
      entries: list(logEntry, appendEntriesMax),
      commitIndex: counter,
    }),
  ],
  appended: [6, fields<RaftRest<'appended'>>({ term: counter, matched: flag, index: counter })],
});

/** The wire format of each kind of message, with the number that identifies the kind. rbft/message.ts explains the messages. */
const message: Format<Message> = alternatives<Message>({
  raft: [1, fields<MessageRest<'raft'>>({ message: raftMessage })],
  vote: [2, fields<MessageRest<'vote'>>({ vote: memberVote })],
  'group-vote': [3, fields<MessageRest<'group-vote'>>({ vote: groupVote })],
  'view-change': [4, fields<MessageRest<'view-change'>>({ proven: provenViewChange })],
  'pre-prepare': [5, prePrepareFields],
  certificate: [6, certificateFields],
  'new-view': [7, newViewFields],
  leading: [8, fields<MessageRest<'leading'>>({ term: counter, votes: signatures })],
  poll: [9, fields<MessageRest<'poll'>>({ finalHeight: counter, view: counter, isEntered: flag })],
  'body-wanted': [10, fields<MessageRest<'body-wanted'>>({ height: counter, blockHash: hash })],
  body: [11, fields<MessageRest<'body'>>({ block: proposedBlock })],
  blocks: [
    12,
    fields<MessageRest<'blocks'>>({
      blocks: list(fields<CertifiedBlock>({ block: proposedBlock, certificate }), catchUpBlocksMax),
    }),
  ],
  transactions: [13, fields<MessageRest<'transactions'>>({ transactions: list(bytes(spreadTransactionBytesMax), messageTransactionsMax) })],
  'votes-wanted': [14, fields<MessageRest<'votes-wanted'>>({ nonce: counter })],
  'votes-known': [
    15,
    fields<MessageRest<'votes-known'>>({
      nonce: counter,
      view: counter,
      finalCertificate: optional(certificate),
      lockCertificate: optional(certificate),
      votes: list(memberVote, knownVotesMax),
      viewChange: optional(viewChange),
      proposals: list(proposal, knownVotesMax),
    }),
  ],
  'snapshot-offer': [16, fields<MessageRest<'snapshot-offer'>>({ height: counter })],
  'past-wanted': [17, fields<MessageRest<'past-wanted'>>({ fromHeight: counter })],
  past: [
    18,
    fields<MessageRest<'past'>>({
      fromHeight: counter,
      blocks: list(
        fields<PastBlock>({
          block: bytes(proposedBlockBytesMax),
          certificate: bytes(certificateBytesMax),
          receipts: bytes(receiptsBytesMax),
        }),
        pastBlocksMax,
      ),
    }),
  ],
  'state-wanted': [19, fields<MessageRest<'state-wanted'>>({ after: bytes(stateKeyBytesMax) })],
  state: [
    20,
    fields<MessageRest<'state'>>({
      after: bytes(stateKeyBytesMax),
      height: counter,
      entries: list(fields<StateEntry>({ key: bytes(stateKeyBytesMax), value: bytes(stateValueBytesMax) }), stateEntriesMax),
    }),
  ],
});

/** The envelope's header holds the epoch (8 bytes) and the number of messages (2 bytes). */
const envelopeHeadBytes = 10;

/** Encodes an envelope as one or more frames, in sending order. */
export function encodeEnvelope({ epoch, messages }: Envelope): Uint8Array[] {
  const encodings: Uint8Array[] = [];
  let pending: Uint8Array[] = [];
  let length = envelopeHeadBytes;
  const flush = (): void => {
    if (pending.length === 0) return;
    const head = new Encoder().uint(epoch, 8).uint(pending.length, 2).finish();
    encodings.push(concatBytes(head, ...pending));
    pending = [];
    length = envelopeHeadBytes;
  };
  for (const piece of messages.flatMap(encodePieces)) {
    if (pending.length === envelopeMessagesMax || length + piece.length > envelopeBytesMax) flush();
    pending.push(piece);
    length += piece.length;
  }
  flush();
  return encodings;
}

/** Decodes one frame. @throws DecodeError */
export function decodeEnvelope(encoding: Uint8Array): Envelope {
  if (encoding.length > envelopeBytesMax) throw new DecodeError(`envelope longer than ${envelopeBytesMax} bytes`);
  const decoder = new Decoder(encoding);
  const epoch = counter.read(decoder);
  const messages = list(message, envelopeMessagesMax).read(decoder);
  if (messages.length === 0) throw new DecodeError('an envelope must hold at least one message');
  decoder.finish();
  return { epoch, messages };
}

/** Caches the encoding of each message, because the same message goes to many peers. */
const encodingCache = new WeakMap<Message, readonly Uint8Array[]>();

/** Encodes a message, and splits it if it does not fit into one envelope. */
function encodePieces(whole: Message): readonly Uint8Array[] {
  const known = encodingCache.get(whole);
  if (known !== undefined) return known;
  const encoding = encodeAs(message, whole);
  const halves = encoding.length <= envelopeBytesMax - envelopeHeadBytes ? [] : halve(whole);
  assert(halves !== null, 'a message that cannot be split must fit into an envelope');
  const pieces = halves.length === 0 ? [encoding] : halves.flatMap(encodePieces);
  encodingCache.set(whole, pieces);
  return pieces;
}

/** Splits a message into two messages that together have the same effect. Returns null if the message cannot be split. */
function halve(whole: Message): readonly [Message, Message] | null {
  switch (whole.kind) {
    case 'blocks': {
      const [first, second] = halveList(whole.blocks);
      return second.length === 0
        ? null
        : [
            { ...whole, blocks: first },
            { ...whole, blocks: second },
          ];
    }
    case 'transactions': {
      const [first, second] = halveList(whole.transactions);
      return second.length === 0
        ? null
        : [
            { ...whole, transactions: first },
            { ...whole, transactions: second },
          ];
    }
    case 'raft': {
      if (whole.message.kind !== 'append') return null;
      const { previous, entries } = whole.message;
      const [first, second] = halveList(entries);
      if (second.length === 0) return null;
      // Each half is an ordinary append. The second half continues at the log index where the first half ends.
      const middle = previous + first.length;
      return [
        { ...whole, message: { ...whole.message, entries: first } },
        { ...whole, message: { ...whole.message, previous: middle, fresh: false, entries: second } },
      ];
    }
    default:
      return null;
  }
}

function halveList<T>(values: readonly T[]): readonly [readonly T[], readonly T[]] {
  const half = Math.ceil(values.length / 2);
  return [values.slice(0, half), values.slice(half)];
}

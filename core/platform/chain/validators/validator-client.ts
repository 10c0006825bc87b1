/**
 * A JSON-RPC client for one validator, a server that votes on the blockchain's blocks. It fetches the validator's status, its block
 * timings, and its blocks with their signed votes. The responses are untrusted, so each is checked against a schema with size limits.
 */

import { z } from 'zod';
import type { ErrorData, ErrorText } from '../../../base/app-error.ts';
import { errorCodeShape } from '../../../base/error-code-shape.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { localizedTextShape } from '../../../base/localized-text-shape.ts';
import { type LocalizedText, say, verbatim } from '../../../base/sentence.ts';
import { groupMembersMax, groupsMax } from '../../../consensus/limits.ts';
import { type GenesisDocument, parseGenesisDocument } from '../../../ledger/genesis.ts';
import { paceBlocksMax } from '../../../ledger/limits.ts';
import type { Pace } from '../../../ledger/pace.ts';
import type { LedgerEpoch } from '../../../ledger/system-transactions.ts';
import { voteBlockers } from '../../../ledger/vote-blockers.ts';
import { ServiceConnection } from '../../http/connection/service-connection.ts';
import type { NetworkAuthority } from '../../rules/network/network-file.ts';
import { BlockClient } from './block-client.ts';
import { ledgerEpochSchema } from './epoch-schema.ts';

const responseBytesMax = 33_554_432;

const count = z.int().min(0);
const key = hexOfLength(32);
const localizedText = localizedTextShape(z.string().max(4_000), 4);
/** The wire format of an error: its code, sentences and data. */
const fault = z.object({
  code: errorCodeShape(z.string().max(100)),
  sentences: z.object({ what: localizedText, consequence: localizedText, remedy: localizedText }),
  data: z.record(z.string().max(100), z.union([z.string().max(1_000), z.number(), z.boolean(), z.null()])),
});
const cannotVote = z
  .string()
  .transform((name) => voteBlockers.find((known) => known === name) ?? 'other')
  .nullable();
/** A validator's position in the consensus protocol. */
const progress = z.object({ height: count, view: count, term: count, leader: key.nullable(), supervisor: key.nullable() });
/** How many of the other validators a validator is connected to. */
const connections = z.object({ connected: count, others: count });
/** The validators that a recovery of lost votes waits for. */
const awaitedPeers = z.array(key).max(groupsMax * groupMembersMax);
const statusSchema = z.object({
  key,
  epoch: count,
  groups: z.array(z.array(key).min(1).max(groupMembersMax)).min(1).max(groupsMax),
  height: count,
  view: count,
  isViewEntered: z.boolean(),
  isMute: z.boolean(),
  cannotVote,
  /** How the validators on this validator's computer are doing. */
  colocated: z.array(z.object({ key, cannotVote, awaitedPeers, progress, connections })).max(groupsMax * groupMembersMax),
  /** How long the oldest transaction has waited. */
  waitingMs: count,
  awaitedPeers,
  isCaughtUp: z.boolean(),
  term: count,
  leader: key.nullable(),
  supervisor: key.nullable(),
  peers: z
    .array(
      z.object({
        name: key,
        address: z.string().max(300),
        state: z.enum(['waiting', 'calling', 'greeting', 'connected', 'cut-off']),
        isCaughtUp: z.boolean(),
        sent: count,
        received: count,
        dropped: count,
        refused: count,
        queuedBytes: count,
        connections: count,
        fault: fault.nullable(),
      }),
    )
    .max(groupsMax * groupMembersMax),
  strangers: z.object({ refused: count, fault: fault.nullable() }),
  nowMs: z.int(),
  /** Whether the validator's computer has booted without the date. */
  isDateUnset: z.boolean(),
});
/** The status that a validator reports. It is the wire format of `OrderingStatus` in core/network/validator. */
export type ValidatorStatus = z.infer<typeof statusSchema>;

const waits = z.object({ count, totalMs: z.number().min(0), leastMs: z.number().min(0), greatestMs: z.number().min(0) });
const paceSchema: z.ZodType<Pace> = z.object({
  sinceMs: z.number(),
  blocks: z
    .array(z.object({ height: count, atMs: z.number(), transactions: count, gasUsed: count, waits: waits.nullable() }))
    .max(2 * paceBlocksMax),
});

const replySchema = z.object({
  result: z.unknown().optional(),
  error: z.looseObject({ message: z.string().max(4_000) }).optional(),
});

/** An error that a validator reported, in a form that is ready for display. */
export interface ReportedFault extends ErrorText<LocalizedText> {
  readonly code: ErrorCode;
  readonly data: ErrorData;
}

export function reportedFault({ code, sentences, data }: z.infer<typeof fault>): ReportedFault {
  return { code, ...sentences, data };
}

/** Every method may throw `SERVICE_UNREACHABLE` or `SERVICE_ANSWER_MALFORMED`. */
export class ValidatorClient {
  readonly blocks = new BlockClient(async (payload) => [await this.#post(payload, replySchema)]);
  readonly #connection: ServiceConnection;
  readonly #signal: AbortSignal | undefined;

  constructor(url: string, timeoutMs: number, authority?: NetworkAuthority, signal?: AbortSignal) {
    this.#signal = signal;
    this.#connection = new ServiceConnection({ url, authority, serviceName: say`validator`, timeoutMs, isJsonRpc: true });
  }

  /**
   * Returns the validator's genesis document. The caller must check the genesis hash.
   * @throws AppError `GENESIS_INVALID`, `GENESIS_VERSION`
   */
  async genesis(): Promise<GenesisDocument> {
    return parseGenesisDocument(await this.#ask('vouchsafe_genesis', [], z.unknown()));
  }

  /** Returns the current epoch, the numbered list of validators. */
  epoch(): Promise<LedgerEpoch> {
    return this.#ask('vouchsafe_validators', [], ledgerEpochSchema);
  }

  status(): Promise<ValidatorStatus> {
    return this.#ask('vouchsafe_status', [], statusSchema);
  }

  /** Returns the version of the validator's program. */
  async release(): Promise<string> {
    const client = await this.#ask('web3_clientVersion', [], z.string().regex(/^Vouchsafe\/[\w.+-]{1,40}$/));
    return client.replace('Vouchsafe/', '');
  }

  /** Returns the validator's timings for the blocks that have become final since `fromMs`. */
  pace(fromMs: number): Promise<Pace> {
    return this.#ask('vouchsafe_pace', [fromMs], paceSchema);
  }

  #post<Reply>(value: object, schema: z.ZodType<Reply>): Promise<Reply> {
    return this.#connection.requestJson({ method: 'POST', path: '/', value, responseBytesMax, signal: this.#signal }, schema);
  }

  async #ask<Result>(method: string, params: readonly unknown[], schema: z.ZodType<Result>): Promise<Result> {
    const response = await this.#post({ jsonrpc: '2.0', id: 1, method, params }, replySchema);
    if (response.error !== undefined) throw this.#connection.malformed(verbatim(response.error.message));
    const result = schema.safeParse(response.result);
    if (!result.success) throw this.#connection.malformed(say`the result of ${method} has an unexpected format`);
    return result.data;
  }
}

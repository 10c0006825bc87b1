/** Our extensions to Ethereum's JSON-RPC: genesis document, consensus status, block timings, validator lists and block certificates. */

import { z } from 'zod';
import { toHex } from '../../base/bytes.ts';
import { encodeBlock } from '../../ledger/block.ts';
import type { GenesisDocument } from '../../ledger/genesis.ts';
import { RpcError, type RpcMethod, rpcErrorCodes } from '../../ledger/json-rpc.ts';
import type { OrderedLedger, Ordering } from '../../ledger/ordering.ts';
import type { PaceHistory } from '../../ledger/pace.ts';
import { orderVersionMax } from '../../ledger/system-transactions.ts';

const epochOrNone = z.union([z.tuple([]), z.tuple([z.int().min(0).max(Number.MAX_SAFE_INTEGER)])]);
const oneHeight = z.tuple([z.int().min(1).max(Number.MAX_SAFE_INTEGER)]);
const oneTime = z.tuple([z.int().min(0).max(Number.MAX_SAFE_INTEGER)]);

/** The parts of a validator that these methods read. */
export interface OrderedChain {
  readonly genesis: GenesisDocument;
  readonly ledger: OrderedLedger;
  readonly ordering: Ordering;
  readonly pace: PaceHistory;
}

export function orderingMethods({ genesis, ledger, ordering, pace }: OrderedChain): ReadonlyMap<string, RpcMethod> {
  return new Map<string, RpcMethod>([
    ['vouchsafe_genesis', () => genesis],
    ['vouchsafe_status', () => ({ ...ordering.status(), orderVersion: orderVersionMax })],
    [
      'vouchsafe_pace',
      (params) => {
        const times = oneTime.safeParse(params);
        if (!times.success) throw new RpcError(rpcErrorCodes.params, 'expected one parameter: the start time in Unix milliseconds');
        return pace.since(times.data[0]);
      },
    ],
    [
      'vouchsafe_validators',
      (params) => {
        const epochs = epochOrNone.safeParse(params);
        if (!epochs.success) throw new RpcError(rpcErrorCodes.params, 'expected at most one parameter: an epoch number');
        const [epoch] = epochs.data;
        return epoch === undefined ? ledger.epoch : (ledger.epochAt(epoch) ?? null);
      },
    ],
    [
      'vouchsafe_certifiedBlock',
      (params) => {
        const heights = oneHeight.safeParse(params);
        if (!heights.success) throw new RpcError(rpcErrorCodes.params, 'expected one parameter: a block height of at least 1');
        const final = ledger.certifiedAt(heights.data[0]);
        if (final === undefined) return null;
        const { kind, votes } = final.certificate;
        return { block: toHex(encodeBlock(final.block)), certificate: { kind, votes: toHex(votes) } };
      },
    ],
  ]);
}

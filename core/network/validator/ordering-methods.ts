/**
 * The JSON-RPC methods that a validator serves in addition to Ethereum's: the genesis document, the status of the consensus (called
 * ordering), block timings, validator lists and block certificates.
 */

import { z } from 'zod';
import type { GenesisDocument } from '../../ledger/genesis.ts';
import { RpcError, type RpcMethod, rpcErrorCodes } from '../../ledger/json-rpc.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { Ordering } from '../../ledger/ordering.ts';
import type { PaceHistory } from '../../ledger/pace.ts';
import { blockMethods } from './block-methods.ts';

const epochOrNone = z.union([z.tuple([]), z.tuple([z.int().min(0).max(Number.MAX_SAFE_INTEGER)])]);
const oneTime = z.tuple([z.int().min(0).max(Number.MAX_SAFE_INTEGER)]);

/** The parts of a validator that these methods read. */
export interface OrderedChain {
  readonly genesis: GenesisDocument;
  readonly ledger: Ledger;
  readonly ordering: Ordering;
  readonly pace: PaceHistory;
}

export function orderingMethods({ genesis, ledger, ordering, pace }: OrderedChain): ReadonlyMap<string, RpcMethod> {
  return new Map<string, RpcMethod>([
    ['vouchsafe_genesis', () => genesis],
    ['vouchsafe_status', () => ordering.status()],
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
    ...Object.entries(blockMethods(ledger)),
  ]);
}

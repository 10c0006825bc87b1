/**
 * Implements the JSON-RPC methods for balances, nonces, contract calls and gas on the client's side. A chain node sends a proof of the
 * state, and these methods compute the result from it. Gas estimates cannot be proved
 * (docs/spec/verified-reads.md, rules R12 and R13).
 */
import { toHex } from '../../../base/bytes.ts';
import { callError, provedRequest } from '../../../ledger/ethereum-calls.ts';
import { quantity } from '../../../ledger/ethereum-json.ts';
import { address, call } from '../../../ledger/ethereum-params.ts';
import { RpcError, rpcErrorCodes } from '../../../ledger/json-rpc.ts';
import type { TrieState } from '../../../ledger/state-proof.ts';
import { RETURN_BLOCK_TIME } from '../connection/node-time.ts';
import { estimateGas } from './gas-estimates.ts';
import type { MethodContext, MethodTable } from './method-table.ts';
import { readProved } from './proof-reader.ts';

export function stateMethods(context: MethodContext): MethodTable {
  const { follower, clock, hint } = context;

  /** With the tag `finalized`, the call runs at the block's time. Otherwise our clock counts too, because the chain may be idle. */
  const provedCall = (fields: unknown, tag: unknown) => {
    const request = provedRequest(call.parse(fields));
    const seconds = tag === 'finalized' ? 0 : Math.floor(clock.nowMs() / 1000);
    return readProved(follower, { call: fields, seconds }, async (state) => {
      const { callLocally } = await import('./local-call.ts');
      return callLocally(state, request, seconds);
    });
  };

  /** Pending transactions cannot be proved, so the tag `pending` gives the newest block too. */
  const accountMethod =
    (pick: (account: ReturnType<TrieState['accountAt']>) => string) =>
    async ([of, tag]: readonly unknown[]) => {
      requireNewest(tag);
      const account = address.parse(of);
      return readProved(follower, { accounts: [account] }, async (state) => pick(state.accountAt(account)));
    };

  return {
    eth_getBalance: accountMethod(({ balance }) => quantity(balance)),
    eth_getCode: accountMethod(({ code }) => toHex(code)),
    eth_getTransactionCount: accountMethod(({ nonce }) => quantity(nonce)),
    async eth_call([fields, tag]) {
      requireNewest(tag);
      if (tag === 'pending' && (fields as { data?: unknown }).data === RETURN_BLOCK_TIME) return hint('eth_call', [fields, tag]);
      const outcome = await provedCall(fields, tag);
      if (outcome.kind !== 'returned') throw callError(outcome);
      return toHex(outcome.data);
    },
    eth_estimateGas: async ([fields]) => quantity(await estimateGas(context, fields, (tag) => provedCall(fields, tag))),
    eth_gasPrice: () => '0x0',
    eth_maxPriorityFeePerGas: () => '0x0',
  };
}

function requireNewest(tag: unknown = 'latest'): void {
  if (!['latest', 'pending', 'finalized'].includes(String(tag)))
    throw new RpcError(rpcErrorCodes.server, 'validators prove only the newest state');
}

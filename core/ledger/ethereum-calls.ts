/**
 * Implements the JSON-RPC methods that run a contract call without changing the state: eth_call, eth_estimateGas and vouchsafe_provenCall.
 * The last one returns a proof with which a client can repeat the call, instead of trusting this node.
 * A *guest* is a remote client, which has its own gas limit and a budget of processor time.
 */
import type { z } from 'zod';
import { equalBytes, type Hex, toHex } from '../base/bytes.ts';
import { Decoder, decodedOrNothing } from '../base/codec.ts';
import { encodeHeader } from './block.ts';
import { type call, invalidParams } from './ethereum-params.ts';
import type { CallOutcome, CallRequest } from './evm.ts';
import { type RpcClient, RpcError, rpcErrorCodes } from './json-rpc.ts';
import type { Ledger } from './ledger.ts';
import { callGasMax, guestCallGasMax, transactionGasMax } from './limits.ts';

type CallFields = z.output<typeof call>;

/** Returns the output of a call. @throws RpcError if the call fails or reverts */
export async function callContract(ledger: Ledger, fields: CallFields, client: RpcClient): Promise<Uint8Array> {
  const outcome = await run(ledger, callRequest(fields, gasMaxOf(client, callGasMax)), client);
  if (outcome.kind !== 'returned') throw callError(outcome);
  return outcome.data;
}

/**
 * Returns a gas limit at which the call succeeds.
 * A call can need a higher limit than the gas that it finally uses, so this tries the used gas and two larger margins, and then falls back
 * to the maximum. The limit may be higher than necessary, which does no harm because gas is free.
 */
export async function estimateGas(ledger: Ledger, fields: CallFields, client: RpcClient): Promise<bigint> {
  const request = callRequest(fields, gasMaxOf(client, transactionGasMax));
  const first = await run(ledger, request, client);
  if (first.kind !== 'returned') throw callError(first);
  for (const candidateLimit of [first.gasUsed, (first.gasUsed * 65n) / 64n + 2_300n, (first.gasUsed * 5n) / 4n + 10_000n]) {
    if (candidateLimit >= request.gasLimit) break;
    if ((await run(ledger, { ...request, gasLimit: candidateLimit }, client)).kind === 'returned') return candidateLimit;
  }
  return request.gasLimit;
}

/** Returns the newest header, with the trie nodes and the code that a client needs to read the accounts and to repeat the call. */
export async function proveCall(
  ledger: Ledger,
  { fields, accounts, seconds }: { fields: CallFields | null; accounts: readonly Hex[]; seconds: number },
  { guest }: RpcClient,
): Promise<object> {
  const proof = await ledger.prove({ request: fields && provedRequest(fields), accounts, seconds }, (ms) => guest?.spend(ms));
  if ('reason' in proof) throw callError(proof);
  return { header: toHex(encodeHeader(proof.header)), nodes: proof.nodes.map(toHex), codes: proof.codes.map(toHex) };
}

/**
 * Builds the EVM request for vouchsafe_provenCall.
 * Local and remote clients get the same gas limit, because a client must repeat exactly the same steps as the node.
 */
export function provedRequest(fields: CallFields): CallRequest {
  return callRequest(fields, guestCallGasMax);
}

function run(ledger: Ledger, request: CallRequest, { guest }: RpcClient): Promise<CallOutcome> {
  return ledger.call(request, (ms) => guest?.spend(ms));
}

function gasMaxOf({ guest }: RpcClient, localGasMax: bigint): bigint {
  return guest === null ? localGasMax : guestCallGasMax;
}

function callRequest(fields: CallFields, gasMax: bigint): CallRequest {
  const { data, input } = fields;
  if (data !== undefined && input !== undefined && !equalBytes(data, input)) throw invalidParams('data and input differ');
  const gas = fields.gas ?? gasMax;
  return {
    from: fields.from ?? '0x0000000000000000000000000000000000000000',
    to: fields.to ?? null,
    value: fields.value ?? 0n,
    data: input ?? data ?? new Uint8Array(0),
    gasLimit: gas < gasMax ? gas : gasMax,
    accessList: fields.accessList ?? [],
  };
}

export function callError(outcome: Exclude<CallOutcome, { kind: 'returned' }>): RpcError {
  if (outcome.kind === 'failed') return new RpcError(rpcErrorCodes.server, outcome.reason);
  const reason = revertReason(outcome.data);
  const message = reason === null ? 'execution reverted' : `execution reverted: ${reason}`;
  return new RpcError(rpcErrorCodes.reverted, message, toHex(outcome.data));
}

/** Returns the text of Solidity's `Error(string)`, or null for other revert data. */
function revertReason(data: Uint8Array): string | null {
  const decode = () => {
    const decoder = new Decoder(data);
    if (toHex(decoder.fixed(4)) !== '0x08c379a0' || decoder.uint(32) !== 32n) return null;
    return new TextDecoder().decode(decoder.fixed(decoder.count(32)));
  };
  return decodedOrNothing(decode) ?? null;
}

/** Runs each proved call once for all programs. A repeat still reads the state, so it collects or checks the whole proof. */
import { createEthereumjsEvm as createReal } from '../../../../core/adapters/ledger/ethereumjs-evm.ts';
import type { BlockContext, CallOutcome, CallRequest, StateSource } from '../../../../core/ledger/evm.ts';
import { TrieState } from '../../../../core/ledger/state-proof.ts';
import { keyOf, Recent } from './recent.ts';

type Read<Value = unknown> = (state: StateSource) => Value;

const calls = new Recent<{ readonly outcome: CallOutcome; readonly reads: readonly Read[] }>();

export function repeatedCall(request: CallRequest, context: BlockContext, state: TrieState): CallOutcome | undefined {
  const known = calls.get(keyOf([request, context, state.header.stateRoot]));
  for (const read of known?.reads ?? []) read(state);
  return known?.outcome;
}

export const createEthereumjsEvm: typeof createReal = async (options) => {
  const evm = await createReal(options);
  const firstCall = async (request: CallRequest, context: BlockContext, state: TrieState) => {
    const reads: Read[] = [];
    const note = <Value>(read: Read<Value>) => {
      reads.push(read);
      return read(state);
    };
    const outcome = await evm.call(request, context, {
      account: (address) => note((source) => source.account(address)),
      slot: (address, slot) => note((source) => source.slot(address, slot)),
      code: (hash) => note((source) => source.code(hash)),
    });
    return calls.remember(keyOf([request, context, state.header.stateRoot]), { outcome, reads }).outcome;
  };
  return {
    ...evm,
    async call(request, context, state) {
      if (!(state instanceof TrieState)) return evm.call(request, context, state);
      return repeatedCall(request, context, state) ?? firstCall(request, context, state);
    },
  };
};

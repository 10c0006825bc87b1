/** Creates no EVM for a call that has run before. */
import { callLocally as callReal } from '../../../../core/adapters/chain/verified/local-call.ts';
import { repeatedCall } from './ethereumjs-evm.ts';

export const callLocally: typeof callReal = async (state, request, seconds) =>
  repeatedCall(request, state.contextAt(seconds), state) ?? callReal(state, request, seconds);

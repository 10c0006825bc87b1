/** The methods that read state. */
import type { MethodContext, MethodTable } from './method-table.ts';

const methods = [
  'eth_call',
  'eth_getBalance',
  'eth_getCode',
  'eth_getTransactionCount',
  'eth_estimateGas',
  'eth_gasPrice',
  'eth_maxPriorityFeePerGas',
];

export function stateMethods({ hint }: MethodContext): MethodTable {
  return Object.fromEntries(methods.map((method) => [method, (params) => hint(method, params)]));
}

/** Tests when a member's program settles an offer, and which outcome it reports. */
import { expect, test } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../../../core/base/error-codes/index.ts';
import type { SaleState } from '../../../../../core/platform/rules/market/market.ts';
import type { TradeTools } from '../../../../../core/platform/rules/market/tools.ts';
import { endOf } from '../../../../../core/trade/rules/offer-end.ts';

const NOW = 100n;

/** Calls `endOf` for an offer whose state is `after` once the transaction is sent. That transaction fails with the code `failure`. */
async function end(before: SaleState | null, dueAt: bigint, after = before, failure?: ErrorCode) {
  const steps: string[] = [];
  const offer = async () => before && { state: steps.length === 0 ? before : after, dueAt };
  const perform = async (step: string) => {
    steps.push(step);
    if (failure) throw new AppError(failure, { what: 'It failed.', consequence: 'None.', remedy: 'None.' });
  };
  const tools = { trade: { offer, timeSeconds: async () => NOW }, outbox: { perform }, transfer: {} } as unknown as TradeTools;
  return { outcome: await endOf(tools, 7n, {} as never), steps };
}

test.each([null, 'open', 'sold'] as const)('sends nothing for an offer in the state %s until its last second has passed', async (state) => {
  expect(await end(state, NOW)).toEqual({ outcome: undefined, steps: [] });
});

test('reports the outcome of an offer that has ended', async () => {
  expect(await end('at-fault', NOW - 1n)).toEqual({ outcome: 'at-fault', steps: [] });
});

test.each([
  ['open', 'unsold'],
  ['sold', 'no-verdict'],
] as const)('settles an expired offer that is %s', async (state, outcome) => {
  expect(await end(state, NOW - 1n, outcome)).toEqual({ outcome, steps: ['end-7-99'] });
});

test('accepts that the market rejects the transaction, but no other failure', async () => {
  expect(await end('open', NOW - 1n, 'unsold', 'CHAIN_TRANSACTION_REJECTED')).toMatchObject({ outcome: 'unsold' });
  expect(await end('open', NOW - 1n, 'open', 'CHAIN_TRANSACTION_REJECTED')).toMatchObject({ outcome: undefined });
  await expect(end('open', NOW - 1n, 'open', 'CHAIN_UNREACHABLE')).rejects.toMatchObject({ code: 'CHAIN_UNREACHABLE' });
});

/** Tests the commands that end an offer. Each succeeds only in certain states of the offer. */
import { expect, test } from 'vitest';
import { requireDone } from '../../../../core/cli/ending-actions.ts';
import { saleStates } from '../../../../core/sharing/trade/market.ts';

test.each([
  ['revoke', ['unsold'], null],
  ['expire', ['unsold'], 'open'],
  ['claim', ['paid'], 'sold'],
  ['refund', ['at-fault', 'no-verdict'], 'sold'],
] as const)('%s succeeds only in the states %j', (step, done: readonly string[], early) => {
  for (const state of saleStates) {
    const check = () => requireDone(step, { state, dueAt: 1_800_000_000n });
    if (done.includes(state)) expect(check, state).not.toThrow();
    else expect(check, state).toThrow(expect.objectContaining({ code: state === early ? 'OFFER_TOO_EARLY' : 'OFFER_WRONG_STATE' }));
  }
});

import { expect, test } from 'vitest';
import { Refusals } from '../../../../../../core/features/channels/buying/refusals.ts';
import { messageRefusals } from '../../../../../../core/features/subscriptions/rules/sent-periods.ts';

test('forgets a refusal only when its cause may have ended', () => {
  const refusals = new Refusals();
  for (const [period, cause] of messageRefusals.entries()) refusals.refuse(period, { cause, revision: 1, version: 1 });
  const causes = () => refusals.runs.map(({ value }) => value.cause);
  refusals.review({ first: 50, last: 99, firstRevisable: 0, takesRevisions: false }, 1);
  refusals.accept(0, 0);
  expect(causes()).toEqual(messageRefusals);
  refusals.review({ first: 0, last: 99, firstRevisable: 0, takesRevisions: true }, 2);
  refusals.accept(0, 2);
  expect(causes()).toEqual(['conflict', 'too-old']);
});

test('keeps a bounded number of refusals', () => {
  const refusals = new Refusals();
  for (let period = 0; period < 2000; period += 2) refusals.refuse(period, { cause: 'invalid', revision: 0, version: 1 });
  expect([refusals.runs.length, refusals.last]).toEqual([500, 1998]);
});

/** Searches the model of one sale's money with the panels of judges that take too long for sale-model.test.ts. */
import { describe, expect, test } from 'vitest';
import { claims } from './sale/claims.ts';
import { refute } from './sale/money.ts';

describe.each([
  { judges: 2, dishonest: 0 },
  { judges: 3, dishonest: 0 },
  { judges: 4, dishonest: 1 },
  { judges: 5, dishonest: 0 },
  { judges: 5, dishonest: 1 },
  { judges: 5, dishonest: 2 },
])('with $judges judges, of whom $dishonest are dishonest', (panel) => {
  test.each(Object.entries(claims))('%s', (_, claim) => {
    expect(refute(claim, panel)).toBeNull();
  });
});

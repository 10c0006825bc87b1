import { expect, test } from 'vitest';
import { type Backlog, examineBacklog } from '../../../../../../core/features/channels/selling/backlog.ts';

const HOUR_MS = 3_600_000;

/** Examines a feed that has closed its periods 0 to 2 at the time 0. */
function examine(backlog: Partial<Backlog>, hours: number) {
  const stored = { cadence: { periodSeconds: 3600, zone: null, every: null } } as const;
  const closed = { numbers: [0, 1, 2] };
  return examineBacklog({ stored, closed }, { unacknowledged: [], refused: [], sinceMs: 0, ...backlog }, hours * HOUR_MS);
}

test('an unacknowledged period is late after two hours', () => {
  const findings = [1, 2, 24 * 100].map((hours) => examine({ unacknowledged: [1] }, hours));
  expect(findings.map((finding) => finding?.state)).toEqual([undefined, 'late', 'late']);
});

test('a refusal is reported until the maker has taken a later period', () => {
  const refused = [{ period: 1, cause: 'conflict' }] as const;
  expect(examine({ refused, unacknowledged: [2] }, 1)).toMatchObject({ state: 'late', cause: 'error' });
  expect(examine({ refused }, 1)).toBeNull();
});

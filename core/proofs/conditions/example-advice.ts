/** Says what a buyer's example of good data suggests for the test `healthy` of each requested column. */
import { testColumn } from '../quality/evaluate.ts';
import { healthyFromExample } from '../quality/example-thresholds.ts';
import type { Unsuited } from '../quality/findings.ts';
import { unsuitedSignal } from '../quality/signal-kind.ts';
import type { TestOf } from '../quality/tests.ts';
import type { Requirement } from './requirement.ts';
import { pairColumns, type Sample } from './sample-trial.ts';
import { tryColumns } from './trial.ts';

interface ColumnAdvice {
  readonly asks: string;
  /** Its numbers are in the requested unit. */
  readonly healthy: TestOf<'healthy'>;
  readonly unsuited: Unsuited | null;
}

/** Leaves out the requested columns for which the example has no number column in a fitting unit. */
export async function adviseOnColumns(requirement: Requirement, { table, columns }: Sample): Promise<ColumnAdvice[]> {
  const tried = tryColumns(requirement, columns, pairColumns(requirement, columns));
  const advice: ColumnAdvice[] = [];
  for (const [index, slot] of requirement.slots.entries()) {
    const position = tried[index]?.fits ? tried[index].position : null;
    if (slot.kind !== 'number' || position === null) continue;
    const healthy = await healthyFromExample(table, position, slot.unit);
    const { failedParts = [] } = await testColumn(table, { test: healthy, position, unit: slot.unit });
    const failed = failedParts.find((part) => part === 'short' || part === 'dead');
    const unsuited = failed === 'short' ? failed : ((await unsuitedSignal(table, position)) ?? failed ?? null);
    advice.push({ asks: slot.asks, healthy, unsuited });
  }
  return advice;
}

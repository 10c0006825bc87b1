import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Call } from '../../../core/platform/member/work/member-context.ts';

const PATIENCE_MS = 600_000;

/** Waits until the maker asks to record a machine's periods, and agrees. Benchmarks use this too, so it needs no test runner. */
export async function agreeToRecords(customer: { readonly call: Call }, supply: string, machine: string): Promise<void> {
  const isAsked = async () => {
    const [view] = await customer.call('supply.refresh', { supply });
    return view?.machines.some(({ name, asksForRecords }) => name === machine && asksForRecords);
  };
  const deadlineMs = performance.now() + PATIENCE_MS;
  while (!(await isAsked())) {
    assert(performance.now() < deadlineMs, `the maker has not asked to record ${machine}`);
    await delay(500);
  }
  await customer.call('supply.allowRecords', { supply, machines: [machine] });
}

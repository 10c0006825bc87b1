/** Says which periods a Delta table holds of one feed, and in which revisions. It reads only the table's state in memory. */

import { PeriodMap } from '../../../platform/rules/archive/period-map.ts';
import { PeriodSet } from '../../periods/rules/period-set.ts';
import type { RevisionRun } from '../rules/revisions.ts';
import type { TableState } from './delta-writer.ts';
import { listingOf } from './machine-listings.ts';
import { type GrowingTarget, machineKey, type PeriodState, periodFileName } from './shapes.ts';

export class DeltaHoldings {
  readonly machine: string;
  readonly #listingId: string;
  readonly #state: TableState;

  constructor(state: TableState, { fleet, listingId }: GrowingTarget) {
    this.machine = machineKey(fleet?.machine);
    this.#listingId = listingId;
    this.#state = state;
  }

  stateOf(period: number, revision: number): PeriodState {
    const { inventory, note } = this.#state;
    const isOlder = revision < this.revisionOf(period);
    if (!inventory.holds([this.machine, period])) return isOlder ? 'superseded' : 'absent';
    const listings = note?.machines?.[this.machine];
    if (listings !== undefined && listingOf(listings, period) !== this.#listingId) return 'taken';
    return revision > this.revisionOf(period) ? 'outdated' : 'held';
  }

  revisionOf(period: number): number {
    return this.#state.inventory.revisions.of([this.machine, period]).revision;
  }

  /** Returns the name of the file in which the period's newest revision was delivered. */
  fileNameOf(period: number): string {
    return periodFileName(period, this.machine, this.revisionOf(period));
  }

  /** Returns a copy of the machine's periods from all its listings, including the empty ones. */
  periods(): PeriodSet {
    const { periods, revisions } = this.#state.inventory;
    const held = new PeriodSet(periods.of(this.machine).runs);
    for (const { first, count, value } of revisions.runsOf(this.machine))
      if (value.isEmpty) for (let period = first; period < first + count; period++) held.add(period);
    return held;
  }

  /** Returns the periods that came from this listing. */
  runs(): RevisionRun[] {
    const { inventory, note } = this.#state;
    const held = new PeriodMap(this.periods().runs.map(([first, count]) => ({ first, count, value: { revision: 0 } })));
    for (const { first, count, value } of inventory.revisions.runsOf(this.machine))
      for (const run of held.within(first, first + count)) held.set({ ...run, value: { revision: value.revision } });

    const { current = this.#listingId, earlier = {} } = note?.machines?.[this.machine] ?? {};
    const isCurrent = current === this.#listingId;
    if (isCurrent) for (const [first, count] of Object.values(earlier).flat()) held.delete(first, count);
    const own = isCurrent ? held.runs : (earlier[this.#listingId] ?? []).flatMap(([first, count]) => held.within(first, first + count));
    return own.map(({ first, count, value }) => [first, count, value.revision]);
  }
}

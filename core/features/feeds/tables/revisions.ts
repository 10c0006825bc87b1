/**
 * Records the newest revision that a Delta table has had of each period (docs/spec/subscriptions.md, "Replaced periods").
 * The record is stored in the note, our metadata file in the table, because file names do not outlast a merge.
 * Invariant: a period's number never falls, even if its rows are lost. So no repair can bring older rows back.
 */
import { z } from 'zod';
import { PeriodMap } from '../../../platform/rules/archive/period-map.ts';
import { type MachinePeriod, MachinePeriods } from './machine-periods.ts';

interface Revision {
  readonly revision: number;
  /** Whether a correction has left no rows. */
  readonly isEmpty: boolean;
}
const FIRST_VERSION: Revision = { revision: 0, isEmpty: false };

/** The first period, the number of periods, their revision, and whether they are empty. */
const runShape = z.tuple([z.int(), z.int().min(1).max(1_000_000), z.int().min(1), z.boolean()]);
export const notedRevisions = z.object({ commit: z.int(), machines: z.record(z.string(), z.array(runShape)) });
type NotedRevisions = z.infer<typeof notedRevisions>;

export class Revisions {
  /** The version of the last commit that has changed the record, or -1. The log stores it too, which shows if either is behind. */
  commit: number;
  readonly #byMachine = new Map<string, PeriodMap<Revision>>();
  readonly #unnoted = new MachinePeriods();

  constructor(noted: NotedRevisions | undefined) {
    this.commit = noted?.commit ?? -1;
    for (const [machine, runs] of Object.entries(noted?.machines ?? {})) {
      const values = runs.map(([first, count, revision, isEmpty]) => ({ first, count, value: { revision, isEmpty } }));
      this.#byMachine.set(machine, new PeriodMap(values));
    }
  }

  get hasAny(): boolean {
    return this.#byMachine.size > 0;
  }

  of([machine, period]: MachinePeriod): Revision {
    return this.#byMachine.get(machine)?.get(period) ?? FIRST_VERSION;
  }

  runsOf(machine: string) {
    return this.#byMachine.get(machine)?.runs ?? [];
  }

  /** Records a revision, unless the same or a newer one is known. */
  raise([machine, period]: MachinePeriod, revision = 0, isEmpty = false): void {
    if (revision <= this.of([machine, period]).revision) return;
    const revised = this.#byMachine.getOrInsertComputed(machine, () => new PeriodMap());
    revised.set({ first: period, count: 1, value: { revision, isEmpty } });
    this.#unnoted.of(machine).add(period);
  }

  /** Whether the note that was read knew the period's newest revision. */
  wasNoted(period: MachinePeriod): boolean {
    return !this.#unnoted.has(period);
  }

  toNote(): NotedRevisions | undefined {
    if (this.commit < 0 && !this.hasAny) return undefined;
    const machines: NotedRevisions['machines'] = {};
    for (const [machine, { runs }] of this.#byMachine)
      machines[machine] = runs.map(({ first, count, value }) => [first, count, value.revision, value.isEmpty]);
    return { commit: this.commit, machines };
  }
}

/**
 * Measures the contents of a delivery, which is one bought period of a feed: its number of rows, which columns are rounded, and its
 * coverage (how completely the readings cover the period).
 * The figures come from the received table, so they do not depend on what the owner's offer claims.
 */
import type { Sentence } from '../../base/sentence.ts';
import { roundingNote } from '../../dataset/table/rounding.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { ColumnCoverage } from '../feeds/rules/coverage.ts';
import type { Cadence } from '../periods/rules/periods.ts';
import type { PaidPeriod } from './rules/feed-books.ts';
import type { Versions } from './versions.ts';

/** Measuring coverage reads every cell, so the results for this many deliveries are cached. */
const MEASURED_MAX = 100;

/** Measures the deliveries of one subscription. The caller must first check that a delivery's data is in the home. */
export class Contents {
  readonly #member: MemberContext;
  readonly #versions: Versions;
  readonly #measured = new Map<string, ColumnCoverage[]>();

  constructor(member: MemberContext, versions: Versions) {
    this.#member = member;
    this.#versions = versions;
  }

  async outline(offerId: string): Promise<{ rows: number; rounding: Sentence[] }> {
    const { rows, columns } = await (await this.#member.openHome.tables).received(offerId);
    return { rows, rounding: columns.flatMap((column) => roundingNote(column) ?? []) };
  }

  /** Measures each column's coverage against what the listing promised, in the version under which the period was bought. */
  async coverage({ offerId, period, version }: PaidPeriod, cadence: Cadence): Promise<ColumnCoverage[]> {
    const known = this.#measured.get(offerId);
    if (known !== undefined) return known;
    const promised = { ...(await this.#versions.read(version)), cadence };
    const columns = await (await this.#member.openHome.tables).receivedCoverage(offerId, promised, period, {
      signal: this.#member.closing,
    });
    if (this.#measured.size >= MEASURED_MAX) this.#measured.clear();
    this.#measured.set(offerId, columns);
    return columns;
  }
}

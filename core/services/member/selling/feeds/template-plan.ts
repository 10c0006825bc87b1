/** Makes the plan of a feed follow a buyer's template (docs/spec/fleets.md). */
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { SeriesSummary } from '../../../../dataset/readings/readings.ts';
import { canMean } from '../../../../dataset/readings/series-units.ts';
import type { FeedChoice, FeedPlanView } from '../../../../operations/feeds.ts';
import { expectedValues, neededValues, type PeriodPromise } from '../../../../sharing/listings/coverage.ts';
import { periodRange, shortestPeriodMs } from '../../../../sharing/listings/periods.ts';
import { contentOf, misfitOf, type Shaped, type Template, takeOf } from '../../../../sharing/listings/template.ts';
import { seriesDiffers, seriesFit } from '../../../../sharing/listings/template-series.ts';
import { columnsOf, invalidChoice } from './choice.ts';
import type { Layout } from './conditions.ts';
import { listedTakes } from './listing.ts';
import { cellInterval, type Rate } from './rates.ts';
import type { FeedColumn } from './records.ts';

const noConversion = say`Vouchsafe converts no values. Choose another series, or convert it before it reaches the source.`;

/** A chosen `unit` confirms a unit of which the source is unsure. It never overrides the source. @throws AppError `FEED_INVALID` */
export function templatedColumns(template: Template, chosen: FeedChoice['columns'], known: readonly SeriesSummary[]): FeedColumn[] {
  return columnsOf(chosen, known).map((column, place) => {
    const wanted = template.columns[place];
    if (wanted?.title !== column.title) return column;
    const { title, unit, kind } = wanted;
    const series = known.find(({ name }) => name === column.series) ?? { name: column.series, kind, unit: null };
    const fit = seriesFit(wanted, series);
    const confirmed = chosen[place]?.unit;
    if (fit === 'differs') throw invalidChoice(seriesDiffers(wanted, series), noConversion);
    if (confirmed === undefined && fit === 'unsure') {
      const what = say`The source does not show that "${series.name}" has ${contentOf(wanted)}.`;
      throw invalidChoice(what, say`Check the unit, and confirm it.`);
    }
    if (confirmed !== undefined && confirmed !== unit && !canMean(confirmed, wanted))
      throw invalidChoice(seriesDiffers(wanted, { ...series, unit: confirmed }), noConversion);
    const take = takeOf(wanted, template.cadence);
    return { series: series.name, title, unit, kind, ...(take && { take }) };
  });
}

/** The coverage refers to the template's rates, unless the machine is faster. @throws AppError `FEED_INVALID` */
export function templatedLayout({ columns, promise: { coverage } }: Template, layout: Layout): Layout {
  const lengthMs = shortestPeriodMs(layout);
  const rates = layout.rates.map((rate, place): Rate => {
    const { title = '', intervalMs } = columns[place] ?? {};
    if (coverage === null || intervalMs === undefined) return rate;
    const values = expectedValues(lengthMs, cellInterval(rate, layout.cadence) ?? intervalMs);
    const needed = neededValues(coverage, lengthMs, intervalMs);
    if (values < needed)
      throw invalidChoice(
        say`"${title}" has about ${values} values in a period, but the template asks for ${needed}.`,
        say`Let the machine send more often, or ask the buyer for another template.`,
      );
    return { ...rate, intervalMs: Math.min(intervalMs, rate.intervalMs ?? Infinity) };
  });
  return { ...layout, rates };
}

/** @throws AppError `FEED_INVALID` */
export function requireFit(template: Template, layout: Layout, promised: PeriodPromise, recordWithinSeconds: number | undefined): void {
  const { cadence, firstPeriod } = layout;
  const feed = { cadence, firstPeriod, ...listedTakes(layout), ...(recordWithinSeconds && { recordWithinSeconds }) };
  const misfit = misfitOf(template, { ...promised, feed });
  if (misfit !== null) throw invalidChoice(misfit);
}

/** Drops the suggestions, because the template fixes those choices. Adds the time from which subscribers get readings. */
export function templatedView(view: FeedPlanView, { cadence, firstPeriod }: Layout): FeedPlanView {
  const from = new Date(periodRange(cadence, firstPeriod).fromMs);
  return {
    ...view,
    suggested: [],
    suggestedPromise: { coverage: null, maxGapSeconds: null },
    suggestedEvery: null,
    suggestedTakes: [],
    suggestedPeriodSeconds: null,
    warnings: view.suggestedEvery === null ? view.warnings : [...view.warnings, view.suggestedEvery.why],
    becomesPublic: [say`Subscribers get the readings of the chosen series from ${from} on.`, ...view.becomesPublic],
  };
}

/** Warns if a change by the owner has made the feed miss its template. */
export function misfitWarnings(template: Template | undefined, listing: Shaped): Sentence[] {
  const misfit = template && misfitOf(template, listing);
  return misfit ? [say`The feed does not fit the template "${template.name}". ${misfit}`] : [];
}

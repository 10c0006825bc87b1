/**
 * Used when a customer sets up a machine to send readings to its maker.
 * The maker's *template* lists the wanted columns, and the customer chooses a *series* (one sensor's readings) for each.
 * This module collects that choice, shows which data would be sent, and asks the customer to agree.
 */
import { AppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { contentOf, extremesOf, measurementOf, type Template, type TemplateColumn } from '../../features/feeds/rules/template.ts';
import type { MatchedColumn } from '../../features/fleets/operations/invited-fleets.ts';
import { describeRule } from '../../features/fleets/rules/consent.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { parseColumns } from '../feeds/feed-options.ts';
import { type MatchOptions, templateColumns } from '../feeds/template-columns.ts';
import { canAsk, confirms } from '../input/questions.ts';
import { printMessage, warn } from '../output/output.ts';

export type MatchFlags = Omit<MatchOptions, 'source'> & { readonly acceptChanges?: boolean };

/**
 * Returns the options for the machine at `index`.
 * Column options apply only to a command's first machine, and later machines follow its choice.
 */
export const flagsFor = (index: number, options: MatchFlags): MatchFlags => (index === 0 ? options : { yes: options.yes === true });

/**
 * Chooses a series for each column.
 * It uses the command's options first, then the customer's choice for an earlier machine, and asks the user for the rest.
 */
export async function matchMachine(
  call: Call,
  template: Template,
  columns: readonly TemplateColumn[],
  machine: RequestOf<'supply.suggest'>,
  flags: MatchFlags,
): Promise<MatchedColumn[]> {
  const { source } = machine;
  const given = await parseColumns(call, source, flags.columns ?? []);
  const isGiven = (title: string) => flags.without?.includes(title) || given.some((column) => (column.title ?? column.series) === title);
  const all = await call('supply.suggest', machine);
  const suggestionFor = ({ title }: TemplateColumn) => all.find((each) => each.title === title);
  const suggested: typeof all = [];
  /** The extremes that `--columns` adds to a measurement which the machine sends already. They take its unit. */
  const inherited: typeof all = [];
  for (const column of columns) {
    const own = suggestionFor(column);
    const measurement = measurementOf(template, column);
    const ofMeasurement = measurement === column ? undefined : suggestionFor(measurement);
    const isAskedTogether = columns.includes(measurement);
    if (isGiven(column.title)) {
      const hasItsSeries = given.some(({ title, series }) => title === column.title && series === ofMeasurement?.series);
      if (ofMeasurement && hasItsSeries && !isAskedTogether) inherited.push({ ...ofMeasurement, title: column.title });
    } else if (own?.series && own.series === ofMeasurement?.series) {
      // If the measurement is still to be chosen, its extremes follow that choice instead of the suggestion.
      if (!isAskedTogether) suggested.push(own);
    } else if (own !== undefined) {
      const extremes = extremesOf(template, column).map(({ title }) => title);
      const isTaken = given.some(({ series, title = series }) => series === own.series && !extremes.includes(title));
      if (!isTaken) suggested.push(own);
    }
  }
  const carried = suggested.filter(({ origin }) => origin === 'earlier');
  const answered = [...carried, ...inherited];
  const unless = (texts: readonly string[] = [], title: string, value: string | undefined) =>
    value === undefined || texts.some((text) => text.startsWith(`${title}=`)) ? [] : `${title}=${value}`;
  const yesOrNo = (answer: boolean | undefined) => (answer === undefined ? undefined : answer ? 'yes' : 'no');
  const options = {
    source,
    yes: flags.yes === true,
    columns: [...(flags.columns ?? []), ...carried.flatMap(({ title, series }) => (series === null ? [] : `${series}=${title}`))],
    without: [...(flags.without ?? []), ...carried.flatMap(({ title, series }) => (series === null ? title : []))],
    unit: [...(flags.unit ?? []), ...answered.flatMap(({ title, unit }) => unless(flags.unit, title, unit || undefined))],
    difference: [
      ...(flags.difference ?? []),
      ...answered.flatMap((each) => unless(flags.difference, each.title, yesOrNo(each.isDifference))),
    ],
  };
  const chosen = await templateColumns(call, { ...template, columns: [...columns] }, options, (open, unused) =>
    open.map(({ title }) => unused.find(({ name }) => name === suggested.find((each) => each.title === title)?.series)),
  );
  return chosen.map(({ title = '', series, unit, isDifference }) => ({ title, series, unit, isDifference }));
}

export function describeSentColumns({ columns, cadence }: Template, machine: string, matched: readonly MatchedColumn[]): string[] {
  const lines = columns.flatMap((column) => {
    const match = matched.find(({ title }) => title === column.title);
    if (match === undefined) return [];
    if (match.series === null) return `  "${column.title}" stays empty`;
    const rule = english(describeRule(column, cadence));
    return `  ${match.series}${match.unit ? ` (in ${unitForPeople(match.unit)})` : ''} as "${column.title}": ${english(contentOf(column))}, ${rule}`;
  });
  return [`What is sent from the machine ${machine}:`, ...lines];
}

export function changeLines(changes: readonly string[]): string[] {
  return changes.length === 0 ? [] : ['This is more than you agreed to before:', ...changes.map((change) => `  ${change}`)];
}

/**
 * Shows what would be sent, and throws unless the user agrees or has given `--yes`. For `changes`, `--yes` needs `--accept-changes`.
 * The lines are printed as a warning, so that they are visible even if the output is redirected.
 */
export async function requireAgreement(
  machine: string,
  lines: readonly string[],
  changes: readonly string[],
  question: string,
  { yes, acceptChanges }: MatchFlags,
): Promise<void> {
  if (yes && (changes.length === 0 || acceptChanges)) return printMessage(...lines, ...changeLines(changes));
  warn(...lines, ...changeLines(changes));
  if (!yes && (await confirms(question))) return;
  throw new AppError('ANSWER_NEEDED', {
    what: [`You have not agreed to send this data from the machine ${machine}.`, ...changes.slice(0, 1)].join(' '),
    consequence: 'None of this data is sent. Anything that you agreed to earlier is unchanged.',
    remedy:
      canAsk() && !yes
        ? `Repeat the command to decide again. To choose other series, name only ${machine}, and add --columns SERIES=TITLE or --without TITLE.`
        : `To agree without a question, add --yes${changes.length > 0 ? ' --accept-changes' : ''}.`,
  });
}

/** Matches the series of a customer's machine to a fleet's template, and shows what would leave. */
import { AppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { MatchedColumn } from '../../operations/invited-fleets.ts';
import type { RequestOf } from '../../operations/table.ts';
import type { Call } from '../../services/member/work/member.ts';
import { contentOf, type Template, type TemplateColumn, takeOf } from '../../sharing/listings/template.ts';
import { parseColumns } from '../feeds/feed-options.ts';
import { type MatchOptions, templateColumns } from '../feeds/template-columns.ts';
import { printMessage, warn } from '../output.ts';
import { canAsk, confirms } from '../questions.ts';

export type MatchFlags = Omit<MatchOptions, 'source'>;

/** The flags of a command are for its first machine. The others follow that one. */
export const flagsFor = (place: number, options: MatchFlags): MatchFlags => (place === 0 ? options : { yes: options.yes === true });

/** Takes the flags first, and then the customer's choice for an earlier machine. It asks for the rest. */
export async function matchMachine(
  call: Call,
  columns: readonly TemplateColumn[],
  machine: RequestOf<'supply.suggest'>,
  flags: MatchFlags,
): Promise<MatchedColumn[]> {
  const { source } = machine;
  const given = await parseColumns(call, source, flags.columns ?? [], {});
  const isGiven = (title: string) => flags.without?.includes(title) || given.some((column) => (column.title ?? column.series) === title);
  const suggested = (await call('supply.suggest', machine)).filter(
    ({ title, series }) =>
      columns.some((column) => column.title === title) && !isGiven(title) && !given.some((column) => column.series === series),
  );
  const carried = suggested.filter(({ origin }) => origin === 'earlier');
  const unless = (texts: readonly string[] = [], title: string, value: string | undefined) =>
    value === undefined || texts.some((text) => text.startsWith(`${title}=`)) ? [] : `${title}=${value}`;
  const yesOrNo = (answer: boolean | undefined) => (answer === undefined ? undefined : answer ? 'yes' : 'no');
  const options = {
    source,
    yes: flags.yes === true,
    columns: [...(flags.columns ?? []), ...carried.flatMap(({ title, series }) => (series === null ? [] : `${series}=${title}`))],
    without: [...(flags.without ?? []), ...carried.flatMap(({ title, series }) => (series === null ? title : []))],
    unit: [...(flags.unit ?? []), ...carried.flatMap(({ title, unit }) => unless(flags.unit, title, unit || undefined))],
    difference: [
      ...(flags.difference ?? []),
      ...carried.flatMap((each) => unless(flags.difference, each.title, yesOrNo(each.isDifference))),
    ],
  };
  const chosen = await templateColumns(call, { columns: [...columns] }, options, (open, unused) =>
    open.map(({ title }) => unused.find(({ name }) => name === suggested.find((each) => each.title === title)?.series)),
  );
  return chosen.map(({ title = '', series, unit, isDifference }) => ({ title, series, unit, isDifference }));
}

export function leavingLines({ columns, cadence }: Template, machine: string, matched: readonly MatchedColumn[]): string[] {
  const lines = columns.flatMap((column) => {
    const match = matched.find(({ title }) => title === column.title);
    if (match === undefined) return [];
    if (match.series === null) return `  "${column.title}" stays empty`;
    const rule = cadence.every === null ? 'every reading' : `${takeOf(column, cadence)} of each ${intervalText(cadence.every.ms)}`;
    return `  ${match.series}${match.unit ? ` (in ${unitForPeople(match.unit)})` : ''} as "${column.title}": ${english(contentOf(column))}, ${rule}`;
  });
  return [`What is sent from the machine ${machine}:`, ...lines];
}

/** The user must see what it agrees to, also if the output goes to a file. */
export async function requireAgreement(machine: string, lines: readonly string[], question: string, { yes }: MatchFlags): Promise<void> {
  if (yes) return printMessage(...lines);
  warn(...lines);
  if (await confirms(question)) return;
  throw new AppError('ANSWER_NEEDED', {
    what: `You have not agreed to send this data from the machine ${machine}.`,
    consequence: 'None of this data is sent. Anything that you agreed to earlier is unchanged.',
    remedy: canAsk()
      ? `Repeat the command to decide again. To choose other series, name only ${machine}, and add --columns SERIES=TITLE or --without TITLE.`
      : 'To agree without a question, add --yes.',
  });
}

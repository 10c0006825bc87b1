/** Makes a fleet's template from the options of `vouchsafe fleet create`: an example file, column options, or both. */
import { english } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { rangeOf, type Template } from '../../features/feeds/rules/template.ts';
import {
  columnKinds,
  columnsOfExample,
  type DraftColumn,
  draftDefaults,
  guessKind,
  type TemplateDraft,
} from '../../features/feeds/rules/template-draft.ts';
import { describeRule } from '../../features/fleets/rules/consent.ts';
import { withFiles } from '../datasets/input-files.ts';
import { durationArgument, parseColumnValues, parseRange } from '../feeds/feed-options.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { alignedRows } from '../output/output.ts';

type ListOption = 'columns' | 'kind' | 'unit' | 'between' | 'optional';

export interface DraftOptions extends Partial<Record<ListOption, string[]>> {
  readonly example?: string;
  readonly period?: string;
  readonly every?: string;
  readonly extremes: boolean;
}

export async function parseDraft(name: string, options: DraftOptions): Promise<TemplateDraft> {
  const { example, period, every, optional = [] } = options;
  if (example === undefined && options.columns === undefined)
    throw argumentInvalid(
      'give --example with a CSV file, --columns with titles, --template with a file, or --like with the link of a feed',
    );
  const found = example === undefined ? undefined : await readExample(example);
  const named = options.columns?.map(
    (title): DraftColumn => (found ? requireColumn(found, title) : { title, unit: '', kind: 'measurement', guessed: ['kind'] }),
  );
  const chosen = named ?? found ?? [];
  const units = parseColumnValues(chosen, '--unit', 'UNIT', options.unit);
  const kinds = parseColumnValues(chosen, '--kind', 'KIND', options.kind);
  const ranges = parseColumnValues(chosen, '--between', 'LOW..HIGH', options.between);
  for (const title of optional) requireColumn(chosen, title);

  const columns = chosen.map((column): DraftColumn => {
    const { title } = column;
    const unit = units.get(column) ?? column.unit;
    return {
      title,
      unit,
      kind: parseKind(kinds.get(column)) ?? (column.kind === 'text' ? 'text' : guessKind(title, unit)),
      limits: ranges.has(column) ? parseRange(`${title}=${ranges.get(column)}`) : null,
      withExtremes: options.extremes ? undefined : false,
      optional: optional.includes(title),
      guessed: column.guessed?.filter((what) => !(what === 'kind' ? kinds : units).has(column)),
    };
  });
  const periodSeconds = period === undefined ? draftDefaults.periodSeconds : durationArgument(period, '--period');
  const rowMs = every === undefined ? draftDefaults.rowMs : 1000 * durationArgument(every, '--every');
  return { name, periodSeconds, rowMs: rowMs === 0 ? null : rowMs, columns };
}

export function parseKind(typed: string | undefined): DraftColumn['kind'] | undefined {
  const kind = typed === 'code' ? 'state' : columnKinds.find((each) => each === typed);
  if (kind === undefined && typed !== undefined)
    throw argumentInvalid(`--kind takes measurement, counter, state, code or text, not "${typed}"`);
  return kind;
}

function requireColumn(columns: readonly DraftColumn[], title: string): DraftColumn {
  const found = columns.find((column) => column.title === title);
  if (found !== undefined) return found;
  throw argumentInvalid(`there is no column "${title}"; the columns are ${columns.map((column) => `"${column.title}"`).join(', ')}`);
}

async function readExample(path: string): Promise<DraftColumn[]> {
  const { inspectTable } = await import('../../platform/tables/import/inspect.ts');
  const { contentView } = await import('../../trade/datasets/inspection.ts');
  return withFiles([path], async (files, signal) => columnsOfExample(await contentView(await inspectTable(files, { signal }, {}))));
}

/** Describes a template before it becomes permanent, and marks what was guessed in its draft. */
export function templateLines(template: Template, drafted: readonly DraftColumn[] = []): string[] {
  const rows = template.columns.map((column, index) => {
    const { kind = column.kind, guessed = [] } = drafted[index] ?? {};
    const mark = (what: 'kind' | 'unit', text: string) => (guessed.includes(what) ? `${text} (guessed)` : text);
    const range = rangeOf(template, column);
    return [
      column.optional ? `${column.title} (optional)` : column.title,
      mark('kind', kind === 'state' ? 'state or code' : kind),
      mark('unit', unitForPeople(column.unit) || 'none'),
      range === undefined ? 'none' : `${range.low} to ${range.high}`,
      english(describeRule(column, template.cadence)),
    ];
  });
  const hasGuesses = drafted.some(({ guessed = [] }) => guessed.length > 0);
  return [
    ...alignedRows([['column', 'kind', 'unit', 'limits', 'you get'], ...rows]),
    `The rows are delivered every ${intervalText(1000 * template.cadence.periodSeconds)}. You can add columns later, but not change or remove them.`,
    ...(hasGuesses ? ['Check what is guessed. To correct it, add --kind TITLE=KIND or --unit TITLE=UNIT.'] : []),
  ];
}

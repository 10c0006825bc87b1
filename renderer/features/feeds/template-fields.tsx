/**
 * Form fields for a feed that follows a buyer's template. A template fixes the columns and units, so the feeds of many machines fit into
 * one table. The owner opens the template, and matches a series (one sensor's readings) to each of its columns.
 */
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { unitForPeople } from '../../../core/dataset/units/for-people.ts';
import {
  extremesOf,
  isExtreme,
  measurementOf,
  type Template,
  type TemplateColumn,
  takeOf,
} from '../../../core/features/feeds/rules/template.ts';
import {
  type AskedColumns,
  differenceQuestion,
  likelyUnit,
  matchSeries,
  type SeriesAnswers,
  seriesFit,
  suggestedSeries,
  unitStatement,
} from '../../../core/features/feeds/rules/template-series.ts';
import { describeRule } from '../../../core/features/fleets/rules/consent.ts';
import { conversionExample } from '../../../core/features/listings/rules/column-notes.ts';
import type { SourceSeriesView } from '../../../core/features/sources/operations/sources.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import {
  ButtonRow,
  Checkbox,
  type KeyValue,
  LocalizedLines,
  Notice,
  Query,
  SearchField,
  Select,
  Stack,
  Text,
  TextField,
} from '../../ui/index.ts';
import { useFacts } from '../listings/facts.tsx';
import { Fields } from '../listings/fields.tsx';
import type { FeedDraft, Match } from './feed-draft.ts';
import { lastValueText, SERIES_REFRESH_MS } from './series-picker.tsx';

/** The maximum number of series in each column's dropdown. A source with more series gets a search field. */
const SERIES_LISTED = 100;

/** Returns a mutation that lets the user choose a template file, and passes the parsed template to `onRead`. `isOwn` reads leniently. */
export function useTemplateFile(onRead: (template: Template) => void, isOwn = false) {
  return useMutation({
    mutationFn: async () => {
      const [file] = await call('file.choose', { kind: 'template' });
      if (file !== undefined) onRead(await call('file.readTemplate', { file: file.token, isOwn }));
    },
  });
}

/** Returns a function that gives the period, the rows, the check and the deadline of a template. */
export function useTemplateFacts(): (template: Template) => KeyValue[] {
  const facts = useFacts();
  const cadenceFacts = useCadenceFacts();
  return (template) => [...cadenceFacts(template), facts.check(template), ...facts.deadline(template)];
}

/** Like {@link useTemplateFacts}, but without the check and the deadline, which do not apply to a machine that was invited to a fleet. */
export function useCadenceFacts(): (template: Template) => KeyValue[] {
  const facts = useFacts();
  return ({ cadence, columns }) => {
    const takes = columns.flatMap((column) => {
      const take = takeOf(column, cadence);
      return take === undefined || take === cadence.every?.take ? [] : { title: column.title, take };
    });
    return facts.cadence({ ...cadence, takes, hours: null });
  };
}

interface MatchesProps extends Pick<FeedDraft, 'source' | 'matches'> {
  readonly template: AskedColumns;
  /** The measurements that have their series already. Only their extremes are asked for. */
  readonly fixed?: readonly string[];
  readonly onChange: (matches: FeedDraft['matches']) => void;
  /** False if the caller suggests series itself. */
  readonly suggests?: boolean;
}

export function TemplateMatches({ source, template, fixed = [], matches, onChange, suggests = true }: MatchesProps) {
  const { columns } = template;
  const t = useTexts('feeds');
  const [search, setSearch] = useState('');
  const result = useCall(
    'source.series',
    { name: source, search, limit: SERIES_LISTED },
    { everyMs: SERIES_REFRESH_MS, keepPrevious: true },
  );
  const unused = result.data?.items.filter(({ name }) => !matches.some((match) => match?.series?.name === name)) ?? [];
  const matchFor = (column: TemplateColumn) => matches[columns.indexOf(column)];
  /** Whether a column is an extreme without a sensor of its own. It then needs only a checkbox. */
  const follows = (column: TemplateColumn) => {
    const series = matchFor(column)?.series;
    return isExtreme(template, column) && (!series || series.name === matchFor(measurementOf(template, column))?.series?.name);
  };
  const asked = columns.filter((column) => !follows(column));
  const open = asked.filter((column) => matchFor(column) === undefined);
  const suggested = suggestedSeries(open, unused);
  const change = (changes: ReadonlyMap<TemplateColumn, Match | undefined>) => {
    const next = columns.map((column) => {
      const measurement = measurementOf(template, column);
      const isDeclined = matchFor(column)?.series === null && matchFor(measurement)?.series !== null;
      const inherited = follows(column) && !isDeclined ? changes.get(measurement) : undefined;
      return changes.get(column) ?? inherited ?? matchFor(column);
    });
    onChange(next);
  };
  const suggest = () => change(new Map(open.map((column, index) => [column, matchOf(suggested[index])])));
  const extremeField = (extreme: TemplateColumn) => {
    const measurement = measurementOf(template, extreme);
    const match = matchFor(measurement);
    if (!match?.series) return null;
    // The copy makes a suggested series the user's own choice, so a later suggestion cannot separate the two columns.
    const tick = (isOn: boolean) =>
      change(isOn ? new Map([measurement, extreme].map((each) => [each, { ...match }])) : new Map([[extreme, { series: null }]]));
    return (
      <Checkbox key={extreme.title} isSelected={Boolean(matchFor(extreme)?.series)} onChange={tick}>
        {t(`template.extreme.${extreme.take}`, { column: extreme.title })}
      </Checkbox>
    );
  };
  return (
    <Query result={result}>
      {({ items, total }) => (
        <Stack gap={3}>
          {(search !== '' || total > SERIES_LISTED) && <SearchField label={t('series.search')} value={search} onChange={setSearch} />}
          {total > SERIES_LISTED && <Text tone="quiet">{t('template.more', { shown: SERIES_LISTED })}</Text>}
          {search === '' && total === 0 && <Text tone="quiet">{t('chart.none')}</Text>}
          <Fields>
            {asked.map((column) => (
              <Stack key={column.title} gap={2}>
                {!fixed.includes(column.title) && (
                  <MatchField
                    template={template}
                    column={column}
                    listed={items}
                    match={matchFor(column)}
                    onChange={(match) => change(new Map([[column, match]]))}
                  />
                )}
                {extremesOf(template, column).filter(follows).map(extremeField)}
              </Stack>
            ))}
          </Fields>
          {suggests && suggested.some((series) => series !== undefined) && (
            <ButtonRow size="small" onPress={suggest}>
              {t('template.suggest')}
            </ButtonRow>
          )}
        </Stack>
      )}
    </Query>
  );
}

type Matching = Pick<MatchesProps, 'template' | 'matches'>;

/** Returns a function that builds the summary row which lists each series that is sent, with the column that it fills. */
export function useSentSeriesFact(): (matching: Matching & { readonly template: Template }) => KeyValue {
  const localize = useLocalizedText();
  const t = useTexts('feeds');
  return ({ template, matches }) => ({
    label: t('template.leaves'),
    value: template.columns.map((column, index) => {
      const series = matches[index]?.series;
      const rule = localize(describeRule(column, template.cadence));
      return (
        series && (
          <div key={column.title}>
            {t('template.as', { series: series.name, column: columnName(column) })}
            {template.cadence.every && `: ${rule}`}
          </div>
        )
      );
    }),
  });
}

/** Shows an example of each unit conversion. Use it in forms that do not show the dry run of `feed.plan`. */
export function Conversions({ template, matches }: Matching) {
  const examples = template.columns.flatMap((column, index) => {
    const match = matches[index];
    const found = match?.series && matchSeries(column, match.series, match);
    return found?.fit === 'converts' ? conversionExample(column, found.conversion, match?.series?.last) : [];
  });
  if (examples.length === 0) return null;
  return (
    <Notice>
      <LocalizedLines lines={examples} />
    </Notice>
  );
}

const matchOf = (series: SourceSeriesView | undefined): Match | undefined => series && { series };
/** The id of the option that leaves a column empty. It cannot collide with a series, because series names have no invisible characters. */
const NO_SERIES = '\u0000';

interface MatchProps {
  readonly template: AskedColumns;
  readonly column: TemplateColumn;
  readonly listed: readonly SourceSeriesView[];
  readonly match: Match | undefined;
  readonly onChange: (match: Match | undefined) => void;
}

function MatchField({ template, column, listed, match, onChange }: MatchProps) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const localize = useLocalizedText();
  const last = (series: SourceSeriesView) => t('series.last', { value: lastValueText(series, language) });
  const series = match?.series;
  const offered = !series || listed.some(({ name }) => name === series.name) ? listed : [series, ...listed];
  const found = series && matchSeries(column, series, match);
  return (
    <Stack gap={2}>
      <Select
        label={columnName(column)}
        value={series === null ? NO_SERIES : (series?.name ?? null)}
        onChange={(id) => onChange(id === NO_SERIES ? { series: null } : matchOf(offered.find(({ name }) => name === id)))}
        options={[
          ...(column.optional ? [{ id: NO_SERIES, label: t('template.absent') }] : []),
          ...offered.map((each) => ({ id: each.name, label: each.name, detail: last(each) })),
        ]}
        help={series ? last(series) : column.optional && t('template.optional')}
        problem={found?.fit === 'differs' ? localize(found.why) : null}
      />
      {series && (
        <UnitAnswers
          template={template}
          column={column}
          series={series}
          answers={match}
          onChange={(answers) => onChange({ ...answers, series })}
        />
      )}
    </Stack>
  );
}

interface AnswersProps {
  readonly template: AskedColumns;
  readonly column: TemplateColumn;
  readonly series: SourceSeriesView;
  readonly answers: SeriesAnswers;
  readonly onChange: (answers: SeriesAnswers) => void;
}

/** Asks the owner for what the source does not state: the series' unit, and whether a temperature is a difference or an absolute value. */
function UnitAnswers({ template, column, series, answers: { unit, isDifference }, onChange }: AnswersProps) {
  const t = useTexts('feeds');
  const localize = useLocalizedText();
  const [isTyping, setTyping] = useState(false);
  const likely = likelyUnit(template, column, series);
  const isConfirmed = unit === column.unit && !isTyping;
  const confirm = (isTicked: boolean) => {
    setTyping(false);
    onChange(isTicked ? { unit: column.unit } : {});
  };
  const type = (typed: string) => {
    setTyping(true);
    onChange(typed === '' ? {} : { unit: typed });
  };
  return (
    <>
      {seriesFit(column, series) === 'unsure' && (
        <>
          {likely !== null && <Notice>{localize(likely.why)}</Notice>}
          {likely === null && (
            <Checkbox isSelected={isConfirmed} onChange={confirm} help={t('template.unit')}>
              {localize(unitStatement(column, series.name))}
            </Checkbox>
          )}
          {(likely !== null || !isConfirmed) && column.unit !== '' && (
            <TextField
              label={t(likely === null ? 'template.otherUnit' : 'template.realUnit')}
              value={isTyping ? (unit ?? '') : unitForPeople(unit ?? '')}
              maxLength={100}
              onChange={type}
              help={t('template.otherUnit.help')}
            />
          )}
        </>
      )}
      {seriesFit(column, series, { unit }) === 'difference' && (
        <Select
          label={t('template.difference')}
          value={isDifference === undefined ? null : isDifference ? 'yes' : 'no'}
          onChange={(id) => onChange({ unit, isDifference: id === 'yes' })}
          options={['no', 'yes'].map((id) => ({ id, label: t(`template.difference.${id}`) }))}
          help={localize(differenceQuestion(series.name))}
        />
      )}
    </>
  );
}

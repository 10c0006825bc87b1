/** Lets an owner open a buyer's template, and match a series to each of its columns. */
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { SourceSeriesView } from '../../../core/operations/sources.ts';
import { type Template, type TemplateColumn, takeOf } from '../../../core/sharing/listings/template.ts';
import { seriesDiffers, seriesFit, suggestedSeries, unitStatement } from '../../../core/sharing/listings/template-series.ts';
import { call, useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Button, Checkbox, type KeyValue, Query, Row, SearchField, Select, Stack, Text } from '../../ui/index.ts';
import { useFacts } from '../listings/facts.tsx';
import { Fields } from '../listings/fields.tsx';
import type { FeedDraft, Match } from './feed-draft.ts';
import { lastValueText, SERIES_REFRESH_MS } from './series-picker.tsx';

/** Each column lists these series, so a larger source is searched. */
const SERIES_LISTED = 100;

/** The mutation asks for a file, and reads it. */
export function useTemplateFile(onRead: (template: Template) => void) {
  return useMutation({
    mutationFn: async () => {
      const [file] = await call('file.choose', { kind: 'template' });
      if (file !== undefined) onRead(await call('file.readTemplate', { file: file.token }));
    },
  });
}

/** Returns a function that gives the period, the rows, the check and the deadline of a template. */
export function useTemplateFacts(): (template: Template) => KeyValue[] {
  const facts = useFacts();
  return (template) => {
    const { cadence, columns } = template;
    const takes = columns.flatMap((column) => {
      const take = takeOf(column, cadence);
      return take === undefined || take === cadence.every?.take ? [] : { title: column.title, take };
    });
    return [...facts.cadence({ ...cadence, takes, hours: null }), facts.check(template), ...facts.deadline(template)];
  };
}

interface MatchesProps extends Pick<FeedDraft, 'source' | 'matches'> {
  readonly template: Template;
  readonly onChange: (matches: FeedDraft['matches']) => void;
}

export function TemplateMatches({ source, template: { columns }, matches, onChange }: MatchesProps) {
  const t = useTexts('feeds');
  const [search, setSearch] = useState('');
  const result = useCall(
    'source.series',
    { name: source, search, limit: SERIES_LISTED },
    { everyMs: SERIES_REFRESH_MS, keepPrevious: true },
  );
  const unused = result.data?.items.filter(({ name }) => !matches.some((match) => match?.series.name === name)) ?? [];
  const open = columns.filter((_, place) => matches[place] === undefined);
  const suggested = suggestedSeries(open, unused);
  const suggest = () => onChange(columns.map((column, place) => matches[place] ?? matchOf(suggested[open.indexOf(column)])));
  return (
    <Query result={result}>
      {({ items, total }) => (
        <Stack gap={3}>
          {(search !== '' || total > SERIES_LISTED) && <SearchField label={t('series.search')} value={search} onChange={setSearch} />}
          {total > SERIES_LISTED && <Text tone="quiet">{t('template.more', { shown: SERIES_LISTED })}</Text>}
          {search === '' && total === 0 && <Text tone="quiet">{t('chart.none')}</Text>}
          <Fields>
            {columns.map((column, place) => (
              <MatchField
                key={column.title}
                column={column}
                listed={items}
                match={matches[place]}
                onChange={(match) => onChange(columns.map((_, each) => (each === place ? match : matches[each])))}
              />
            ))}
          </Fields>
          {suggested.some((series) => series !== undefined) && (
            <Row>
              <Button size="small" onPress={suggest}>
                {t('template.suggest')}
              </Button>
            </Row>
          )}
        </Stack>
      )}
    </Query>
  );
}

const matchOf = (series: SourceSeriesView | undefined): Match | undefined => series && { series, isConfirmed: false };

interface MatchProps {
  readonly column: TemplateColumn;
  readonly listed: readonly SourceSeriesView[];
  readonly match: Match | undefined;
  readonly onChange: (match: Match | undefined) => void;
}

function MatchField({ column, listed, match, onChange }: MatchProps) {
  const t = useTexts('feeds');
  const language = useLanguage();
  const inWords = useLocalizedText();
  const last = (series: SourceSeriesView) => t('series.last', { value: lastValueText(series, language) });
  const offered = match === undefined || listed.some(({ name }) => name === match.series.name) ? listed : [match.series, ...listed];
  const fit = match && seriesFit(column, match.series);
  return (
    <Stack gap={2}>
      <Select
        label={columnName(column)}
        value={match?.series.name ?? null}
        onChange={(id) => onChange(matchOf(offered.find(({ name }) => name === id)))}
        options={offered.map((series) => ({ id: series.name, label: series.name, detail: last(series) }))}
        help={match && last(match.series)}
        problem={match && fit === 'differs' ? inWords(seriesDiffers(column, match.series)) : null}
      />
      {match && fit === 'unsure' && (
        <Checkbox isSelected={match.isConfirmed} onChange={(isConfirmed) => onChange({ ...match, isConfirmed })} help={t('template.unit')}>
          {inWords(unitStatement(column, match.series.name))}
        </Checkbox>
      )}
    </Stack>
  );
}

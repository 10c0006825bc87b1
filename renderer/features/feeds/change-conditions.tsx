/**
 * The dialog in which an owner changes the conditions of a feed.
 * A feed sells readings period by period, for example hourly, and a period is sold only if its values are within the promised ranges and it
 * is complete enough. The dialog shows which past periods would have met the new conditions.
 */

import { useState } from 'react';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { Button, Checkbox, ErrorPanel, LinesNotice, Row, Select, Skeleton, Stack, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Fields } from '../listings/fields.tsx';
import { PeriodStrip } from '../listings/period-strip.tsx';
import { CompletenessFields } from './completeness-fields.tsx';
import {
  buildPlanRequest,
  type ConditionsDraft,
  changedConditions,
  conditionsDraftOf,
  numberColumns,
  parseConditions,
} from './conditions-draft.ts';
import { withRanges } from './feed-draft.ts';
import styles from './feeds.module.css';
import { shownPeriod } from './periods.ts';
import { RangeFields } from './series-picker.tsx';
import { usePlan } from './use-plan.ts';

interface ConditionsProps {
  readonly feed: FeedView;
  /** The ranges with which the form begins, for the columns that have none. */
  readonly suggested?: FeedView['promise']['between'];
  readonly onClose: () => void;
}

export function ChangeConditions({ feed, suggested, onClose }: ConditionsProps) {
  const t = useTexts('feeds');
  const ofListings = useTexts('listings');
  const ofShares = useTexts('shares');
  const language = useLanguage();
  const [draft, setDraft] = useField('conditions.draft', () => conditionsDraftOf(feed, language, suggested));
  const [publicConditions, setPublicConditions] = useState(false);
  const change = (changed: Partial<ConditionsDraft>) => setDraft((before) => ({ ...before, ...changed }));
  const { columns } = draft;
  const others = numberColumns(feed).filter(({ series }) => !columns.some((column) => column.series === series));
  const promised = parseConditions(draft, language);
  const correction = promised && changedConditions(feed.promise, promised);
  const plan = usePlan(promised && buildPlanRequest(feed, promised));
  const ranged = withRanges(columns, plan.data?.suggested ?? [], language);
  // Saving is allowed even if the check against past periods failed, because a restored feed may not have its source.
  const save = correction && (() => call('feed.change', { name: feed.name, ...correction, publicConditions }));
  return (
    <DecisionDialog title={t('conditions')} confirmLabel={ofListings('publish')} onConfirm={save} onClose={onClose}>
      <Text tone="quiet">{t('conditions.text')}</Text>
      <CompletenessFields
        value={draft}
        suggested={plan.data?.suggestedPromise}
        periodSeconds={feed.cadence.periodSeconds}
        onChange={change}
        minRows={draft.minRows}
        onMinRows={(minRows) => change({ minRows })}
      />
      <div>
        {columns.map((column) => (
          <fieldset key={column.series} aria-label={column.title} className={styles.series}>
            <Text strong>{columnName(column)}</Text>
            <Fields narrow>
              <RangeFields
                column={column}
                onChange={(next) => change({ columns: columns.map((each) => (each === column ? next : each)) })}
              />
            </Fields>
          </fieldset>
        ))}
      </div>
      {others.length > 0 && (
        <Select
          label={t('conditions.addRange')}
          value={null}
          onChange={(id) => change({ columns: [...columns, ...others.filter(({ series }) => series === id)] })}
          options={others.map((column) => ({ id: column.series, label: columnName(column) }))}
        />
      )}
      {ranged.some((column, index) => column !== columns[index]) && (
        <Row>
          <Button onPress={() => change({ columns: ranged })}>{t('plan.suggest')}</Button>
        </Row>
      )}
      {feed.sealed && (
        <Checkbox isSelected={publicConditions} onChange={setPublicConditions} help={t('conditions.public')}>
          {ofShares('conditions')}
        </Checkbox>
      )}
      {promised !== null && <Trial {...plan} />}
    </DecisionDialog>
  );
}

function Trial({ data, error }: ReturnType<typeof usePlan>) {
  const t = useTexts('feeds');
  if (error !== null) return <ErrorPanel error={error} compact />;
  if (data === undefined) return <Skeleton lines={3} />;
  return (
    <Stack gap={2}>
      <Text strong>{t('conditions.trial')}</Text>
      <PeriodStrip periods={data.periods.map(shownPeriod)} />
      <LinesNotice lines={data.notes} />
      <LinesNotice kind="warning" lines={data.warnings} />
    </Stack>
  );
}

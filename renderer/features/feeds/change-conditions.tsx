/**
 * The dialog in which an owner changes the conditions of a feed.
 * A feed sells readings period by period, for example hourly, and a period is sold only if its values are within the promised ranges and it
 * is complete enough. The dialog shows which past periods would have met the new conditions.
 */

import { useState } from 'react';
import type { FeedView, TestTrial } from '../../../core/features/feeds/operations/feeds.ts';
import { buildPlanRequest, canHaveTests } from '../../../core/features/feeds/rules/plan-request.ts';
import { call } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { ButtonRow, Checkbox, ErrorPanel, Hint, LinesNotice, Select, Skeleton, Stack, Text } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { WithoutTests } from '../listings/buyers.tsx';
import { Fields } from '../listings/fields.tsx';
import { PeriodStrip } from '../listings/period-strip.tsx';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { CompletenessFields } from './completeness-fields.tsx';
import { type ConditionsDraft, changedConditions, conditionsDraftOf, numberColumns, parseConditions } from './conditions-draft.ts';
import { withRanges } from './feed-draft.ts';
import styles from './feeds.module.css';
import { shownPeriod } from './periods.ts';
import { RangeFields } from './series-picker.tsx';
import { FeedTestFields } from './test-fields.tsx';
import { readTests, testsDraftOf } from './tests-draft.ts';
import { usePlan } from './use-plan.ts';

interface ConditionsProps {
  readonly feed: FeedView;
  /** The ranges with which the form begins, for the columns that have none. */
  readonly suggested?: FeedView['promise']['between'];
  /** The form begins with the safe ones among these tests, for the columns that have none. */
  readonly suggestedTests?: TestTrial['suggested'] | undefined;
  readonly onClose: () => void;
}

export function ChangeConditions({ feed, suggested, suggestedTests = [], onClose }: ConditionsProps) {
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
  const mark = decimalMarkOf(language);
  const listed = testsDraftOf(feed, mark);
  const testable = canHaveTests(feed) ? feed.columns : [];
  const read = readTests(draft.tests ?? listed, testable, suggestedTests, mark);
  const { tests } = read;
  const hasNewTests = JSON.stringify(tests) !== JSON.stringify(readTests(listed, testable, [], mark).tests);
  const changed = promised && changedConditions(feed.promise, promised);
  const correction = promised && tests && (hasNewTests ? { ...changed, tests } : changed);
  const plan = usePlan(promised && tests && buildPlanRequest(feed, { ...promised, tests }));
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
        <ButtonRow onPress={() => change({ columns: ranged })}>{t('plan.suggest')}</ButtonRow>
      )}
      {read.columns.length > 0 && (
        <Stack gap={2}>
          <Text strong>{t('tests')}</Text>
          <Hint>{t('tests.lead')}</Hint>
          <FeedTestFields read={read} trial={plan.data?.testTrial} onChange={(next) => change({ tests: next })} />
          <WithoutTests buyers={feed.subscribers} />
        </Stack>
      )}
      {feed.hidesColumns && (
        <Checkbox isSelected={publicConditions} onChange={setPublicConditions} help={t('conditions.public')}>
          {ofShares('conditions')}
        </Checkbox>
      )}
      {promised !== null && tests !== null && <Trial {...plan} />}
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

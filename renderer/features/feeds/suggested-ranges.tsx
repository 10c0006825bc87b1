/**
 * A notice that offers to suggest value ranges for a new feed, once the feed has readings but promises no ranges to its buyers.
 * After a day, it does the same for quality tests.
 * The ranges are not applied automatically, because a period with a value outside a range is not sold.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import { buildPlanRequest, canHaveTests } from '../../../core/features/feeds/rules/plan-request.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Notice, toastError } from '../../ui/index.ts';
import { ChangeConditions } from './change-conditions.tsx';
import { numberColumns } from './conditions-draft.ts';

/** The notice disappears when the feed is this old, because the owner may not want ranges. */
const YOUNG_MS = 7 * DAY_MS;

export function SuggestedRanges({ feed }: { readonly feed: FeedView }) {
  const t = useTexts('feeds');
  const planning = useAction('feed.plan');
  const { state, promise, recent, cadence } = feed;
  // Suggest nothing for a sealed feed. Only its partners may know its values, but ranges are public.
  const lacksRanges = !feed.hidesColumns && feed.template === null && promise.between.length === 0;
  const lacksTests = canHaveTests(feed) && feed.tests === undefined && Date.now() > cadence.firstMs + DAY_MS;
  const hasNumbers = numberColumns(feed).length > 0 && recent.some(({ rows }) => rows > 0);
  const isDue = state === 'running' && (lacksRanges || lacksTests) && hasNumbers && Date.now() < cadence.firstMs + YOUNG_MS;
  const suggest = () => planning.run(buildPlanRequest(feed, { ...promise, coverage: null, maxGapSeconds: null })).catch(toastError);
  const action = (
    <Button size="small" busy={planning.running} onPress={() => void suggest()}>
      {t(lacksRanges ? 'plan.suggest' : 'tests.suggest')}
    </Button>
  );
  return (
    <>
      {isDue && <Notice action={action}>{t(lacksRanges ? 'ranges.due' : 'tests.due')}</Notice>}
      {planning.value && (
        <ChangeConditions
          feed={feed}
          suggested={lacksRanges ? planning.value.suggested : []}
          suggestedTests={lacksTests ? planning.value.testTrial?.suggested : []}
          onClose={planning.reset}
        />
      )}
    </>
  );
}

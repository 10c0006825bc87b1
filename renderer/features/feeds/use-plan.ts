/** Asks what a feed would do, while the user edits its form. */
import { keepPreviousData, skipToken, useQuery } from '@tanstack/react-query';
import type { FeedPlanView } from '../../../core/operations/feeds.ts';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { call } from '../../api/client.ts';
import { useSettled } from '../../ui/index.ts';
import { type Completeness, completenessChoice } from './feed-draft.ts';

type Choice = RequestOf<'feed.plan'>;

/** A new source shows its sampling rate only after some readings. */
const LEARNING_REFRESH_MS = 5000;
const isLearning = ({ periods, suggestedPromise }: FeedPlanView) => periods.length === 0 && suggestedPromise.coverage === null;

/** `data` is the previous plan until `isCurrent`. */
export function usePlan(choice: Choice | null) {
  const settled = useSettled(choice);
  const { data, error, isSuccess, isPlaceholderData } = useQuery<FeedPlanView>({
    queryKey: ['feed.plan', settled],
    queryFn: settled === null ? skipToken : () => call('feed.plan', settled),
    placeholderData: keepPreviousData,
    refetchInterval: ({ state }) => state.data !== undefined && isLearning(state.data) && LEARNING_REFRESH_MS,
  });
  return { data, error, isCurrent: isSuccess && !isPlaceholderData && JSON.stringify(settled) === JSON.stringify(choice) };
}

/** A first plan gives the suggestions, also if the chosen completeness is impossible. A second one has the completeness. */
export function useSuggestedPlan(choice: Choice | null, chosen: Partial<Completeness>) {
  // The suggestions do not depend on the price.
  const advice = usePlan(choice && { ...choice, price: '0' });
  const completeness: Completeness = { coverage: null, maxGapSeconds: null, ...advice.data?.suggestedPromise, ...chosen };
  const whole = choice !== null && advice.isCurrent ? { ...completenessChoice(completeness), ...choice } : null;
  const plan = usePlan(whole);
  return {
    completeness,
    advice: choice === null ? undefined : advice.data,
    plan: plan.data,
    error: advice.error ?? plan.error,
    /** The owner starts only the feed whose plan is on the screen. */
    planned: plan.isCurrent ? whole : null,
  };
}
export type SuggestedPlan = ReturnType<typeof useSuggestedPlan>;

/** What a request is called. */
import type { RequirementWordsView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';

/** Its title, or the columns that it asks for. */
export function useRequestTitle(): (words: RequirementWordsView | null) => string {
  const t = useTexts('open-requirements');
  return (words) =>
    words?.title?.trim() ||
    words?.slots
      .map(({ asks }) => asks)
      .join(', ')
      .slice(0, 120) ||
    t('detail');
}

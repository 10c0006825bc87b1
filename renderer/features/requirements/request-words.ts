/** What a buyer's screens call a request, and what a proof for it shows. */
import type { RequirementWordsView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';
import { useRequirementText } from '../open-requirements/requirement-words.tsx';

/** A request without a title is named after its columns. */
export function useRequestTitle(): (words: RequirementWordsView | null) => string {
  const t = useTexts('requirements');
  return (words) => words?.title || words?.slots.flatMap(({ kind, asks }) => (kind === 'time' ? [] : asks)).join(', ') || t('requirement');
}

/** The conditions in one sentence. Keywords are left out, because no proof shows them. */
export function useConditionsText(): (words: RequirementWordsView) => string {
  const sentence = useRequirementText();
  return (words) => sentence({ ...words, keywords: [] });
}

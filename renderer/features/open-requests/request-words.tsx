/** Shows a request's conditions as a sentence. */

import type { RequirementWordsView } from '../../../core/operations/requests.ts';
import { misreadUnit } from '../../../core/proofs/conditions/asked-unit.ts';
import { useLanguage, useSaid, useTexts } from '../../app/texts.ts';
import { requirementSentence, sentencePieces, sentenceText } from '../../model/requirement-sentence.ts';
import { Notice, Sentence, Slot } from '../../ui/index.ts';

/**
 * Returns a function that formats a request's description (`words`) as plain text.
 * If the request has no valid description, the function returns a warning text instead.
 */
export function useRequestText(): (words: RequirementWordsView | null) => string {
  const t = useTexts('open-requests');
  const language = useLanguage();
  return (words) =>
    words === null
      ? t('no-words')
      : sentenceText(
          requirementSentence(words, (key, values) => t(key, values ?? {}), language),
          language,
        );
}

/** Shows a request's conditions as a sentence, and highlights the values that the buyer entered. */
export function RequestWords({ words }: { readonly words: RequirementWordsView }) {
  const t = useTexts('open-requests');
  const language = useLanguage();
  return (
    <Sentence>
      {sentencePieces(
        requirementSentence(words, (key, values) => t(key, values ?? {}), language),
        language,
      ).map(({ text, slot }, index) => {
        const key = `${index} ${text}`;
        return slot ? <Slot key={key}>{text}</Slot> : <span key={key}>{text}</span>;
      })}
    </Sentence>
  );
}

/** Warns about a published request whose units keep the right data from fitting. */
export function MisreadRequest({ words }: { readonly words: RequirementWordsView | null }) {
  const inWords = useSaid();
  const sentences = words?.slots.flatMap((slot) => misreadUnit(slot) ?? []) ?? [];
  return sentences.length > 0 && <Notice kind="warning">{sentences.map((sentence) => inWords(sentence)).join(' ')}</Notice>;
}

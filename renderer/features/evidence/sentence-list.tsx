/**
 * A bulleted list of messages from `core/`, such as the checks of an evidence file.
 * The messages are translated, and duplicates are dropped.
 */
import type { LocalizedText } from '../../../core/base/sentence.ts';
import { useLocalizedText } from '../../app/texts.ts';
import styles from './sentence-list.module.css';

export function SentenceList({ sentences }: { readonly sentences: readonly LocalizedText[] }) {
  const localize = useLocalizedText();
  return (
    <ul className={styles.list}>
      {[...new Set(sentences.map(localize))].map((text) => (
        <li key={text}>{text}</li>
      ))}
    </ul>
  );
}

/** The form for entering a recovery phrase word by word. Pasting the whole phrase fills all fields. */
import { type ClipboardEvent, type KeyboardEvent, useRef, useState } from 'react';
import { splitPhraseWords } from '../../core/base/typed-text.ts';
import { useTexts } from '../app/texts.ts';
import { classNames } from '../ui/class-names.ts';
import { Frame, useGiving } from './frame.tsx';
import styles from './secret.module.css';

const count = 24;

/** `area` selects the texts: `enter` for restoring a profile, `rehearse` for practising. */
export function EnterPhrase({ area }: { readonly area: 'enter' | 'rehearse' }) {
  const t = useTexts('secret');
  const giving = useGiving();
  const [words, setWords] = useState<readonly string[]>(() => Array.from({ length: count }, () => ''));
  const grid = useRef<HTMLOListElement>(null);
  const filled = words.filter((word) => word !== '').length;
  const focus = (index: number) => grid.current?.querySelectorAll('input')[index]?.focus();
  const put = (index: number, given: readonly string[]) => {
    giving.clear();
    setWords((before) => before.map((word, at) => given[at - index] ?? word));
  };
  const onPaste = (index: number, event: ClipboardEvent) => {
    const given = splitPhraseWords(event.clipboardData.getData('text'));
    if (given.length < 2) return;
    event.preventDefault();
    const first = given.length === count ? 0 : index;
    put(first, given.slice(0, count - first));
    focus(Math.min(count - 1, first + given.length));
  };
  const onKeyDown = (index: number, event: KeyboardEvent<HTMLInputElement>) => {
    if (event.key === ' ') {
      event.preventDefault();
      if (words[index] !== '') focus(index + 1);
    } else if (event.key === 'Enter' && index < count - 1 && filled < count) {
      event.preventDefault();
      focus(index + 1);
    } else if (event.key === 'Backspace' && words[index] === '' && index > 0) {
      event.preventDefault();
      focus(index - 1);
    }
  };
  return (
    <Frame
      title={t(`${area}.title`)}
      lead={t(`${area}.lead`)}
      done={t(`${area}.done`)}
      giving={giving}
      isDisabled={filled < count}
      onDone={() => giving.give(words.join(' '))}
    >
      <ol ref={grid} className={styles.words}>
        {words.map((word, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the fields never change their order.
          <li key={index} className={classNames(styles.word, styles.entry)}>
            <span aria-hidden="true" className={styles.place}>
              {index + 1}
            </span>
            <input
              aria-label={t('confirm.word', { place: index + 1 })}
              className={styles.input}
              value={word}
              // biome-ignore lint/a11y/noAutofocus: entering the phrase is the window's only purpose.
              autoFocus={index === 0}
              autoComplete="off"
              autoCapitalize="none"
              spellCheck={false}
              onChange={(event) => put(index, [splitPhraseWords(event.target.value)[0] ?? ''])}
              onPaste={(event) => onPaste(index, event)}
              onKeyDown={(event) => onKeyDown(index, event)}
            />
          </li>
        ))}
      </ol>
      <p className={styles.note}>{t('enter.count', { filled, count })}</p>
    </Frame>
  );
}

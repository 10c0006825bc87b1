/** Shows a recovery phrase for the user to write down. */
import { useState } from 'react';
import { useTexts } from '../app/texts.ts';
import { TextField } from '../ui/fields.tsx';
import { give } from './bridge.ts';
import { Frame, useGiving } from './frame.tsx';
import styles from './secret.module.css';

function Words({ phrase }: { readonly phrase: string }) {
  const t = useTexts('secret');
  return (
    <>
      <ol className={styles.words} aria-label={t('phrase')}>
        {phrase.split(' ').map((word, position) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: words may repeat, and their order never changes.
          <li key={position} className={styles.word}>
            <span className={styles.place}>{position + 1}</span>
            {word}
          </li>
        ))}
      </ol>
      <p className={styles.note}>{t('phrase.note')}</p>
    </>
  );
}

/** Shows an existing phrase without asking the user to confirm it. */
export function ShowPhrase({ phrase }: { readonly phrase: string }) {
  const t = useTexts('secret');
  return (
    <Frame title={t('show.title')} lead={t('show.lead')} done={t('show.done')} onlyDone onDone={() => void give('')}>
      <Words phrase={phrase} />
    </Frame>
  );
}

interface NewPhraseProps {
  readonly phrase: string;
  readonly confirm: readonly number[];
  /** Whether the profile has no network, from which the phrase could restore its data. */
  readonly isStandalone: boolean;
}

/** Shows a new phrase, then asks the user to type three words of that phrase. */
export function NewPhrase({ phrase, confirm, isStandalone }: NewPhraseProps) {
  const t = useTexts('secret');
  const [asking, setAsking] = useState(false);
  const [words, setWords] = useState<readonly string[]>(() => confirm.map(() => ''));
  const giving = useGiving();
  if (!asking) {
    return (
      <Frame
        title={t('new.title')}
        lead={t(isStandalone ? 'new.lead.standalone' : 'new.lead')}
        done={t('new.written')}
        onDone={() => setAsking(true)}
      >
        <Words phrase={phrase} />
      </Frame>
    );
  }
  return (
    <Frame
      title={t('confirm.title')}
      lead={t('confirm.lead')}
      done={t('confirm.done')}
      giving={giving}
      isDisabled={words.some((word) => word.trim() === '')}
      onDone={() => giving.give(words.map((word) => word.trim().toLowerCase()).join(' '))}
      back={{ label: t('confirm.back'), onPress: () => setAsking(false) }}
    >
      {confirm.map((position, index) => (
        <TextField
          key={position}
          label={t('confirm.word', { place: position + 1 })}
          value={words[index] ?? ''}
          onChange={(word) => {
            giving.clear();
            setWords((before) => before.map((each, at) => (at === index ? word : each)));
          }}
          autoFocus={index === 0}
          mono
        />
      ))}
    </Frame>
  );
}

/** The form for a new passphrase, with a confirmation field and a strength meter. */
import { useState } from 'react';
import { useTexts } from '../app/texts.ts';
import { classNames } from '../ui/class-names.ts';
import { TextField } from '../ui/fields.tsx';
import { Frame, useGiving } from './frame.tsx';
import styles from './secret.module.css';

export function NewPassphrase({ area }: { readonly area: 'passphrase.needed' | 'passphrase.wanted' | 'backup.new' | 'gateway' }) {
  const t = useTexts('secret');
  const [text, setText] = useState('');
  const [again, setAgain] = useState('');
  const giving = useGiving();
  const strength = strengthOf(text);
  const differs = again !== '' && !text.startsWith(again) && again !== text;
  return (
    <Frame
      title={t(`${area}.title`)}
      lead={t(`${area}.lead`)}
      done={t('passphrase.done')}
      giving={giving}
      isDisabled={text === '' || text !== again}
      onDone={() => giving.give(text)}
    >
      <TextField label={t('passphrase')} type="password" value={text} autoFocus onChange={giving.edit(setText)} />
      <div className={styles.strength}>
        <span aria-hidden="true" className={styles.strengthBars}>
          {[1, 2, 3, 4].map((step) => (
            <span key={step} className={classNames(styles.strengthBar, text !== '' && step <= strength && styles[`strength${strength}`])} />
          ))}
        </span>
        <span aria-live="polite">{text === '' ? t('strength.hint') : t(`strength.${strength}`)}</span>
      </div>
      <TextField
        label={t('passphrase.again')}
        type="password"
        value={again}
        problem={differs ? t('passphrase.differs') : null}
        onChange={giving.edit(setAgain)}
      />
      {area === 'backup.new' && <p className={styles.note}>{t('backup.note')}</p>}
    </Frame>
  );
}

/**
 * Scores a passphrase from 1 (weak) to 4 (strong) by its length and the kinds of characters in it. No dictionary is used.
 * The score is only a hint for the user. The encryption code decides whether to accept the passphrase.
 */
function strengthOf(text: string): 1 | 2 | 3 | 4 {
  const kinds = [/\p{Ll}/u, /\p{Lu}/u, /\p{N}/u, /[^\p{L}\p{N}]/u].filter((kind) => kind.test(text)).length;
  const alphabet = [0, 26, 40, 60, 80][kinds] ?? 26;
  // Repeated characters add little strength, so cap the length at twice the number of distinct characters.
  const worth = Math.min(text.length, new Set(text).size * 2);
  const bits = worth * Math.log2(Math.max(2, alphabet));
  if (bits < 50) return 1;
  if (bits < 75) return 2;
  if (bits < 100) return 3;
  return 4;
}

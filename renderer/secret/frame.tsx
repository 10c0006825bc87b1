/** The shared layout of the forms for passphrases and recovery phrases: title, explanation, fields, error and buttons. */
import { type ReactNode, type SubmitEvent, useState } from 'react';
import type { LocalizedText } from '../../electron/language.ts';
import { Mark } from '../app/mark.tsx';
import { useLocalizedText, useTexts } from '../app/texts.ts';
import { Button } from '../ui/button.tsx';
import { give } from './bridge.ts';
import styles from './secret.module.css';

export interface Giving {
  readonly busy: boolean;
  readonly problem: string | null;
  readonly give: (text: string, sessionToken?: string) => void;
  readonly clear: () => void;
  /** Wraps a field's `onChange`, so that typing also clears the problem. */
  readonly edit: (onChange: (text: string) => void) => (text: string) => void;
}

/** Submits input to the main process. If the main process rejects the input, `problem` contains the error message. */
export function useGiving(): Giving {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<LocalizedText | null>(null);
  const localize = useLocalizedText();
  return {
    busy,
    problem: problem === null ? null : localize(problem),
    clear: () => setProblem(null),
    edit: (onChange) => (text) => {
      onChange(text);
      setProblem(null);
    },
    give: (text, sessionToken) => {
      setBusy(true);
      setProblem(null);
      give(text, sessionToken)
        .then(setProblem, (error: unknown) => setProblem(error instanceof Error ? error.message : String(error)))
        .finally(() => setBusy(false));
    },
  };
}

export interface FrameProps {
  readonly title: string;
  readonly lead: string;
  readonly done: string;
  readonly giving?: Giving;
  readonly isDisabled?: boolean;
  readonly onDone: () => void;
  /** Replaces the cancel button with a back button. */
  readonly back?: { readonly label: string; readonly onPress: () => void } | undefined;
  /** Hides the cancel button. */
  readonly onlyDone?: boolean;
  readonly children: ReactNode;
}

export function Frame({ title, lead, done, giving, isDisabled = false, onDone, back, onlyDone = false, children }: FrameProps) {
  const t = useTexts('secret');
  const busy = giving?.busy ?? false;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (!busy && !isDisabled) onDone();
  };
  return (
    <main className={styles.window}>
      <form className={styles.frame} onSubmit={submit}>
        <header className={styles.header}>
          <Mark className={styles.mark} />
          <h1 className={styles.title}>{title}</h1>
          <p className={styles.lead}>{lead}</p>
        </header>
        <div className={styles.content}>{children}</div>
        <p role="alert" className={styles.problem}>
          {giving?.problem}
        </p>
        <footer className={styles.footer}>
          {!onlyDone && (
            <Button onPress={back?.onPress ?? (() => void give(null))} isDisabled={busy}>
              {back?.label ?? t('cancel')}
            </Button>
          )}
          <Button kind="primary" type="submit" busy={busy} isDisabled={isDisabled} autoFocus={onlyDone}>
            {done}
          </Button>
        </footer>
      </form>
    </main>
  );
}

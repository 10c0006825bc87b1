/** Marks every screen as a trial if the app runs on a third party's build of Electron (electron/main/trial.ts). */
import type { ReactNode } from 'react';
import styles from './shell.module.css';
import { useApp } from './state.tsx';
import { useTexts } from './texts.ts';

export function TrialMark({ children }: { readonly children: ReactNode }) {
  const t = useTexts('app');
  const { trial } = useApp();
  if (trial === null) return children;
  return (
    <div className={styles.trial}>
      <aside className={styles.trialMark} aria-label={t('trial')}>
        <p>
          <strong>{t('trial')}:</strong> {t('trial.text')} {trial.hasRealProfile && t('trial.real', { variable: trial.trustVariable })}
        </p>
      </aside>
      <div>{children}</div>
    </div>
  );
}

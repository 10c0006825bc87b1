/** Says on a fleet's page whether this computer goes on sending or receiving after a restart, and offers to turn that on. */
import type { ReactNode } from 'react';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { afterRestart } from '../../model/after-restart.ts';
import { Button, Notice, Row } from '../../ui/index.ts';
import { continueAfterRestart } from './restart-choice.tsx';

/** `children` shows the alternative for a computer where nobody logs in. */
export function RestartNotice({ work, children }: { readonly work: 'sending' | 'receiving'; readonly children?: ReactNode }) {
  const t = useTexts('restart');
  const app = useApp();
  const outcome = afterRestart(app);
  return (
    <Notice kind={outcome === 'continues' ? 'info' : 'warning'} title={t(`${work}.${outcome}`)} gap={2}>
      <Row wrap>
        <span>{t(outcome)}</span>
        {outcome === 'stops' && (
          <Button size="small" onPress={() => continueAfterRestart(app)}>
            {t('turn-on')}
          </Button>
        )}
      </Row>
      {children}
    </Notice>
  );
}

/** A checklist on the Home screen. Only its next step has an explanation and a button. */
import { Check, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Card, Hint, IconButton, Row, Text, VisuallyHidden } from '../../ui/index.ts';
import styles from './checklist.module.css';

interface ChecklistProps {
  readonly title: string;
  readonly steps: readonly { readonly id: string; readonly title: string; readonly isDone: boolean }[];
  readonly next: { readonly id: string; readonly help: string; readonly action: ReactNode } | undefined;
  readonly onHide?: () => void;
}

export function ChecklistCard({ title, steps, next, onHide }: ChecklistProps) {
  const t = useTexts('home');
  const actions = (
    <Row>
      <Hint>{t('first.progress', { done: steps.filter(({ isDone }) => isDone).length, all: steps.length })}</Hint>
      {onHide && <IconButton label={t('first.hide')} icon={<X />} onPress={onHide} />}
    </Row>
  );
  return (
    <Card title={title} padded={false} actions={actions}>
      <ol className={styles.steps}>
        {steps.map((step, index) => {
          const isNext = step.id === next?.id;
          return (
            <li key={step.id} className={styles.step} data-done={step.isDone} aria-current={isNext && 'step'}>
              <span className={styles.mark}>{step.isDone ? <Check /> : index + 1}</span>
              <div className={styles.words}>
                {step.isDone && <VisuallyHidden>{t('first.done')}</VisuallyHidden>}
                <Text strong={isNext}>{step.title}</Text>
                {isNext && <Text tone="quiet">{next.help}</Text>}
              </div>
              {isNext && next.action}
            </li>
          );
        })}
      </ol>
    </Card>
  );
}

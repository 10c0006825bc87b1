/** "Your first trade": the checklist on Home, and the banner that shows the next step on other screens. */
import { Check, X } from 'lucide-react';
import { createContext, type ReactNode, useContext, useState } from 'react';
import { useLocation } from 'wouter';
import { screenOf } from '../../app/routes.tsx';
import { useTexts } from '../../app/texts.ts';
import { useSwitch, useTrader } from '../../app/trader.ts';
import { Button, type ButtonKind, Card, IconButton, Text, VisuallyHidden } from '../../ui/index.ts';
import styles from './checklist.module.css';
import { type FirstStep, type FirstTrade, firstTrade } from './first-trade.ts';
import { useUnderWay } from './under-way.ts';

const StartGuide = createContext<(() => void) | null>(null);

/** Returns the checklist's state. Returns null while loading, after an error, and in operator mode. */
export function useFirstTrade(): FirstTrade | null {
  const trader = useTrader();
  const { world, isLoading, error } = useUnderWay();
  return trader === null || isLoading || error !== null ? null : firstTrade(world, trader);
}

const textOf = ({ isSample }: FirstTrade, { id }: FirstStep) => `first.${isSample ? 'sample.' : ''}${id}`;

/** Shows the checklist as a card on the Home screen. */
export function Checklist({ trade }: { readonly trade: FirstTrade }) {
  const t = useTexts('home');
  const { steps, next } = trade;
  return (
    <Card
      title={t('first')}
      padded={false}
      actions={
        <Text size="small" tone="quiet">
          {t('first.progress', { done: steps.filter(({ isDone }) => isDone).length, all: steps.length })}
        </Text>
      }
    >
      <ol className={styles.steps}>
        {steps.map((step, place) => (
          <li key={step.id} className={styles.step} data-done={step.isDone} aria-current={step === next && 'step'}>
            <span className={styles.mark}>{step.isDone ? <Check /> : place + 1}</span>
            <div className={styles.words}>
              {step.isDone && <VisuallyHidden>{t('first.done')}</VisuallyHidden>}
              <Text strong={step === next}>{t(textOf(trade, step), { name: step.by.name })}</Text>
              {step === next && <Text tone="quiet">{t(`${textOf(trade, step)}.text`)}</Text>}
            </div>
            {step === next && <StepButton step={step} label={t(`first.${step.id}.go`)} kind="primary" />}
          </li>
        ))}
      </ol>
    </Card>
  );
}

/** A button that opens the screen for a step. If another profile must do the step, the button switches to that profile instead. */
function StepButton({
  step: { by, to },
  label,
  kind,
}: {
  readonly step: Pick<FirstStep, 'by' | 'to'>;
  readonly label: string;
  readonly kind: ButtonKind;
}) {
  const t = useTexts('home');
  const [, navigate] = useLocation();
  const switching = useSwitch();
  const startGuide = useContext(StartGuide);
  const isMine = useTrader()?.id === by.id;
  const go = () => {
    startGuide?.();
    if (isMine) navigate(to);
    else switching.to(by.id);
  };
  return (
    <Button kind={kind} busy={switching.running} onPress={go}>
      {isMine ? label : t('first.switch', { name: by.name })}
    </Button>
  );
}

/** Shows a banner with the next step above the current screen. The banner appears after the user presses a button in the checklist. */
export function Guide({ children }: { readonly children: ReactNode }) {
  const [isShown, setShown] = useState(false);
  return (
    <StartGuide value={() => setShown(true)}>
      {isShown && <GuideLine onClose={() => setShown(false)} />}
      {children}
    </StartGuide>
  );
}

function GuideLine({ onClose }: { readonly onClose: () => void }) {
  const t = useTexts('home');
  const [path] = useLocation();
  const trade = useFirstTrade();
  const last = trade?.steps.at(-1);
  if (trade === null || last === undefined || (path === '/' && trade.next !== undefined)) return null;
  const { next, steps } = trade;
  const result = last.id === 'paid' ? 'earnings' : 'received';
  const target = next ?? { by: last.by, to: `/${result}` };
  const isThere = screenOf(target.to) === screenOf(path);
  return (
    <section aria-label={t('first')} className={styles.guide} data-done={next === undefined}>
      <div className={styles.words} aria-live="polite">
        <Text strong>
          {next === undefined
            ? t('first.complete')
            : t('first.step', { number: steps.indexOf(next) + 1, all: steps.length, step: t(textOf(trade, next), { name: next.by.name }) })}
        </Text>
        {next !== undefined && isThere && <Text tone="quiet">{t(`${textOf(trade, next)}.text`)}</Text>}
      </div>
      {!isThere && <StepButton step={target} label={t(`first.${next?.id ?? result}.go`)} kind="secondary" />}
      <IconButton label={t('first.hide')} icon={<X />} onPress={onClose} />
    </section>
  );
}

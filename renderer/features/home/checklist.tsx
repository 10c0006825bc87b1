/**
 * "Your first trade" guides a new user through one whole trade. This file has the checklist on the Home screen, and the banner that shows
 * the next step on other screens. In the sample network the user plays both owner and buyer, so a step may switch profiles.
 */
import { X } from 'lucide-react';
import { createContext, type ReactNode, useContext, useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import { useAction } from '../../api/client.ts';
import { screenOf } from '../../app/routes.tsx';
import { useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import { Button, type ButtonKind, IconButton, Text, toastError } from '../../ui/index.ts';
import styles from './checklist.module.css';
import { ChecklistCard } from './checklist-card.tsx';
import { type FirstStep, type FirstTrade, firstTrade } from './first-trade.ts';
import { useUnderWay } from './under-way.ts';

type Target = Pick<FirstStep, 'by' | 'to'>;

interface GuideControl {
  readonly open: (step: Target) => void;
  readonly isOpening: boolean;
  readonly isShown: boolean;
}

const GuideState = createContext<GuideControl | null>(null);

/** Whether the banner guides the user, who has not closed it yet. */
export function useIsGuided(): boolean {
  return useContext(GuideState)?.isShown === true;
}

/** Returns the checklist's state. Returns null while loading, after an error, and in operator mode. */
export function useFirstTrade(): FirstTrade | null {
  const trader = useTrader();
  const { world, isLoading, error } = useUnderWay();
  return trader === null || isLoading || error !== null ? null : firstTrade(world, trader);
}

const textOf = ({ isSample }: FirstTrade, { id }: FirstStep) => `first.${isSample ? 'sample.' : ''}${id}`;
const helpOf = (trade: FirstTrade, step: FirstStep) => (trade.isInProgress ? 'first.in-progress' : `${textOf(trade, step)}.text`);

/** Shows the checklist as a card on the Home screen. */
export function Checklist({ trade }: { readonly trade: FirstTrade }) {
  const t = useTexts('home');
  const steps = trade.steps.map((step) => ({ ...step, title: t(textOf(trade, step), { name: step.by.name }) }));
  const next = trade.next && {
    id: trade.next.id,
    help: t(helpOf(trade, trade.next)),
    action: !trade.isInProgress && <StepButton step={trade.next} label={t(`first.${trade.next.id}.go`)} kind="primary" />,
  };
  return <ChecklistCard title={t('first')} steps={steps} next={next} />;
}

/** A button that opens the screen for a step. If another profile must do the step, the button switches to that profile first. */
function StepButton({ step, label, kind }: { readonly step: Target; readonly label: string; readonly kind: ButtonKind }) {
  const t = useTexts('home');
  const guide = useContext(GuideState);
  const isMine = useTrader()?.id === step.by.id;
  return (
    <Button kind={kind} busy={guide?.isOpening === true} onPress={() => guide?.open(step)}>
      {isMine ? label : t('first.switch', { name: step.by.name })}
    </Button>
  );
}

/** Shows a banner with the next step above the current screen. The banner appears after the user presses a button in the checklist. */
export function Guide({ children }: { readonly children: ReactNode }) {
  const [, navigate] = useLocation();
  const profileId = useTrader()?.id;
  const switching = useAction('profile.switch');
  const [isShown, setShown] = useState(false);
  const [target, setTarget] = useState<Target | null>(null);
  useEffect(() => {
    // The previous profile lacks the target's screen, so wait for the switch.
    if (target === null || target.by.id !== profileId) return;
    setTarget(null);
    navigate(target.to);
  }, [target, profileId, navigate]);
  const open = (step: Target) => {
    setShown(true);
    setTarget(step);
    // Keep the target after an error, because the profile has usually been switched by then, and only its start has failed.
    if (step.by.id !== profileId) switching.run({ profileId: step.by.id }).catch(toastError);
  };
  return (
    <GuideState value={{ open, isOpening: target !== null && switching.error === null, isShown }}>
      {isShown && <GuideLine onClose={() => setShown(false)} />}
      {children}
    </GuideState>
  );
}

function GuideLine({ onClose }: { readonly onClose: () => void }) {
  const t = useTexts('home');
  const [path] = useLocation();
  const trade = useFirstTrade();
  if (trade === null || (path === '/' && trade.next !== undefined)) return null;
  const { next, steps } = trade;
  const target = next ?? trade.result;
  // For these steps of the sample, the path must match exactly, because their instructions describe one prefilled form or one tab.
  const isThere =
    trade.isSample && ['ask', 'see', 'validators'].includes(target.id) ? path === target.to : screenOf(target.to) === screenOf(path);
  return (
    <section aria-label={t('first')} className={styles.guide} data-done={next === undefined}>
      <div className={styles.words} aria-live="polite">
        <Text strong>
          {next === undefined
            ? t('first.complete')
            : t('first.step', { number: steps.indexOf(next) + 1, all: steps.length, step: t(textOf(trade, next), { name: next.by.name }) })}
        </Text>
        {next !== undefined && isThere && <Text tone="quiet">{t(helpOf(trade, next))}</Text>}
        {next === undefined && trade.isSample && path === steps.at(-1)?.to && <Text tone="quiet">{t('first.sample.complete')}</Text>}
      </div>
      {!isThere && !trade.isInProgress && <StepButton step={target} label={t(`first.${target.id}.go`)} kind="secondary" />}
      <IconButton label={t('first.hide')} icon={<X />} onPress={onClose} />
    </section>
  );
}

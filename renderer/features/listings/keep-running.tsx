/** The switch for the setting "Keep running while locked", which lets sources, feeds and subscriptions continue while the app is locked. */
import { type ReactNode, useState } from 'react';
import { call } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Switch, toastError } from '../../ui/index.ts';

export const setKeepRunning = (keepRunning: boolean): void => void call('app.settings', { keepRunning }).catch(toastError);

export function KeepRunning() {
  return <KeepRunningSwitch isOn={useApp().settings.keepRunning} onChange={setKeepRunning} />;
}

/**
 * Offers the setting in a form that starts a source, feed or subscription, unless it is already on. The switch is on if `isSuggested`.
 * Call `save` once the start has succeeded.
 */
export function useKeepRunningChoice(isSuggested = true): { readonly field: ReactNode; save(): void } {
  const isAsked = !useApp().settings.keepRunning;
  const [isWanted, setWanted] = useState(isSuggested);
  return {
    field: isAsked ? <KeepRunningSwitch isOn={isWanted} onChange={setWanted} /> : null,
    save: () => {
      if (isAsked && isWanted) setKeepRunning(true);
    },
  };
}

function KeepRunningSwitch({ isOn, onChange }: { readonly isOn: boolean; readonly onChange: (isOn: boolean) => void }) {
  const t = useTexts('app');
  return (
    <Switch isSelected={isOn} onChange={onChange} help={t(isOn ? 'keepRunning.on' : 'keepRunning.off')}>
      {t('keepRunning')}
    </Switch>
  );
}

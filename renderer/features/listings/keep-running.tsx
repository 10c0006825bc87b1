/** The setting that decides whether feeds and subscriptions go on while the app is locked. */
import { call } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Switch, toastError } from '../../ui/index.ts';

export function KeepRunning() {
  const t = useTexts('listings');
  const { keepRunning } = useApp().settings;
  return (
    <Switch
      isSelected={keepRunning}
      onChange={(isOn) => void call('app.settings', { keepRunning: isOn }).catch(toastError)}
      help={t(keepRunning ? 'keepRunning.on' : 'keepRunning.off')}
    >
      {t('keepRunning')}
    </Switch>
  );
}

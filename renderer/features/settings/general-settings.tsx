/** The general settings: theme, language, notifications and background activity. */
import type { SettingsView } from '../../../electron/views.ts';
import { useAction } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, Select, Switch } from '../../ui/index.ts';
import { Rows, SettingRow } from './rows.tsx';

export function GeneralSettings() {
  const t = useTexts('settings');
  const { settings } = useApp();
  const change = useAction('app.settings');
  const toggle = (name: 'notifications' | 'startNetworks' | 'proveWhileLocked' | 'updates', text: string) => (
    <Switch isSelected={settings[name]} onChange={(isOn) => change.start({ [name]: isOn })} help={t(`${text}.help`)}>
      {t(text)}
    </Switch>
  );
  return (
    <>
      <Rows>
        <SettingRow title={t('theme')} help={t('theme.help')}>
          <Select
            label={t('theme')}
            hideLabel
            value={settings.theme}
            onChange={(theme) => change.start({ theme: theme as SettingsView['theme'] })}
            options={(['system', 'light', 'dark'] as const).map((id) => ({ id, label: t(`theme.${id}`) }))}
          />
        </SettingRow>
        <SettingRow title={t('language')}>
          <Select
            label={t('language')}
            hideLabel
            value={settings.language}
            onChange={(language) => change.start({ language: language as SettingsView['language'] })}
            options={[
              { id: 'system', label: t('language.system') },
              { id: 'en', label: 'English' },
              { id: 'de', label: 'Deutsch' },
            ]}
          />
        </SettingRow>
      </Rows>
      <Rows>
        {toggle('notifications', 'notifications')}
        {toggle('startNetworks', 'start-networks')}
        {toggle('proveWhileLocked', 'prove-locked')}
        {toggle('updates', 'updates')}
      </Rows>
      <ErrorPanel error={change.error} />
    </>
  );
}

/**
 * Suggests, saves and lists presets.
 * A preset stores the import settings of a file, for reuse with later files that have the same columns.
 */
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Checkbox, ErrorPanel, Hint, Notice, Query, Row, Section, Stack, Text, TextField } from '../../ui/index.ts';
import styles from './watched-folder.module.css';

/** Suggests a preset name: the file name without its extension and without any trailing number or date. */
export function newPresetName(file: string, header: readonly string[], known: readonly Preset[]): string {
  const stem = file.replace(/\.[^.]+$/, '').replace(/[\s\d._-]+$/, '') || file;
  const isFree = (name: string) => known.every((preset) => preset.name !== name || preset.header.join('\n') === header.join('\n'));
  for (let number = 1; ; number++) {
    const name = number === 1 ? stem : `${stem} ${number}`;
    if (isFree(name)) return name;
  }
}

interface NoticeProps {
  readonly preset: Preset;
  readonly isUsed: boolean;
  readonly onUse: (isUsed: boolean) => void;
}

/** Says whether the file of a new version is read with the settings of the version before. */
export function SettingsNotice({ isUsed, onUse }: NoticeProps) {
  const t = useTexts('datasets');
  const toggle = (
    <Button size="small" onPress={() => onUse(!isUsed)}>
      {t(isUsed ? 'update.settings-off' : 'update.settings-on')}
    </Button>
  );
  return (
    <Notice kind="neutral" action={toggle}>
      {t(isUsed ? 'update.settings-used' : 'update.settings-unused')}
    </Notice>
  );
}

/**
 * A notice that suggests a preset. The preset was saved for an earlier file with the same columns as the current file.
 * Once the user applies the preset, the notice says that the preset is in use.
 */
export function PresetNotice({ preset: { name }, isUsed, onUse }: NoticeProps) {
  const t = useTexts('datasets');
  const remove = useAction('preset.remove');
  return (
    <Stack gap={2}>
      <Notice
        title={t(isUsed ? 'preset.used' : 'preset.suggested', { name })}
        action={
          <Row wrap>
            <Button size="small" {...(isUsed ? {} : { kind: 'primary' })} onPress={() => onUse(!isUsed)}>
              {t(isUsed ? 'preset.afresh' : 'preset.use')}
            </Button>
            {isUsed ? null : (
              <Button size="small" kind="quiet" busy={remove.running} onPress={() => remove.start({ name })}>
                {t('preset.remove')}
              </Button>
            )}
          </Row>
        }
      >
        {t('preset.same-columns')}
      </Notice>
      <ErrorPanel error={remove.error} compact />
    </Stack>
  );
}

export interface PresetChoice {
  readonly isKept: boolean;
  readonly name: string;
}

/** Lets the user save the import settings as a preset. */
export function KeepAsPreset({
  keeping,
  onChange,
}: {
  readonly keeping: PresetChoice;
  readonly onChange: (keeping: PresetChoice) => void;
}) {
  const t = useTexts('datasets');
  return (
    <Stack gap={3}>
      <Checkbox isSelected={keeping.isKept} onChange={(isKept) => onChange({ ...keeping, isKept })}>
        {t('preset.keep')}
      </Checkbox>
      {keeping.isKept && (
        <TextField
          label={t('preset.name')}
          value={keeping.name}
          maxLength={200}
          onChange={(name) => onChange({ ...keeping, name })}
          isRequired
          {...(keeping.name.trim() === '' ? { problem: t('preset.name-empty') } : {})}
        />
      )}
    </Stack>
  );
}

/** Lists all presets, each with a remove button. */
export function PresetList() {
  const t = useTexts('datasets');
  const presets = useCall('preset.list', {});
  const remove = useAction('preset.remove');
  return (
    <Section title={t('preset.all')} lead={t('preset.all-lead')}>
      <Stack gap={3}>
        <ErrorPanel error={remove.error} compact />
        <Query result={presets}>
          {(all) =>
            all.length === 0 ? (
              <Text tone="quiet">{t('preset.none')}</Text>
            ) : (
              <ul className={styles.files}>
                {all.toReversed().map(({ name, header }) => (
                  <li key={name}>
                    <Row justify="between" gap={4}>
                      <div>
                        <strong>{name}</strong>
                        <Hint>
                          {header.slice(0, 10).join(', ')}
                          {header.length > 10 ? ' …' : ''}
                        </Hint>
                      </div>
                      <Button size="small" label={t('preset.remove-of', { name })} onPress={() => remove.start({ name })}>
                        {t('remove.confirm')}
                      </Button>
                    </Row>
                  </li>
                ))}
              </ul>
            )
          }
        </Query>
      </Stack>
    </Section>
  );
}

/**
 * Suggests, saves and lists presets.
 * A preset stores the import settings of a file, for reuse with later files that have the same columns.
 */
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { uniqueNames } from '../../../core/dataset/table/exported.ts';
import { call, useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import {
  Button,
  Checkbox,
  ErrorPanel,
  FileChoice,
  Hint,
  Menu,
  Notice,
  Query,
  Row,
  Section,
  Stack,
  Text,
  TextField,
  toast,
  toastError,
} from '../../ui/index.ts';
import styles from './watched-folder.module.css';

/** Suggests a preset name: the file name without its extension and without any trailing number or date. */
export function newPresetName(file: string, header: readonly string[], known: readonly Preset[]): string {
  const stem = file.replace(/\.[^.]+$/, '').replace(/[\s\d._-]+$/, '') || file;
  const taken = known.filter((preset) => preset.header.join('\n') !== header.join('\n')).map(({ name }) => name);
  return uniqueNames([...taken, stem], ' ').at(-1) as string;
}

interface NoticeProps {
  /** The preset's name. Undefined for the settings of the version before. */
  readonly name: string | undefined;
  readonly isUsed: boolean;
  readonly onUse: (isUsed: boolean) => void;
}

/** Suggests the settings of an earlier file with the same columns, or says that they are in use. */
export function PresetNotice({ name, isUsed, onUse }: NoticeProps) {
  const t = useTexts('datasets');
  const [on, off] = name === undefined ? ['update.settings-on', 'update.settings-off'] : ['preset.use', 'preset.afresh'];
  const toggle = (
    <Button size="small" kind={isUsed || name === undefined ? 'secondary' : 'primary'} onPress={() => onUse(!isUsed)}>
      {t(isUsed ? off : on)}
    </Button>
  );
  return name === undefined ? (
    <Notice kind="neutral" action={toggle}>
      {t(isUsed ? 'update.settings-used' : 'update.settings-unused')}
    </Notice>
  ) : (
    <Notice title={t(isUsed ? 'preset.used' : 'preset.suggested', { name })} action={toggle}>
      {t('preset.same-columns')}
    </Notice>
  );
}

export interface PresetChoice {
  readonly isKept: boolean;
  readonly name: string;
}

interface KeepProps {
  readonly keeping: PresetChoice;
  readonly onChange: (keeping: PresetChoice) => void;
  readonly onUse: (preset: Preset) => void;
}

/** Lets the user save the import settings as a preset, or use another preset. */
export function KeepAsPreset({ keeping, onChange, onUse }: KeepProps) {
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
      <PresetList onUse={onUse} />
    </Stack>
  );
}

/** Lists all presets, and lets the user exchange them as files. `onUse` reads the file at hand with a preset. */
export function PresetList({ onUse }: Partial<Pick<KeepProps, 'onUse'>>) {
  const t = useTexts('datasets');
  const presets = useCall('preset.list', {});
  const remove = useAction('preset.remove');
  const save = (name: string) => call('preset.save', { name }).then(({ path }) => path && toast({ text: t('preset.saved') }), toastError);
  const load = useAction('preset.load');
  const item = (preset: Preset) => (
    <li key={preset.name}>
      <Row justify="between" gap={4}>
        <div>
          <strong>{preset.name}</strong>
          <Hint>
            {preset.header.slice(0, 10).join(', ')}
            {preset.header.length > 10 ? ' …' : ''}
          </Hint>
        </div>
        <Menu
          label={t('preset.actions', { name: preset.name })}
          items={[
            onUse && { label: t('preset.apply'), onAction: () => onUse(preset) },
            { label: t('preset.save'), onAction: () => void save(preset.name) },
            { label: t('preset.remove'), onAction: () => remove.start({ name: preset.name }) },
          ]}
        />
      </Row>
    </li>
  );
  return (
    <Section title={t('preset.all')} lead={t('preset.all-lead')} gap={3}>
      <ErrorPanel error={remove.error ?? load.error} compact />
      <Query result={presets}>
        {(all) =>
          all.length === 0 ? <Text tone="quiet">{t('preset.none')}</Text> : <ul className={styles.files}>{all.toReversed().map(item)}</ul>
        }
      </Query>
      <FileChoice kind="template" label={t('preset.load')} file={undefined} onChange={({ token }) => load.start({ file: token })} />
    </Section>
  );
}

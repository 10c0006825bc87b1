/** The overview of several chosen files. Files with the same columns form one dataset, and one button imports all that raise no question. */
import { useEffect, useEffectEvent } from 'react';
import { Link } from 'wouter';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, Button, ErrorPanel, formatCount, Hint, Notice, ProgressBar, Row, Stack, type Tone, toastError } from '../../ui/index.ts';
import { type Step, useGroupChecks, type useGroupImports } from './batch-work.ts';
import type { CheckedGroup } from './group-checks.ts';
import { ZoneSelect } from './how-it-was-read.tsx';
import { type FileGroup, groupId, splitGroup, useBatch, withoutGroup } from './import-batch.ts';
import formStyles from './import-form.module.css';
import { proposedZone, useLastZone } from './proposed-zone.ts';
import styles from './watched-folder.module.css';

const NAMES_SHOWN = 6;
const tones: Readonly<Record<CheckedGroup['state'], Tone>> = {
  ready: 'success',
  question: 'warning',
  similar: 'warning',
  started: 'neutral',
  known: 'neutral',
  unreadable: 'danger',
};

const isLeftOut = ({ state }: CheckedGroup) => state === 'known' || state === 'unreadable';
const groupsOf = (checked: readonly CheckedGroup[]) => checked.map(({ group }) => group);

interface FileGroupsProps {
  /** What was read about the files so far. */
  readonly responses: Map<string, unknown>;
  readonly imports: ReturnType<typeof useGroupImports>;
  /** `isLast` says that no file is left. */
  readonly onImported: (datasets: readonly DatasetView[], isLast: boolean) => void;
}

export function FileGroups({ responses, imports, onImported }: FileGroupsProps) {
  const t = useTexts('datasets');
  const [batch, setBatch] = useBatch();
  const [lastZone, rememberZone] = useLastZone();
  const presets = useCall('preset.list', {});
  const zone = batch.zone ?? proposedZone(lastZone, presets.data ?? []);
  const chooseZone = (chosen: string) => {
    rememberZone(chosen);
    setBatch({ ...batch, zone: chosen });
  };
  const { checks, step } = useGroupChecks({ ...batch, zone }, responses, imports.step === null);
  const isCurrent = checks.isSuccess && !checks.isPlaceholderData && imports.step === null;
  const showForm = useEffectEvent(() => setBatch({ ...batch, showsAll: false }));
  const isOneDataset = isCurrent && checks.data === null;
  useEffect(() => {
    if (isOneDataset) showForm();
  }, [isOneDataset]);

  const waiting = new Set(batch.groups.flatMap(({ files }) => files.map(({ token }) => token)));
  const checked = (checks.data ?? []).filter(({ group }) => waiting.has(group.files[0].token));
  const ready = checked.filter(({ state }) => state === 'ready');
  const kept = checked.filter((each) => !isLeftOut(each));
  const show = (groups: readonly FileGroup[], showsAll: boolean) => setBatch({ ...batch, groups, showsAll });
  const replace = (one: CheckedGroup, groups: readonly FileGroup[]) => checked.flatMap((each) => (each === one ? groups : each.group));
  const importReady = async () => {
    show(groupsOf(checked), true);
    const datasets = await imports.run(ready, (group) => setBatch((before) => withoutGroup(before, group)));
    if (datasets === null) return;
    setBatch((before) => ({
      ...groupsOf(checked.filter(isLeftOut)).reduce(withoutGroup, before),
      // Files that were dropped meanwhile have not been grouped yet.
      showsAll: before.groups.some(({ files }) => !waiting.has(files[0].token)),
    }));
    onImported(datasets, datasets.length === kept.length);
  };
  const isPaused = !checks.isFetching && !checks.isError && !isCurrent && imports.step === null;
  const again = () => void checks.refetch();
  return (
    <Stack gap={4}>
      {step !== null && <Progress step={step} label={t('import.inspecting', { file: step.name })} />}
      {isPaused && <Notice action={<Button onPress={again}>{t('action.continue')}</Button>}>{t('groups.paused')}</Notice>}
      <ErrorPanel error={checks.error} onRetry={again} />
      {checked.some(({ lacksZone }) => lacksZone) && (
        <div className={styles.quiet}>
          <ZoneSelect zone={zone} isDisabled={imports.step !== null} onChange={chooseZone} />
        </div>
      )}
      {checked.length > 0 && (
        <ul className={styles.files}>
          {checked.map((each) => (
            <Entry
              key={groupId(each.group)}
              checked={each}
              isDisabled={!isCurrent}
              onReview={() => show([each.group, ...replace(each, [])], false)}
              onReplace={(groups) => show(replace(each, groups), true)}
            />
          ))}
        </ul>
      )}
      {imports.step !== null && (
        <div className={formStyles.end}>
          <Progress step={imports.step} label={t('import.running', { name: imports.step.name })} />
        </div>
      )}
      {imports.step === null && kept.length > 0 && (
        <div className={formStyles.end}>
          <Row gap={4} wrap>
            {ready.length > 0 && (
              <Button kind="primary" isDisabled={!isCurrent} onPress={() => void importReady().catch(toastError)}>
                {t('groups.import', { count: ready.length })}
              </Button>
            )}
            <Button kind={ready.length > 0 ? 'secondary' : 'primary'} isDisabled={!isCurrent} onPress={() => show(groupsOf(kept), false)}>
              {t('groups.review-all')}
            </Button>
            <Hint>
              {ready.length > 0 && kept.length > ready.length && t('groups.following', { count: kept.length - ready.length })}{' '}
              {checked.length > kept.length && t('groups.left-out', { count: checked.length - kept.length })}
            </Hint>
          </Row>
        </div>
      )}
    </Stack>
  );
}

function Progress({ step: { fraction, cancel }, label }: { readonly step: Step; readonly label: string }) {
  const t = useTexts('ui');
  return (
    <div className={formStyles.progress}>
      <ProgressBar label={label} value={fraction} />
      <Button size="small" onPress={cancel}>
        {t('dialog.cancel')}
      </Button>
    </div>
  );
}

interface EntryProps {
  readonly checked: CheckedGroup;
  readonly isDisabled: boolean;
  readonly onReview: () => void;
  readonly onReplace: (groups: readonly FileGroup[]) => void;
}

function Entry({ checked: { group, state, inspection, error, similar, preset }, isDisabled, onReview, onReplace }: EntryProps) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const localize = useLocalizedText();
  const list = (names: readonly string[]) => names.slice(0, NAMES_SHOWN).join(', ') + (names.length > NAMES_SHOWN ? ' …' : '');
  const { files } = group;
  const facts = [
    files.length > 1 && t('groups.joined', { count: files.length }),
    inspection && t('rows.count', { count: inspection.rows, rows: formatCount(inspection.rows, language) }),
    inspection && list(inspection.columns.map(({ name, title }) => title ?? name)),
    preset && t('groups.preset', { name: preset.name }),
    error && `${localize(error.what)} ${localize(error.remedy)}`,
  ];
  const assumptions = (state === 'ready' ? inspection?.questions : [])?.map(({ about, choices, suggested }) =>
    t('groups.assumed', { question: localize(about), answer: localize(choices[suggested]?.words ?? '') }),
  );
  const action = (key: string, onPress: () => void) => (
    <Button size="small" kind="quiet" label={`${t(key)}: ${files[0].name}`} isDisabled={isDisabled} onPress={onPress}>
      {t(key)}
    </Button>
  );
  return (
    <li>
      <Row justify="between" wrap>
        <Row wrap>
          <strong>{list(files.map(({ name }) => name))}</strong>
          <Badge tone={tones[state]}>{t(`groups.state.${state}`)}</Badge>
          {similar !== undefined && <Link to={`/datasets/${similar.datasetId}`}>{similar.name}</Link>}
        </Row>
        <Row wrap>
          {files.length > 1 && action('import.each', () => onReplace(splitGroup(group)))}
          {action('groups.review', onReview)}
          {action('groups.leave-out', () => onReplace([]))}
        </Row>
      </Row>
      <Hint>{facts.filter(Boolean).join(' · ')}</Hint>
      {[...new Set(assumptions)].map((text) => (
        <Hint key={text}>{text}</Hint>
      ))}
    </li>
  );
}

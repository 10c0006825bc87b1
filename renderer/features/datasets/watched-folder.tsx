/**
 * The screen for the watched folder. The app automatically imports each new or replaced file in that folder.
 * The screen shows the status of each file, and lists the presets (saved import settings).
 */
import { FolderSync } from 'lucide-react';
import { Link, useLocation } from 'wouter';
import type { WatchedFolderView } from '../../../core/trade/operations/datasets.ts';
import type { FileView } from '../../../electron/views.ts';
import { CallError, useAction, useCall, useIsStandalone } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import {
  Badge,
  Button,
  ButtonRow,
  Checkbox,
  EmptyState,
  ErrorPanel,
  Hint,
  Notice,
  NumberSelect,
  Page,
  PageHeader,
  Query,
  Row,
  Section,
  Stack,
  type Tone,
} from '../../ui/index.ts';
import { useBatch, withFiles } from './import-batch.ts';
import { PresetList } from './presets.tsx';
import styles from './watched-folder.module.css';

const quietTimes = [60, 600, 3600, 86_400];
const tones: Readonly<Record<WatchedFolderView['files'][number]['state'], Tone>> = {
  changing: 'neutral',
  waiting: 'warning',
  importing: 'accent',
  imported: 'success',
  failed: 'danger',
};

export function WatchedFolder() {
  const t = useTexts('watched-folder');
  const watched = useCall('watch.get', {});
  return (
    <Page>
      <PageHeader title={t('title')} lead={t('lead')} back={{ to: '/datasets', label: t('back') }} />
      <Stack gap={8}>
        <Query result={watched}>
          {({ folder, files }) => (
            <>
              <Folder folder={folder} />
              {files.length === 0 ? null : <Files files={files} />}
            </>
          )}
        </Query>
        <PresetList />
      </Stack>
    </Page>
  );
}

function Folder({ folder }: Pick<WatchedFolderView, 'folder'>) {
  const t = useTexts('watched-folder');
  const begin = useAction('watch.begin');
  const change = useAction('watch.change');
  const end = useAction('watch.end');
  const language = useLanguage();
  const isStandalone = useIsStandalone();
  const choose = (
    <Button kind={folder === null ? 'primary' : 'secondary'} busy={begin.running} onPress={() => begin.start({})}>
      {t(folder === null ? 'choose' : 'other')}
    </Button>
  );
  const problems = <ErrorPanel error={begin.error ?? change.error ?? end.error} compact />;
  if (folder === null)
    return (
      <>
        <EmptyState icon={<FolderSync />} title={t('off')} text={t('off-text')} action={choose} />
        {problems}
      </>
    );
  const quiet = [...new Set([...quietTimes, folder.quietSeconds])].toSorted((left, right) => left - right);
  return (
    <Section
      title={folder.path}
      actions={
        <>
          {choose}
          <Button busy={end.running} onPress={() => end.start({})}>
            {t('end')}
          </Button>
        </>
      }
      gap={3}
    >
      {folder.error === null ? null : <ErrorPanel error={new CallError(folder.error)} compact />}
      {problems}
      {folder.uploads === null && (
        <Notice
          kind="warning"
          title={t('undecided')}
          action={
            <Button size="small" busy={change.running} onPress={() => change.start({ uploads: false })}>
              {t('only-import')}
            </Button>
          }
        >
          {t('undecided-text')}
        </Notice>
      )}
      {!isStandalone && (
        <Checkbox isSelected={folder.uploads === true} onChange={(uploads) => change.start({ uploads })} help={t('uploads-help')}>
          {t('uploads')}
        </Checkbox>
      )}
      <div className={styles.quiet}>
        <NumberSelect
          label={t('quiet')}
          help={t('quiet-help')}
          value={folder.quietSeconds}
          onChange={(quietSeconds) => change.start({ quietSeconds })}
          values={quiet}
          labelOf={(seconds) => localDuration(seconds * 1000, language)}
        />
      </div>
    </Section>
  );
}

function Files({ files }: Pick<WatchedFolderView, 'files'>) {
  const t = useTexts('watched-folder');
  return (
    <Section title={t('files')}>
      <ul className={styles.files}>
        {files.map((file) => (
          <FileEntry key={file.name} file={file} />
        ))}
      </ul>
    </Section>
  );
}

function FileEntry({ file }: { readonly file: WatchedFolderView['files'][number] }) {
  const { name, state, cameUnwatched, datasetId, repeats, error } = file;
  const t = useTexts('watched-folder');
  const localize = useLocalizedText();
  const choose = useAction('file.watched');
  const remarks = [
    ...(cameUnwatched ? [t('came-unwatched')] : []),
    ...(repeats === null ? [] : [t('repeats', { name: repeats })]),
    ...(error === null ? [] : [[error.what, error.consequence, error.remedy].map(localize).join(' ')]),
  ];
  const [, setBatch] = useBatch();
  const [, navigate] = useLocation();
  const openWithPreset = (chosen: FileView) => {
    setBatch((before) => withFiles(before, [chosen], true));
    navigate('/datasets/import');
  };
  const byHand = () => choose.run({ name }).then(openWithPreset, () => undefined); // the panel below shows the error
  return (
    <li>
      <Row justify="between" wrap>
        {datasetId === null ? <strong>{name}</strong> : <Link to={`/datasets/${datasetId}`}>{name}</Link>}
        <Badge tone={tones[state]}>{t(error?.code === 'PRESET_MISSING' ? 'state.no-preset' : `state.${state}`)}</Badge>
      </Row>
      {remarks.map((remark) => (
        <Hint key={remark}>{remark}</Hint>
      ))}
      {error !== null && (
        <ButtonRow size="small" label={t('by-hand-of', { name })} busy={choose.running} onPress={byHand}>
          {t('by-hand')}
        </ButtonRow>
      )}
      <ErrorPanel error={choose.error} compact />
    </li>
  );
}

/**
 * The screen for the watched folder. The app automatically imports each new file in that folder.
 * The screen shows the status of each file, and lists the presets (saved import settings).
 */
import { FolderSync } from 'lucide-react';
import { Link } from 'wouter';
import type { WatchedFolderView } from '../../../electron/views.ts';
import { CallError, useAction, useCall } from '../../api/client.ts';
import { useLanguage, useSaid, useTexts } from '../../app/texts.ts';
import { localDuration } from '../../model/figures.ts';
import {
  Badge,
  Button,
  EmptyState,
  ErrorPanel,
  Page,
  PageHeader,
  Query,
  Row,
  Section,
  Select,
  Stack,
  Text,
  type Tone,
} from '../../ui/index.ts';
import { PresetList } from './presets.tsx';
import styles from './watched-folder.module.css';

const quietTimes = [60, 600, 3600, 86_400];
const tones: Readonly<Record<WatchedFolderView['files'][number]['state'], Tone>> = {
  ...{ changing: 'neutral', waiting: 'warning', importing: 'accent', imported: 'success', failed: 'danger' },
};

export function WatchedFolder() {
  const t = useTexts('datasets');
  const watched = useCall('watch.get', {});
  return (
    <Page>
      <PageHeader title={t('watch.title')} lead={t('watch.lead')} back={{ to: '/datasets', label: t('title') }} />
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
  const t = useTexts('datasets');
  const begin = useAction('watch.begin');
  const change = useAction('watch.change');
  const end = useAction('watch.end');
  const language = useLanguage();
  const choose = (
    <Button kind={folder === null ? 'primary' : 'secondary'} busy={begin.running} onPress={() => begin.start({})}>
      {t(folder === null ? 'watch.choose' : 'watch.other')}
    </Button>
  );
  const problems = <ErrorPanel error={begin.error ?? change.error ?? end.error} compact />;
  if (folder === null)
    return (
      <>
        <EmptyState icon={<FolderSync />} title={t('watch.off')} text={t('watch.off-text')} action={choose} />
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
            {t('watch.end')}
          </Button>
        </>
      }
    >
      <Stack gap={3}>
        {folder.error === null ? null : <ErrorPanel error={new CallError(folder.error)} compact />}
        {problems}
        <div className={styles.quiet}>
          <Select
            label={t('watch.quiet')}
            help={t('watch.quiet-help')}
            value={String(folder.quietSeconds)}
            onChange={(seconds) => change.start({ quietSeconds: Number(seconds) })}
            options={quiet.map((seconds) => ({ id: String(seconds), label: localDuration(seconds * 1000, language) }))}
          />
        </div>
      </Stack>
    </Section>
  );
}

function Files({ files }: Pick<WatchedFolderView, 'files'>) {
  const t = useTexts('datasets');
  const inWords = useSaid();
  return (
    <Section title={t('watch.files')}>
      <ul className={styles.files}>
        {files.map(({ name, state, cameUnwatched, datasetId, error }) => (
          <li key={name}>
            <Row justify="between" wrap>
              {datasetId === null ? <strong>{name}</strong> : <Link to={`/datasets/${datasetId}`}>{name}</Link>}
              <Badge tone={tones[state]}>{t(`watch.state.${state}`)}</Badge>
            </Row>
            {cameUnwatched && (
              <Text size="small" tone="quiet">
                {t('watch.came-unwatched')}
              </Text>
            )}
            {error !== null && (
              <Text size="small" tone="quiet">
                {`${inWords(error.what)} ${inWords(error.remedy)}`}
              </Text>
            )}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** The screen of Update, which makes a new version of a dataset from files. */
import { useLocation } from 'wouter';
import type { ErrorView } from '../../../core/platform/operations/shapes.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useDraft } from '../../app/drafts.tsx';
import { useNextScreen } from '../../app/next-screen.ts';
import { useArrivingFiles } from '../../app/open-import.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, DropZone, formatCount, Notice, Page, PageHeader, Query, Stack, toast } from '../../ui/index.ts';
import { type FileGroup, groupId, groupOf, useBatch, withFiles } from './import-batch.ts';
import { InspectedFile } from './inspected-file.tsx';

/** `datasetId` can name any version. */
export function UpdateScreen({ datasetId }: { readonly datasetId: string }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const [, navigate] = useLocation();
  const openNext = useNextScreen();
  const [batch, setBatch] = useBatch();
  const [group, setGroup, discard] = useDraft<FileGroup | null>(`update ${datasetId}`, null);
  const stored = useCall('dataset.importSettings', { datasetId });
  const newest = useCall('dataset.get', { datasetId: stored.data?.datasetId ?? '' }, { enabled: stored.isSuccess });
  // Other files keep the user's choices, because they are for the same dataset.
  const take = (files: readonly FileView[]) => setGroup((before) => groupOf(files).map((added) => ({ ...before, ...added }))[0] ?? null);
  useArrivingFiles(take);
  const importAsNew = ({ files }: FileGroup) => {
    setBatch((before) => withFiles(before, files));
    discard();
    navigate('/datasets/import', { replace: true });
  };
  const done = ({ datasetId, name, rows, versions, withdrawnOffers = [] }: ResponseOf<'dataset.import'>) => {
    discard();
    toast({
      kind: 'success',
      text: t('update.done', { name, number: versions.at(-1)?.number, count: rows, rows: formatCount(rows, language) }),
    });
    if (withdrawnOffers.length > 0) {
      const isPending = withdrawnOffers.some(({ obstacle }) => obstacle !== null);
      toast({ kind: 'info', text: t(isPending ? 'update.withdrawing' : 'update.withdrawn', { count: withdrawnOffers.length }) });
    }
    openNext(batch.groups.length > 0 ? '/datasets/import' : `/datasets/${datasetId}`, { replace: true });
  };
  const name = newest.data?.name ?? '…';
  return (
    <Page width="full">
      <PageHeader
        title={t('update.title', { name })}
        lead={`${group ? t('update.lead-files', { file: group.files[0].name, count: group.files.length }) : t('update.lead')} ${t('update.hint')}`}
        back={{ to: `/datasets/${datasetId}`, label: name }}
        actions={
          group && (
            <>
              <Button onPress={() => importAsNew(group)}>{t('update.as-new')}</Button>
              <Button kind="quiet" onPress={discard}>
                {t('import.other-file')}
              </Button>
            </>
          )
        }
      />
      <Query result={stored}>
        {({ settings, refusals }) => (
          <Query result={newest}>
            {(dataset) => {
              if (refusals.replace !== null) return <Refusal {...refusals.replace} />;
              if (group === null)
                return <DropZone kind="data" title={t('import.drop')} detail={t('import.formats')} onFile={(...files) => take(files)} />;
              return (
                <Stack gap={4}>
                  {settings === null && <Notice>{t('update.no-settings')}</Notice>}
                  <InspectedFile
                    key={`${groupId(group)} ${dataset.isZoneUnknown}`}
                    group={group}
                    update={{ dataset, settings: settings ?? undefined, refusals }}
                    onChange={(choices) => setGroup((before) => before && { ...before, ...choices })}
                    onDone={done}
                  />
                </Stack>
              );
            }}
          </Query>
        )}
      </Query>
    </Page>
  );
}

/** Explains why the dataset cannot get a new version. Nothing has failed, so this is not shown as an error. */
function Refusal({ what, remedy }: ErrorView) {
  const localize = useLocalizedText();
  return (
    <Notice kind="warning" title={localize(what)}>
      {localize(remedy)}
    </Notice>
  );
}

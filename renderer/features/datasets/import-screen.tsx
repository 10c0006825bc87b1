/** The import screen. It shows an overview of several files, or the form for the files of one dataset. */

import type { TFunction } from 'i18next';
import { Sparkles } from 'lucide-react';
import { useState } from 'react';
import { useRoute } from 'wouter';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { FileView } from '../../../electron/views.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { useArrivingFiles } from '../../app/open-import.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, DropZone, ErrorPanel, formatCount, Notice, Page, PageHeader, Query, Stack, toast } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { ConditionRows } from '../open-requests/conditions.tsx';
import { useGroupImports } from './batch-work.ts';
import { FileGroups } from './file-groups.tsx';
import {
  type Batch,
  type FileGroup,
  groupId,
  groupOf,
  replaceGroup,
  splitGroup,
  useBatch,
  withFiles,
  withoutGroup,
} from './import-batch.ts';
import { InspectedFile } from './inspected-file.tsx';
import { SimilarDatasets } from './similar-datasets.tsx';

/** If the user imports the files to make an offer for a request, `requestId` identifies that request. */
export function ImportScreen({ requestId }: { readonly requestId: string | null }) {
  const t = useTexts('datasets');
  const language = useLanguage();
  const openNext = useNextScreen();
  const [isForShare] = useRoute('/datasets/import/share');
  const sample = useAction('file.sample');
  const [batch, setBatch] = useBatch();
  const [responses] = useState(() => new Map<string, unknown>());
  const imports = useGroupImports();
  const [group] = batch.groups;
  const add = (files: readonly FileView[]) => setBatch((before) => withFiles(before, files));
  const remove = (done: FileGroup) => setBatch((before) => withoutGroup(before, done));
  useArrivingFiles(add);
  const announce = ([first, ...others]: readonly DatasetView[], isLast: boolean) => {
    if (first === undefined) return;
    const one = { name: first.name, count: first.rows, rows: formatCount(first.rows, language) };
    toast({
      kind: 'success',
      text: others.length === 0 ? t('import.done', one) : t('groups.done', { count: others.length + 1 }),
      ...(requestId === null ? {} : { action: { label: t('import.back-to-requirement'), to: `/open-requirements/${requestId}` } }),
    });
    if (isLast) openNext(others.length > 0 ? '/datasets' : `/datasets/${first.datasetId}${isForShare ? '/share' : ''}`);
  };
  return (
    <Page width="full">
      <PageHeader
        {...pageHeading(batch, t)}
        back={
          requestId === null
            ? { to: '/datasets', label: t('title') }
            : { to: `/open-requirements/${requestId}`, label: t('import.requirement') }
        }
        actions={group && imports.step === null && <BatchActions group={group} />}
      />
      <Stack gap={6}>
        {requestId === null ? null : <AskedFor requestId={requestId} isOpen={group === undefined} />}
        {group === undefined ? (
          <>
            <DropZone
              kind="data"
              title={t('import.drop')}
              detail={t('import.formats')}
              onFile={(...dropped) => add(dropped)}
              extra={
                <Button kind="quiet" icon={<Sparkles />} busy={sample.running} onPress={() => sample.start({}, (found) => add([found]))}>
                  {t('import.sample')}
                </Button>
              }
            />
            <ErrorPanel error={sample.error} />
          </>
        ) : batch.showsAll || imports.step !== null ? (
          <FileGroups responses={responses} imports={imports} onImported={announce} />
        ) : (
          <Stack key={groupId(group)} gap={4}>
            <SimilarDatasets group={group} onMoved={() => remove(group)} />
            <InspectedFile
              group={group}
              onChange={(choices) => setBatch((before) => replaceGroup(before, group, (present) => [{ ...present, ...choices }]))}
              onDone={(dataset) => {
                remove(group);
                announce([dataset], batch.groups.length === 1);
              }}
            />
          </Stack>
        )}
      </Stack>
    </Page>
  );
}

/** Returns the page's title and introduction for the current files. */
function pageHeading({ groups: [group, ...others], showsAll }: Batch, t: TFunction): { readonly title: string; readonly lead: string } {
  if (group === undefined) return { title: t('import.title'), lead: t('import.lead') };
  const following = others.flatMap(({ files }) => files).length;
  const count = group.files.length;
  if (showsAll) return { title: t('import.title-together', { count: count + following }), lead: t('groups.lead') };
  const title = count === 1 ? t('import.title-of', { file: group.files[0].name }) : t('import.title-together', { count });
  const lead = [count > 1 && t('import.together'), following > 0 && t('import.others', { count: following })].filter(Boolean).join(' ');
  return { title, lead: lead || t('import.lead') };
}

/** `group` is the first of the batch. */
function BatchActions({ group }: { readonly group: FileGroup }) {
  const t = useTexts('datasets');
  const [batch, setBatch, discard] = useBatch();
  const { groups, showsAll } = batch;
  const joinAll = () => setBatch({ groups: groupOf(groups.flatMap(({ files }) => files)), showsAll: false });
  const split = () => setBatch({ ...replaceGroup(batch, group, splitGroup), showsAll: true });
  return (
    <>
      {showsAll && <Button onPress={joinAll}>{t('import.as-one')}</Button>}
      {!showsAll && groups.length > 1 && (
        <>
          <Button kind="quiet" onPress={() => setBatch(withoutGroup(batch, group))}>
            {t('import.skip', { count: group.files.length })}
          </Button>
          <Button onPress={() => setBatch({ ...batch, showsAll: true })}>{t('groups.show')}</Button>
        </>
      )}
      {!showsAll && group.files.length > 1 && <Button onPress={split}>{t('import.each')}</Button>}
      <Button kind="quiet" onPress={discard}>
        {t('import.other-file')}
      </Button>
    </>
  );
}

function AskedFor({ requestId, isOpen }: { readonly requestId: string; readonly isOpen: boolean }) {
  const t = useTexts('datasets');
  const requirement = useCall('requirement.get', { requestId });
  return (
    <Query result={requirement}>
      {({ words }) =>
        words === null ? (
          <Notice kind="warning">{t('import.no-words')}</Notice>
        ) : (
          <Disclosure title={t('import.asked')} isOpen={isOpen}>
            <ConditionRows words={words} />
          </Disclosure>
        )
      }
    </Query>
  );
}

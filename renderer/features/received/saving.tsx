/**
 * Saves or exports received data, together with a note that says where the data comes from.
 * Afterwards, a button lets the user open the folder of the saved file.
 */
import { FileDown, FolderOpen } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { type ExportFormat, exportFormats, isSameName } from '../../../core/dataset/table/exported.ts';
import { notePathOf, type ReceivedView } from '../../../core/trade/operations/purchases.ts';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, ErrorPanel, LocalizedLines, MenuButton, Notice, TaskProgress, Text } from '../../ui/index.ts';
import { useConditionsText, useRequestTitle } from '../my-requests/request-text.ts';
import { LINES_MAX } from './received-origin.tsx';

/**
 * Returns two elements for the detail pane of a received file. `menu` goes into the pane's header.
 * `status` goes below the header, and has the choice of names and units, and the progress or the result of saving.
 */
export function useSaving({ offerId, fileName, state }: ReceivedView): { readonly menu: ReactNode; readonly status: ReactNode } {
  const t = useTexts('received');
  const formatItems = useFormatItems();
  const origin = useCall('market.origin', { offerId });
  const note = useNote(origin.data?.words);
  const renamed = origin.data?.renamed ?? [];
  const [wantsRequested, setWantsRequested] = useState(true);
  const asRequested = wantsRequested && renamed.length > 0;
  const changes = renamed.filter(({ from, to }) => !isSameName(from, to));
  const saving = useTask('received.save');
  const exporting = useTask('received.export');
  const { save, result } = useSaved([saving, exporting], exporting.value);
  const menu = (
    <MenuButton
      label={t('save')}
      kind={state === 'received' ? 'secondary' : 'primary'}
      icon={<FileDown />}
      isDisabled={origin.isPending}
      busy={saving.running || exporting.running}
      items={[
        ...formatItems((format) => save(() => exporting.run({ offerId, format, asRequested, note }))),
        fileName !== '' && {
          label: t('saveOriginal'),
          detail: t('saveOriginalDetail', { name: fileName }),
          onAction: save(() => saving.run({ offerId, note })),
        },
      ]}
    />
  );
  const status = (
    <>
      {changes.length > 0 && (
        <Checkbox isSelected={wantsRequested} onChange={setWantsRequested} help={changes.map((names) => t('renamed', names)).join(' ')}>
          {t('asRequested')}
        </Checkbox>
      )}
      <TaskProgress task={saving} />
      <TaskProgress task={exporting} />
      {result}
      {saving.value?.isUnchecked && (
        <Notice kind="warning" title={t('originalTitle')}>
          {t('originalText')}
        </Notice>
      )}
    </>
  );
  return { menu, status };
}

/** Like {@link useSaving}, for all purchases of a request in one table. */
export function useSavingAll(
  requestId: string,
  requirement: RequirementDescriptionView | null,
): { readonly menu: ReactNode; readonly status: ReactNode } {
  const t = useTexts('received');
  const formatItems = useFormatItems();
  const note = useNote(requirement);
  const name = useRequestTitle()(requirement);
  const exporting = useTask('requirement.export');
  const { save, result } = useSaved([exporting], exporting.value);
  const leftOut = exporting.value?.leftOut ?? [];
  const menu = (
    <MenuButton
      label={t('saveAll')}
      icon={<FileDown />}
      busy={exporting.running}
      items={formatItems((format) => save(() => exporting.run({ requestId, format, note, name })))}
    />
  );
  const status = (
    <>
      <TaskProgress task={exporting} />
      {leftOut.length > 0 && (
        <Notice kind="warning" title={t('leftOut', { count: leftOut.length })}>
          {[...Map.groupBy(leftOut, ({ reason }) => reason)].map(([reason, { length }]) => (
            <Text key={reason}>{t(`leftOutAs.${reason}`, { number: length })}</Text>
          ))}
        </Notice>
      )}
      {result}
    </>
  );
  return { menu, status };
}

function useNote(requirement: RequirementDescriptionView | null | undefined) {
  const conditions = useConditionsText();
  // The UI wraps right-to-left names in invisible Unicode isolate characters. Remove them, because they do not belong in a saved note.
  return { language: useLanguage(), conditions: requirement ? conditions(requirement).replaceAll(/[\u2068\u2069]/g, '') : '' };
}

export const fileNameOf = (path: string) => path.split(/[/\\]/).at(-1);

export function useFormatItems() {
  const t = useTexts('received');
  return (actionOf: (format: ExportFormat) => () => void) =>
    exportFormats.map((format) => ({
      id: format,
      label: t(`format.${format}`),
      detail: t(`formatDetail.${format}`),
      onAction: actionOf(format),
    }));
}

/**
 * Tracks the file that was saved last. `save` builds a click handler that resets `tasks` and runs the given function.
 * `result` then shows the saved file with its notes, and names the files that were written beside it.
 */
function useSaved(tasks: readonly { reset(): void }[], { notes = [], description }: Partial<ResponseOf<'received.export'>> = {}) {
  const t = useTexts('received');
  const showing = useAction('file.show');
  const [path, setPath] = useState<string | null>(null);
  const save = (run: () => Promise<{ readonly path: string | null }>) => () => {
    for (const earlier of [...tasks, showing]) earlier.reset();
    setPath(null);
    run().then(
      (saved) => setPath(saved.path),
      () => undefined, // the task holds the error, and TaskProgress shows it
    );
  };
  const result = (
    <>
      {path !== null && (
        <Notice
          kind="success"
          title={t('saved', { name: fileNameOf(path) })}
          action={
            <Button icon={<FolderOpen />} onPress={() => showing.start({ path })}>
              {t('showInFolder')}
            </Button>
          }
        >
          <LocalizedLines lines={notes.slice(0, LINES_MAX)} />
          <Text>{t(notes.length > LINES_MAX ? 'savedMoreNotes' : 'savedNote', { name: fileNameOf(notePathOf(path)) })}</Text>
          {description && <Text>{t('savedColumns', { name: fileNameOf(description) })}</Text>}
        </Notice>
      )}
      <ErrorPanel error={showing.error} compact />
    </>
  );
  return { save, result };
}

/**
 * Saves or exports received data, together with a note that says where the data comes from.
 * Afterwards, a button lets the user open the folder of the saved file.
 */
import { FileDown, FolderOpen } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { exportFormats } from '../../../core/dataset/table/exported.ts';
import type { ReceivedView } from '../../../core/operations/purchases.ts';
import { useAction, useCall, useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, ErrorPanel, Menu, Notice, TaskProgress } from '../../ui/index.ts';
import { SaidLines } from '../my-requests/offer-notes.tsx';
import { useConditionsText } from '../my-requests/request-words.ts';
import { LINES_MAX } from './received-origin.tsx';

/**
 * Returns two elements for the detail pane of a received file. `menu` goes into the pane's header.
 * `status` goes below the header, and has the choice of names and units, and the progress or the result of saving.
 */
export function useSaving({ offerId, fileName, state }: ReceivedView): { readonly menu: ReactNode; readonly status: ReactNode } {
  const t = useTexts('received');
  const conditions = useConditionsText();
  const origin = useCall('market.origin', { offerId });
  // The window isolates right-to-left names with invisible characters, which a saved note must not have.
  const note = { language: useLanguage(), conditions: origin.data ? conditions(origin.data.words).replaceAll(/[\u2068\u2069]/g, '') : '' };
  const renamed = origin.data?.renamed ?? [];
  const [wantsRequested, setWantsRequested] = useState(true);
  const asRequested = wantsRequested && renamed.length > 0;
  const saving = useTask('received.save');
  const exporting = useTask('received.export');
  const showing = useAction('file.show');
  const [path, setPath] = useState<string | null>(null);
  const save = (run: () => Promise<{ readonly path: string | null }>) => () => {
    for (const earlier of [saving, exporting, showing]) earlier.reset();
    setPath(null);
    run().then(
      (saved) => setPath(saved.path),
      () => undefined, // the task holds the error, and TaskProgress shows it
    );
  };
  const menu = (
    <Menu
      label={t('save')}
      trigger={
        <Button
          kind={state === 'received' ? 'secondary' : 'primary'}
          icon={<FileDown />}
          isDisabled={origin.isPending}
          busy={saving.running || exporting.running}
        >
          {t('save')}
        </Button>
      }
      items={[
        ...exportFormats.map((format) => ({
          id: format,
          label: t(`format.${format}`),
          detail: t(`formatDetail.${format}`),
          onAction: save(() => exporting.run({ offerId, format, asRequested, note })),
        })),
        ...(fileName === ''
          ? []
          : [{ id: 'original', label: t('saveOriginal'), detail: fileName, onAction: save(() => saving.run({ offerId, note })) }]),
      ]}
    />
  );
  const notes = exporting.value?.notes ?? [];
  const status = (
    <>
      {renamed.length > 0 && (
        <Checkbox isSelected={wantsRequested} onChange={setWantsRequested} help={renamed.map((names) => t('renamed', names)).join(' ')}>
          {t('asRequested')}
        </Checkbox>
      )}
      <TaskProgress task={saving} />
      <TaskProgress task={exporting} />
      {path !== null && (
        <Notice
          kind="success"
          title={t('saved', { name: path.split(/[/\\]/).at(-1) })}
          action={
            <Button icon={<FolderOpen />} onPress={() => showing.start({ path })}>
              {t('showInFolder')}
            </Button>
          }
        >
          <SaidLines lines={notes.slice(0, LINES_MAX)} />
          {t(notes.length > LINES_MAX ? 'savedMoreNotes' : 'savedNote')}
        </Notice>
      )}
      <ErrorPanel error={showing.error} compact />
    </>
  );
  return { menu, status };
}

/** Makes the whole window a drop target for data files and invitations. A drop zone on the screen takes its own files first. */
import { type DragEvent, type DragEventHandler, type ReactNode, useRef } from 'react';
import { type DropItem, isFileDropItem, useDrop } from 'react-aria-components';
import { useLocation } from 'wouter';
import { call } from '../api/client.ts';
import { droppedDataFiles, droppedFile, isDialogOpen, type ToastContent, toast, toastError } from '../ui/index.ts';
import { useOpenImport } from './open-import.ts';
import styles from './shell.module.css';
import { useApp, useProfile } from './state.tsx';
import { useTexts } from './texts.ts';

const isInvitation = (item: DropItem) => isFileDropItem(item) && /\.vouchsafe-(?:share|invitation)$/i.test(item.name);

/** Other drags keep their usual effect, such as moving text into a field. */
const onlyFiles = (handler: DragEventHandler<HTMLElement> | undefined) => (event: DragEvent<HTMLElement>) => {
  if (event.dataTransfer.types.includes('Files')) handler?.(event);
};

/** `take` opens what was dropped. With a `datasetId`, data files are for a new version of that dataset. */
export function useTakeDrop(isSettingUp = false) {
  const t = useTexts('app');
  const isLocked = useApp().lock === 'locked';
  const profile = useProfile();
  const openImport = useOpenImport();
  const refusal = (): ToastContent | null => {
    if (isLocked) return { text: t('drop.locked') };
    if (isDialogOpen()) return { text: t('drop.dialog') };
    if (profile === null || isSettingUp) return { text: t('drop.no-profile') };
    if (profile.roles.includes('owner')) return null;
    return { text: t('drop.no-role', { name: profile.name }), action: { label: t('drop.add-role'), to: '/datasets' } };
  };
  const take = async (items: readonly DropItem[], datasetId?: string) => {
    if (!isLocked && items.some(isInvitation)) {
      const [{ token }] = await droppedFile(items);
      await call('link.openFile', { file: token });
      return;
    }
    const refused = refusal();
    if (refused === null) openImport(await droppedDataFiles(items), datasetId);
    else toast(refused);
  };
  return { take, refusal };
}

export function DropAnywhere({ isSettingUp, children }: { readonly isSettingUp: boolean; readonly children: ReactNode }) {
  const t = useTexts('app');
  const { take, refusal } = useTakeDrop(isSettingUp);
  const [path] = useLocation();
  const openDataset = /^\/datasets\/(0x[0-9a-f]{64})(?:\/sale|\/share)?$/.exec(path)?.[1];
  const ref = useRef<HTMLDivElement>(null);
  const { dropProps, isDropTarget } = useDrop({
    ref,
    getDropOperation: () => 'copy',
    onDrop: ({ items }) => void take(items, openDataset).catch(toastError),
  });
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keyboard opens the import through the menu and the search.
    <div
      ref={ref}
      className={styles.alone}
      onDragEnter={onlyFiles(dropProps.onDragEnter)}
      onDragOver={onlyFiles(dropProps.onDragOver)}
      onDragLeave={onlyFiles(dropProps.onDragLeave)}
      onDrop={onlyFiles(dropProps.onDrop)}
    >
      {children}
      {isDropTarget && refusal() === null && (
        <div className={styles.dropFrame}>
          <p>{t('drop.hint')}</p>
        </div>
      )}
    </div>
  );
}

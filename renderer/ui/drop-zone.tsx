/** A drop target for files, with a button that opens the file dialog. */
import { FileUp } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { DropZone as AriaDropZone } from 'react-aria-components';
import type { FileView } from '../../electron/views.ts';
import { call } from '../api/client.ts';
import { useTexts } from '../app/texts.ts';
import { Button } from './button.tsx';
import { classNames } from './class-names.ts';
import styles from './drop-zone.module.css';
import { droppedDataFiles, droppedFile } from './dropped-files.ts';
import { ErrorPanel } from './feedback.tsx';

export interface DropZoneProps {
  readonly title: string;
  readonly detail?: ReactNode;
  readonly kind: 'data' | 'network' | 'validator' | 'backup' | 'powers';
  /**
   * Called with the chosen file. If `kind` is `data`, the user can also choose several files or drop folders.
   * The callback then gets the additional files in `others`.
   */
  readonly onFile: (file: FileView, ...others: readonly FileView[]) => void;
  readonly compact?: boolean;
  /** An extra control beside the button. */
  readonly extra?: ReactNode;
}

/** Shows its own error panel if a file is rejected. */
export function DropZone({ title, detail, kind, onFile, compact = false, extra }: DropZoneProps) {
  const t = useTexts('ui');
  const [error, setError] = useState<Error | null>(null);
  const [busy, setBusy] = useState(false);
  const take = async (files: Promise<readonly FileView[]>) => {
    setError(null);
    setBusy(true);
    try {
      const [file, ...others] = await files;
      if (file !== undefined) onFile(file, ...others);
    } catch (caught) {
      setError(caught instanceof Error ? caught : new Error(String(caught)));
    } finally {
      setBusy(false);
    }
  };
  return (
    <div className={styles.frame}>
      <AriaDropZone
        className={classNames(styles.zone, compact && styles.compact)}
        aria-label={title}
        getDropOperation={() => 'copy'}
        onDrop={({ items }) => void take(kind === 'data' ? droppedDataFiles(items) : droppedFile(items))}
      >
        <FileUp className={styles.icon} />
        <div className={styles.text}>
          <p className={styles.title}>{title}</p>
          {detail !== undefined && <p className={styles.detail}>{detail}</p>}
        </div>
        <div className={styles.actions}>
          <Button kind="primary" busy={busy} onPress={() => void take(call('file.choose', { kind }))}>
            {t(kind === 'data' ? 'drop.choose-files' : 'drop.choose')}
          </Button>
          {extra}
        </div>
      </AriaDropZone>
      <ErrorPanel error={error} />
    </div>
  );
}

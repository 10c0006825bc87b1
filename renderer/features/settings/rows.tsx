/** The layout of settings. Each row has a title, a help text and a control. */
import type { ReactNode } from 'react';
import { Card } from '../../ui/index.ts';
import styles from './settings.module.css';

/** Groups rows in one card. */
export function Rows({ children }: { readonly children: ReactNode }) {
  return (
    <Card padded={false}>
      <div className={styles.rows}>{children}</div>
    </Card>
  );
}

interface SettingRowProps {
  readonly title: string;
  readonly help?: ReactNode;
  readonly children?: ReactNode;
}

export function SettingRow({ title, help, children }: SettingRowProps) {
  return (
    <div className={styles.row}>
      <div className={styles.rowText}>
        <p className={styles.rowTitle}>{title}</p>
        {help !== undefined && <div className={styles.rowHelp}>{help}</div>}
      </div>
      {children !== undefined && <div className={styles.rowControl}>{children}</div>}
    </div>
  );
}

/** A notice at the top of the window, above every screen. */
import { Notice, type NoticeProps } from '../ui/index.ts';
import styles from './shell.module.css';

export function Banner(notice: NoticeProps) {
  return (
    <div className={styles.failing}>
      <Notice {...notice} />
    </div>
  );
}

/**
 * Shows the queue: work that the user started while the network was unreachable, and that Vouchsafe sends later.
 * Each entry has its state and, where possible, a button to cancel or open it.
 */
import type { QueueEntryView } from '../../../core/features/shares/operations/queue.ts';
import { shareRoute } from '../../app/item-routes.ts';
import { useTexts } from '../../app/texts.ts';
import { Card, ErrorPanel, LinkButton, StateBadge } from '../../ui/index.ts';
import styles from '../tasks/tasks.module.css';
import { CancelButton, WhenSent } from './notices.tsx';
import { useQueue } from './use-queue.ts';

/** Shows nothing if no entry passes the filter `of`. */
export function QueueCard({ of = () => true }: { readonly of?: (entry: QueueEntryView) => boolean }) {
  const t = useTexts('queue');
  const { entries, error } = useQueue();
  const shown = entries.filter(of);
  if (shown.length === 0) return <ErrorPanel error={error} compact />;
  return (
    <Card title={t('title')} padded={false}>
      <ul>
        {shown.map((entry) => (
          <QueueRow key={entry.id} entry={entry} />
        ))}
      </ul>
    </Card>
  );
}

export function QueueRow({ entry }: { readonly entry: QueueEntryView }) {
  const t = useTexts('queue');
  const { kind, title, partner, state, error, share, cancellable } = entry;
  return (
    <li className={styles.task}>
      <div className={styles.head}>
        <div className={styles.words}>
          <p className={styles.title}>{t(`kind.${kind}`, { partner })}</p>
          {title !== '' && <p className={styles.subject}>{title}</p>}
        </div>
        <StateBadge state={state} tone={state === 'failed' ? 'danger' : 'neutral'} />
      </div>
      {state === 'failed' && <ErrorPanel error={error} compact />}
      <div className={styles.foot}>
        <p>{state === 'queued' || (state === 'sending' && error !== null) ? <WhenSent error={error} /> : t(`state.${state}`)}</p>
        {cancellable && <CancelButton entry={entry} />}
        {share !== null && <LinkButton to={shareRoute(share.shareId, 'owner')}>{t('open')}</LinkButton>}
      </div>
    </li>
  );
}

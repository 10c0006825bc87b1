/** The tasks drawer. It lists running, waiting and recent tasks with their progress, and lets the user cancel them. */
import { ListTodo, X } from 'lucide-react';
import { Link } from 'wouter';
import type { TaskView } from '../../../core/platform/operations/shapes.ts';
import { useAction, useCall } from '../../api/client.ts';
import { routeOf } from '../../app/item-routes.ts';
import { hasText, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, EmptyState, ErrorPanel, IconButton, ProgressBar, Query, StateBadge, Time, useStepText } from '../../ui/index.ts';
import { QueueRow } from '../queue/queue-list.tsx';
import { useQueue } from '../queue/use-queue.ts';
import styles from './tasks.module.css';

export function useTaskTitle(): (kind: string) => string {
  const t = useTexts('tasks');
  return (kind) => (hasText('tasks', `kind.${kind}`) ? t(`kind.${kind}`) : kind);
}

/**
 * Returns the text that tells the user what a task works on. Usually this text is the task's `subject`.
 * If `subject` is the id of a dataset or an offer, returns the dataset's name instead. For an unknown id, returns an empty string.
 */
function useSubject({ subject, about }: TaskView): string {
  const isId = /^(0x[0-9a-f]{16,}|[0-9]{16,})$/.test(subject);
  const dataset = useCall('dataset.get', { datasetId: subject }, { enabled: about?.kind === 'dataset' && about.id === subject });
  const offers = useCall('offer.list', { offerId: subject }, { enabled: isId && !subject.startsWith('0x') });
  if (!isId) return subject;
  const part = dataset.data?.part;
  const name = (part?.forOffer ? part.sourceName : null) ?? dataset.data?.name ?? offers.data?.items[0]?.datasetName;
  return name ?? '';
}

export function TaskRow({ task, onFollow }: { readonly task: TaskView; readonly onFollow?: () => void }) {
  const t = useTexts('tasks');
  const title = useTaskTitle();
  const stepText = useStepText();
  const cancel = useAction('app.cancelTask');
  const localize = useLocalizedText();
  const running = task.state === 'running';
  const waiting = task.state === 'waiting-for-network';
  const subject = useSubject(task);
  return (
    <li className={styles.task}>
      <div className={styles.head}>
        <div className={styles.words}>
          <p className={styles.title}>{title(task.kind)}</p>
          {subject !== '' && <p className={styles.subject}>{subject}</p>}
        </div>
        {running ? (
          task.cancellable && (
            <Button
              size="small"
              busy={cancel.running}
              label={t('cancel.of', { title: title(task.kind) })}
              onPress={() => cancel.start({ id: task.id })}
            >
              {t('cancel')}
            </Button>
          )
        ) : (
          <StateBadge state={task.state} tone={task.state === 'done' ? 'success' : task.state === 'failed' ? 'danger' : 'neutral'} />
        )}
      </div>
      {running && (
        <ProgressBar
          label={task.progress === null ? t('starting') : stepText(task.progress.step)}
          value={task.progress?.fraction ?? null}
          detail={task.progress?.detail === undefined ? undefined : localize(task.progress.detail)}
        />
      )}
      {waiting && <p className={styles.subject}>{t('waiting')}</p>}
      <ErrorPanel error={cancel.error ?? (waiting ? null : task.error)} compact />
      <div className={styles.foot}>
        <Time ms={task.endedAtMs ?? task.startedAtMs} relative />
        {task.about !== null && (
          <Link to={routeOf(task.about)} {...(onFollow === undefined ? {} : { onClick: onFollow })}>
            {t('show')}
          </Link>
        )}
      </div>
    </li>
  );
}

/** Shows a note if the profile imports files from a watched folder. */
function WatchedFolder({ onFollow }: { readonly onFollow: () => void }) {
  const t = useTexts('tasks');
  const app = useCall('app.get', {});
  const isOn = app.data?.profiles.some(({ id, watchesFolder }) => watchesFolder && id === app.data.activeProfile) === true;
  const path = useCall('watch.get', {}, { enabled: isOn }).data?.folder?.path;
  if (!isOn || path === undefined) return null;
  return (
    <p className={styles.watched}>
      {t('watched', { folder: path })}{' '}
      <Link to="/datasets/watched" onClick={onFollow}>
        {t('show')}
      </Link>
    </p>
  );
}

/** The drawer at the side of the window. */
export function TasksDrawer({ onClose }: { readonly onClose: () => void }) {
  const t = useTexts('tasks');
  const tasks = useCall('app.tasks', {});
  const { entries } = useQueue();
  return (
    <aside
      aria-label={t('title')}
      className={styles.drawer}
      onKeyDown={(event) => {
        if (event.key === 'Escape') onClose();
      }}
    >
      <header className={styles.header}>
        <h2 className={styles.heading}>{t('title')}</h2>
        <IconButton label={t('close')} icon={<X />} onPress={onClose} />
      </header>
      <div className={styles.list}>
        <WatchedFolder onFollow={onClose} />
        <Query result={tasks}>
          {(all) =>
            all.length + entries.length === 0 ? (
              <EmptyState icon={<ListTodo />} title={t('empty.title')} text={t('empty.text')} />
            ) : (
              <ul>
                {entries.map((entry) => (
                  <QueueRow key={entry.id} entry={entry} />
                ))}
                {all
                  .filter(({ id }) => !entries.some((entry) => entry.id === id))
                  .toSorted((first, second) => order(first) - order(second) || second.startedAtMs - first.startedAtMs)
                  .map((task) => (
                    <TaskRow key={task.id} task={task} onFollow={onClose} />
                  ))}
              </ul>
            )
          }
        </Query>
      </div>
    </aside>
  );
}

const order = ({ state }: TaskView) => (state === 'running' ? 0 : state === 'waiting-for-network' ? 1 : 2);

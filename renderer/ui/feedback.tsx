/** Components for errors, notices, empty states, loading and progress. */
import type { UseQueryResult } from '@tanstack/react-query';
import { Check, CircleAlert, CircleCheck, Copy, Info, LoaderCircle, TriangleAlert, X } from 'lucide-react';
import { createContext, type ReactNode, useContext } from 'react';
import { ProgressBar as AriaProgressBar, Label } from 'react-aria-components';
import type { ErrorView } from '../../core/platform/operations/shapes.ts';
import type { ChannelName } from '../../electron/ipc-contract.ts';
import { english, type LocalizedText } from '../../electron/language.ts';
import { call, errorViewOf, isOutage, type Task, useRunning } from '../api/client.ts';
import { hasText, useLocalizedText, useTexts } from '../app/texts.ts';
import { progressLabel } from '../model/progress-label.ts';
import buttonStyles from './button.module.css';
import { Button, IconButton } from './button.tsx';
import { classNames } from './class-names.ts';
import { ErrorLink } from './error-link.tsx';
import styles from './feedback.module.css';
import { type ContainerProps, DetailPane, type DetailPaneProps, Stack, stacked, Text } from './layout.tsx';

/**
 * Whether an unreachable network is shown as a plain notice instead of an error.
 * True on the screens of owners and buyers, who can work offline. For an operator, an unreachable network is a fault.
 */
export const OfflineIsNormal = createContext(false);

export interface ErrorPanelProps {
  readonly error: Error | ErrorView | null | undefined;
  readonly onRetry?: () => void;
  readonly compact?: boolean;
}

/**
 * Shows an error with its consequence, remedy and error code.
 * The error `AUTHORITIES_WAITING` appears as a plain notice. It only means that other authorities still have to approve, which is normal.
 * `CANCELLED` is the user's own choice. It appears only if the user can try again from here.
 */
export function ErrorPanel({ error, onRetry, compact = false }: ErrorPanelProps) {
  const t = useTexts('ui');
  const localize = useLocalizedText();
  const isOfflineNormal = useContext(OfflineIsNormal);
  if (error === null || error === undefined) return null;
  const view = error instanceof Error ? errorViewOf(error) : error;
  const { code, what, consequence, remedy, data } = view;
  if (code === 'CANCELLED') return onRetry === undefined ? null : <Cancelled view={view} onRetry={onRetry} />;
  if (isOfflineNormal && isOutage(view) && !data.needsUpdate) return <NeedsNetwork view={view} onRetry={onRetry} />;
  if (code === 'AUTHORITIES_WAITING')
    return (
      <div role="status">
        <Notice title={t('proposed')}>{t('proposed.text', { names: data.missing })}</Notice>
      </div>
    );
  // The user can copy this report for support staff. It is in English, because the staff may not speak the user's language.
  const report = { code, what: english(what), consequence: english(consequence), remedy: english(remedy), data };
  const copy = () => call('app.copy', { text: JSON.stringify(report, null, 2).slice(0, 4096) });
  return (
    <div role="alert" className={classNames(styles.panel, styles.danger, compact && styles.compact)}>
      <CircleAlert />
      <div className={styles.panelText}>
        <p className={styles.panelTitle}>{localize(what)}</p>
        <p>{localize(consequence)}</p>
        <p>{localize(remedy)}</p>
        <p className={styles.code}>
          <code>{code}</code>
          <ErrorLink code={code} />
          <IconButton label={t('error.copy')} icon={<Copy />} size="small" onPress={() => void copy()} />
        </p>
      </div>
      <Retry onRetry={onRetry} />
    </div>
  );
}

function Retry({ onRetry }: { readonly onRetry: (() => void) | undefined }) {
  const t = useTexts('ui');
  if (onRetry === undefined) return null;
  return (
    <Button size="small" onPress={onRetry}>
      {t('error.retry')}
    </Button>
  );
}

/** A plain notice that says that a step was cancelled, and what this means for the user's data. */
function Cancelled({ view, onRetry }: { readonly view: ReturnType<typeof errorViewOf>; readonly onRetry?: () => void }) {
  const localize = useLocalizedText();
  return (
    <div role="status">
      <Notice action={<Retry onRetry={onRetry} />}>
        {localize(view.what)} {localize(view.consequence)}
      </Notice>
    </div>
  );
}

/** A plain notice that says that an action needs the network. The unreachable hosts and the remedy are in a collapsed section. */
function NeedsNetwork({ view, onRetry }: { readonly view: ErrorView; readonly onRetry: (() => void) | undefined }) {
  const t = useTexts('ui');
  const localize = useLocalizedText();
  return (
    <div role="status">
      <Notice kind="neutral" action={<Retry onRetry={onRetry} />}>
        {t('error.offline')} {localize(view.consequence)}
        <details>
          <summary className={styles.summary}>{t('error.details')}</summary>
          {localize(view.what)} {localize(view.remedy)}
        </details>
      </Notice>
    </div>
  );
}

export interface NoticeProps extends ContainerProps {
  readonly kind?: 'neutral' | 'info' | 'warning' | 'danger' | 'success';
  readonly title?: string;
  readonly action?: ReactNode;
  readonly children?: ReactNode;
}
const noticeIcons = { neutral: <Info />, info: <Info />, warning: <TriangleAlert />, danger: <CircleAlert />, success: <CircleCheck /> };

/** An inline message with an icon and an optional action. */
export function Notice({ kind = 'info', title, action, children, gap }: NoticeProps) {
  return (
    <div className={classNames(styles.panel, styles[kind])}>
      {noticeIcons[kind]}
      <div className={styles.panelText}>
        {title !== undefined && <p className={styles.panelTitle}>{title}</p>}
        {children !== undefined && <div>{stacked(children, gap)}</div>}
      </div>
      {action}
    </div>
  );
}

/** Shows each sentence on a line of its own. */
export function LocalizedLines({ lines }: { readonly lines: readonly LocalizedText[] }) {
  const localize = useLocalizedText();
  return (
    <Stack gap={1}>
      {[...new Set(lines.map(localize))].map((line) => (
        <Text key={line}>{line}</Text>
      ))}
    </Stack>
  );
}

/** A notice of several sentences. Without any sentence, it shows nothing. */
export function LinesNotice({ lines, ...notice }: Pick<NoticeProps, 'kind' | 'title'> & { readonly lines: readonly LocalizedText[] }) {
  if (lines.length === 0) return null;
  return (
    <Notice {...notice}>
      <LocalizedLines lines={lines} />
    </Notice>
  );
}

export interface EmptyStateProps {
  readonly icon: ReactNode;
  readonly title: string;
  readonly text: ReactNode;
  readonly action?: ReactNode;
}

/** The placeholder for an empty list. `action` suggests the next step. */
export function EmptyState({ icon, title, text, action }: EmptyStateProps) {
  return (
    <div className={styles.empty} data-empty-state>
      <div className={styles.emptyIcon}>{icon}</div>
      <h2 className={styles.emptyTitle}>{title}</h2>
      <p className={styles.emptyText}>{text}</p>
      {action !== undefined && <div className={styles.emptyAction}>{action}</div>}
    </div>
  );
}

/** Grey placeholder lines, shown while content loads. */
export function Skeleton({ lines = 3 }: { readonly lines?: number }) {
  const t = useTexts('ui');
  return (
    <div role="status" aria-busy="true" aria-label={t('loading')} className={styles.skeleton}>
      {Array.from({ length: lines }, (_, line) => `line${line}`).map((line) => (
        <span key={line} className={styles.skeletonLine} />
      ))}
    </div>
  );
}

export interface QueryProps<T> {
  readonly result: UseQueryResult<T, Error>;
  readonly children: (data: T) => ReactNode;
}

/** Renders a query's data. If the query has no data, the component shows the query's error, or placeholder lines while the query loads. */
export function Query<T>({ result, children }: QueryProps<T>) {
  if (result.data !== undefined) return <>{children(result.data)}</>;
  if (result.error !== null) {
    return (
      <div className={styles.padded}>
        <ErrorPanel error={result.error} onRetry={() => void result.refetch()} />
      </div>
    );
  }
  return <Skeleton lines={4} />;
}

/** The detail pane of an item that is still loading, or that failed to load. */
export function LoadingPane({ result, ...pane }: Omit<DetailPaneProps, 'children'> & { readonly result: UseQueryResult }) {
  return (
    <DetailPane {...pane}>
      <Query result={result}>{() => null}</Query>
    </DetailPane>
  );
}

export interface ProgressBarProps {
  readonly label: string;
  /** A fraction from 0 to 1, or null if the progress is unknown. */
  readonly value: number | null;
  readonly detail?: string | undefined;
}

export function ProgressBar({ label, value, detail }: ProgressBarProps) {
  return (
    <AriaProgressBar className={styles.progress ?? ''} isIndeterminate={value === null} value={(value ?? 0) * 100}>
      {({ percentage, valueText }) => (
        <>
          <span className={styles.progressLine}>
            <Label className={styles.progressLabel ?? ''}>{label}</Label>
            <span className={styles.progressDetail}>
              {detail}
              {value !== null && <span className={styles.percent}>{valueText}</span>}
            </span>
          </span>
          <span className={styles.bar}>
            <span
              className={classNames(styles.fill, value === null && styles.endless)}
              style={value === null ? {} : { translate: `${(percentage ?? 0) - 100}% 0` }}
            />
          </span>
        </>
      )}
    </AriaProgressBar>
  );
}

export interface ProgressStep {
  readonly id: string;
  readonly label: string;
  readonly state: 'done' | 'running' | 'waiting' | 'failed';
  readonly detail?: ReactNode;
}

export function ProgressList({ label, steps }: { readonly label: string; readonly steps: readonly ProgressStep[] }) {
  const t = useTexts('ui');
  return (
    <ol aria-label={label} className={styles.steps}>
      {steps.map((step) => (
        <li key={step.id} className={classNames(styles.step, styles[`step-${step.state}`])}>
          <span role="img" aria-label={t(`step.${step.state}`)} className={styles.mark}>
            {step.state === 'done' && <Check />}
            {step.state === 'running' && <LoaderCircle className={buttonStyles.turning} />}
            {step.state === 'failed' && <X />}
          </span>
          <span className={styles.stepLabel}>{step.label}</span>
          {step.detail !== undefined && <span className={styles.stepDetail}>{step.detail}</span>}
        </li>
      ))}
    </ol>
  );
}

/** Returns a function that translates the id of a task step. An id without a translation is returned unchanged. */
export function useStepText(): (step: string) => string {
  const t = useTexts('steps');
  return (step) => (hasText('steps', step) ? t(step) : step);
}

/** Shows a running task's step, progress and cancel button. If the task fails, the component shows the error instead. */
export function TaskProgress<Name extends ChannelName>({
  task,
  title,
}: {
  readonly task: Pick<Task<Name>, 'channel' | 'running' | 'startedAtMs' | 'error'>;
  readonly title?: string;
}) {
  const t = useTexts('ui');
  const stepText = useStepText();
  const localize = useLocalizedText();
  const running = useRunning(task);
  if (!task.running) {
    const view = task.error && errorViewOf(task.error);
    return view?.code === 'CANCELLED' ? <Cancelled view={view} /> : <ErrorPanel error={task.error} />;
  }
  const { progress } = running;
  const step = progress === null ? t('task.starting') : stepText(progress.step);
  return (
    <div className={styles.task}>
      <div className={styles.taskBar}>
        <ProgressBar
          label={progressLabel(title, step)}
          value={progress?.fraction ?? null}
          detail={progress?.detail === undefined ? undefined : localize(progress.detail)}
        />
      </div>
      {running.task?.cancellable === true && (
        <Button size="small" onPress={running.cancel}>
          {t('dialog.cancel')}
        </Button>
      )}
    </div>
  );
}

/** Badges: small labels for a property or a state. */
import type { ReactNode } from 'react';
import { hasText, useTexts } from '../app/texts.ts';
import styles from './badge.module.css';
import { classNames } from './class-names.ts';

export type Tone = 'neutral' | 'accent' | 'success' | 'warning' | 'danger';

interface BadgeProps {
  readonly children: ReactNode;
  readonly tone?: Tone;
  readonly icon?: ReactNode;
}

export function Badge({ children, tone = 'neutral', icon }: BadgeProps) {
  return (
    <span className={classNames(styles.badge, styles[tone])}>
      {icon}
      {children}
    </span>
  );
}

/** States that are not listed here get the neutral colour. */
const tones: Readonly<Record<string, Tone>> = {
  ready: 'success',
  verified: 'success',
  paid: 'success',
  approved: 'success',
  enrolled: 'success',
  running: 'success',
  reachable: 'success',
  online: 'success',
  receiving: 'success',
  paused: 'warning',
  'used-up': 'warning',
  silent: 'warning',
  full: 'danger',
  restarting: 'warning',
  pending: 'warning',
  sending: 'warning',
  impaired: 'warning',
  'partly-running': 'warning',
  waiting: 'warning',
  offline: 'warning',
  disputed: 'danger',
  revoked: 'danger',
  refused: 'danger',
  failing: 'danger',
  failed: 'danger',
  unreachable: 'danger',
  behind: 'warning',
  alone: 'danger',
  mute: 'danger',
};

/** Shows a state, such as that of a dataset, offer or service, with its translated name and its colour. */
export function StateBadge({ state, tone }: { readonly state: string; readonly tone?: Tone }) {
  const t = useTexts('states');
  return <DotBadge tone={tone ?? tones[state] ?? 'neutral'}>{hasText('states', state) ? t(state) : state}</DotBadge>;
}

/** Shows a state whose name the caller has translated. */
export function DotBadge({ tone, children }: { readonly tone: Tone; readonly children: ReactNode }) {
  return (
    <Badge tone={tone} icon={<span className={styles.dot} />}>
      {children}
    </Badge>
  );
}

/**
 * Explains why a source (a connection to a machine or folder) receives no readings, or cannot use those that it receives.
 * Problems are grouped by their reason, and have buttons that open the matching repair.
 */

import { useState } from 'react';
import { holdsFileBack, keepsMessage } from '../../../core/dataset/readings/readings.ts';
import type { ProblemView, SourceView } from '../../../core/features/sources/operations/sources.ts';
import { machineRoute } from '../../app/item-routes.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, formatCount, LinkButton, Notice, Pager, Row, Text, Time } from '../../ui/index.ts';
import { HealthNotice } from '../listings/health.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import styles from './feeds.module.css';
import { type Repair, RepairDialog } from './repair-dialog.tsx';

/** Returns the error that blocks the source, or null. An open question to the owner does not count as such an error. */
export const failureOf = ({ obstacle }: SourceView) => (obstacle?.code === 'SOURCE_QUESTION' ? null : obstacle);

/** Returns whether a new source only awaits its first readings. */
export const isStarting = ({ series, health, obstacle }: SourceView) => series === 0 && health.cause === 'waiting' && obstacle === null;

export function SourceProblems({ source }: { readonly source: SourceView }) {
  const t = useTexts('repairs');
  const localize = useLocalizedText();
  const language = useLanguage();
  const [repair, setRepair] = useState<Repair | null>(null);
  // Sort by a key that ignores the changing counts and times, so no button moves under the pointer.
  const sorted = source.problems.toSorted((first, second) => keyOf(first).localeCompare(keyOf(second)));
  const byReason = (isOpen: boolean) => [
    ...Map.groupBy(
      sorted.filter((problem) => problem.isOpen === isOpen),
      ({ why }) => localize(why),
    ),
  ];
  const earlier = byReason(false);
  const withoutExample = source.setAside.filter(({ reason }) => !sorted.some(({ why }) => localize(reason).startsWith(localize(why))));
  return (
    <>
      {!isStarting(source) && <HealthNotice health={source.health} error={failureOf(source)} />}
      {byReason(true).map(([why, problems]) => (
        <Notice key={why} kind="warning" title={why}>
          <Problems source={source} problems={problems} onRepair={setRepair} />
        </Notice>
      ))}
      {earlier.length + withoutExample.length > 0 && (
        <Disclosure title={t('setAside')} isOpen={source.series === 0} gap={4}>
          {earlier.map(([why, problems]) => (
            <div key={why}>
              <Text strong>{why}</Text>
              <Problems source={source} problems={problems} onRepair={setRepair} />
            </div>
          ))}
          {withoutExample.map(({ reason, count }) => (
            <p key={localize(reason)}>{`${formatCount(count, language)} × ${localize(reason)}`}</p>
          ))}
        </Disclosure>
      )}
      {repair !== null && <RepairDialog source={source} repair={repair} onClose={() => setRepair(null)} />}
    </>
  );
}

const keyOf = ({ code, series, isStored }: ProblemView) => `${code} ${series} ${isStored}`;

interface ProblemsProps {
  readonly source: SourceView;
  readonly problems: readonly ProblemView[];
  readonly onRepair: (repair: Repair) => void;
}

/** Pages through the problems that have the same reason, one at a time, because a single cause often affects many series. */
function Problems({ source, problems, onRepair }: ProblemsProps) {
  const t = useTexts('repairs');
  const localize = useLocalizedText();
  const language = useLanguage();
  const [chosen, setChosen] = useState(0);
  const offset = Math.min(chosen, problems.length - 1);
  const problem = problems[offset] as ProblemView;
  const { series, example, count, lastMs, isStored, isOpen, isLeftOut, step, action } = problem;
  const repair = repairOf(problem);
  const isFile = problem.code === 'same-stretch';
  const isWaiting = holdsFileBack(problem.code) || keepsMessage(problem.code);
  return (
    <div className={styles.problem}>
      {step !== null && (isOpen || isLeftOut || action === null) && <p>{localize(step)}</p>}
      <div>
        {series !== null && <Text strong>{series}</Text>}
        <Text size="small">
          {t(isStored ? 'count.stored' : isWaiting ? 'count.waiting' : 'count.setAside', {
            readings: formatCount(count, language),
          })}{' '}
          <Time ms={lastMs} />
        </Text>
      </div>
      {example !== null && <samp className={styles.configuration}>{example}</samp>}
      <Row wrap>
        {action === 'pick' && (
          <LinkButton size="small" to={machineRoute(source.name)}>
            {t('pick')}
          </LinkButton>
        )}
        {repair !== null && (
          <Button size="small" onPress={() => onRepair(repair)}>
            {t(repair.kind === 'rule' ? `rule.${source.kind}` : isFile ? 'splitFiles' : repair.kind)}
          </Button>
        )}
        {isFile && (
          <Button size="small" onPress={() => onRepair({ kind: 'replace', problem })}>
            {t('replace')}
          </Button>
        )}
        {(isOpen || isLeftOut) && (
          <Button size="small" kind="quiet" onPress={() => onRepair({ kind: 'keep', problem })}>
            {t('keep')}
          </Button>
        )}
      </Row>
      <Pager label={t('pages', { why: localize(problem.why) })} offset={offset} limit={1} total={problems.length} onOffset={setChosen} />
    </div>
  );
}

function repairOf(problem: ProblemView): Repair | null {
  const { action, series } = problem;
  // Do not offer these repairs again for a closed problem. A second reset would discard the good readings that arrived after the first.
  if (!problem.isOpen && (action === 'reset' || action === 'continue')) return null;
  if (action === 'answer') return { kind: 'split', problem };
  if (problem.code === 'replaced' && action !== null && series !== null) return { kind: 'undo', series };
  if (action === 'rebirth') return { kind: action };
  return action === null || action === 'pick' || series === null ? null : { kind: action, series };
}

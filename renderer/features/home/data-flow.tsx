/** Home's card with the health of sources, feeds and subscriptions. Those that need the user come first. */
import { useState } from 'react';
import type { HealthEntryView } from '../../../core/operations/health.ts';
import { routeOf } from '../../app/places.ts';
import { useApp } from '../../app/state.tsx';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Card, LinkButton, Notice, Row, Time } from '../../ui/index.ts';
import { HealthBadge } from '../listings/health.tsx';
import { setKeepRunning } from '../listings/keep-running.tsx';
import { FlowChart } from './flow-chart.tsx';
import styles from './home.module.css';

const SHOWN_MAX = 5;

function rankOf({ about, health }: HealthEntryView): number {
  if (health.needsAttention) return 0;
  if (health.state !== 'working') return 1;
  return about.kind === 'source' ? 3 : 2;
}

export function DataFlow({ entries }: { readonly entries: readonly HealthEntryView[] }) {
  const t = useTexts('home');
  const ofApp = useTexts('app');
  const { keepRunning } = useApp().settings;
  const [showsAll, setShowsAll] = useState(false);
  if (entries.length === 0) return null;
  const sorted = entries.toSorted((one, other) => rankOf(one) - rankOf(other));
  const shown = showsAll ? sorted : sorted.slice(0, SHOWN_MAX);
  const working = entries.filter(({ health }) => health.state === 'working').length;
  return (
    <>
      {!keepRunning && (
        <Notice kind="warning" action={<Button onPress={() => setKeepRunning(true)}>{ofApp('keepRunning')}</Button>}>
          {ofApp('keepRunning.off')}
        </Notice>
      )}
      <Card title={t('flow')} actions={t('flow.working', { working, all: entries.length })} padded={false}>
        <ul className={styles.list}>
          {shown.map((entry) => (
            <Entry key={`${entry.about.kind} ${entry.about.id}`} {...entry} />
          ))}
          {sorted.length > SHOWN_MAX && (
            <li className={styles.item}>
              <Button kind="quiet" onPress={() => setShowsAll(!showsAll)}>
                {t(showsAll ? 'flow.fewer' : 'flow.all')}
              </Button>
            </li>
          )}
        </ul>
      </Card>
    </>
  );
}

function Entry({ about, name, health }: HealthEntryView) {
  const t = useTexts('home');
  const words = useLocalizedText();
  const isWorking = health.state === 'working';
  return (
    <li className={styles.item}>
      <div className={styles.words}>
        <Row wrap>
          <span className={styles.what}>{name}</span>
          <span className={styles.sentence}>{t(`flow.${about.kind}`)}</span>
          <HealthBadge health={health} />
          {!isWorking && health.sinceMs !== null && (
            <span className={styles.due}>
              {t('flow.since')} <Time ms={health.sinceMs} />
            </span>
          )}
        </Row>
        {!isWorking && <span>{words(health.why)}</span>}
        {health.remedy !== null && <span className={styles.sentence}>{words(health.remedy)}</span>}
      </div>
      {about.kind !== 'source' && <FlowChart subject={{ kind: about.kind, id: about.id }} />}
      <LinkButton to={routeOf(about)}>{t('go.show')}</LinkButton>
    </li>
  );
}

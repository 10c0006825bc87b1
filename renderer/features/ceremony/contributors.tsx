/**
 * Shows who contributed to a network's proving keys, with which proofs are made and checked.
 * A party that made the keys alone could forge proofs, so members make them together in a ceremony.
 */

import { useQuery } from '@tanstack/react-query';
import type { CeremonyView, ContributorView } from '../../../core/platform/operations/network.ts';
import { call, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Badge, ErrorPanel, Hint, ProgressBar, Row, Text } from '../../ui/index.ts';
import styles from '../network/network.module.css';

interface ContributorsProps {
  readonly contributors: readonly ContributorView[];
  /** The contributors to the key for quality tests, which has its own codes. */
  readonly qualityContributors?: readonly ContributorView[] | undefined;
  /** The short fingerprints of the profile's own contributions. */
  readonly mine?: readonly string[];
}

const hasPhaseOne = ({ contributors, qualityContributors = [] }: ContributorsProps) =>
  [...contributors, ...qualityContributors].some(({ phase }) => phase === 1);

/** Returns the key of the text that heads an open ceremony. */
export function titleOf({ isRehearsal, isQuality }: CeremonyView) {
  if (isRehearsal) return 'rehearsal';
  return isQuality ? 'quality.hosted' : 'hosted';
}

export function Contributors(props: ContributorsProps) {
  const t = useTexts('ceremony');
  const { contributors, qualityContributors, mine = [] } = props;
  if (contributors.length === 0) return <Text tone="quiet">{t('nobody')}</Text>;
  const hasPhases = hasPhaseOne(props);
  const list = (listed: readonly ContributorView[]) => (
    <ul className={styles.checks}>
      {listed.map(({ name, code, phase }) => (
        <li key={code}>
          <Row wrap>
            <bdi>{name}</bdi>
            <Text as="span" size="small" tone="quiet" mono>
              {code}
            </Text>
            {hasPhases && <Badge>{t('phase', { phase })}</Badge>}
            {mine.includes(code) && <Badge tone="success">{t('mine')}</Badge>}
          </Row>
        </li>
      ))}
    </ul>
  );
  const hasQuality = qualityContributors?.some(({ phase }) => phase === 2);
  return (
    <div>
      {list(contributors)}
      {qualityContributors && <Text>{t(hasQuality ? 'quality.contributors' : 'quality.nobody')}</Text>}
      {qualityContributors && hasQuality && list(qualityContributors)}
      {hasPhases && <Text>{t('notPublic')}</Text>}
      <Hint>{t('names')}</Hint>
    </div>
  );
}

/** Shows who made the proving keys according to the network file, without verifying the contributions. */
export function Keys(props: ContributorsProps) {
  const t = useTexts('ceremony');
  if (props.contributors.length === 0) return <Text>{t('development')}</Text>;
  return (
    <div>
      <Text>{t(hasPhaseOne(props) ? 'made.phases' : 'made')}</Text>
      <Contributors {...props} />
    </div>
  );
}

/** Like {@link Keys}, but lists the contributors only after this computer has verified their contributions. */
export function CheckedKeys(props: ContributorsProps) {
  // When the proving keys change, so does the list of contributors. The cache key includes that list, so the new keys are checked too.
  const check = useQuery({
    queryKey: ['network.checkKeys', props.contributors, props.qualityContributors],
    queryFn: () => call('network.checkKeys', {}),
    enabled: props.contributors.length > 0,
  });
  if (check.error !== null) return <ErrorPanel error={check.error} compact onRetry={() => void check.refetch()} />;
  return check.isLoading ? <CheckProgress /> : <Keys {...props} />;
}

function CheckProgress() {
  const t = useTexts('ceremony');
  const localize = useLocalizedText();
  const progress = useCall('network.keysProgress', {}, { everyMs: 500 }).data;
  return (
    <ProgressBar
      label={t('checking')}
      value={progress?.fraction ?? null}
      detail={progress?.detail === undefined ? undefined : localize(progress.detail)}
    />
  );
}

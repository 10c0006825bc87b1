/**
 * Shows what has happened in a trade as a timeline. The entries are contract events that the blockchain has recorded, such as the
 * confirmation of an offer. The caller must sort them newest first.
 */
import type { ActivityView } from '../../../core/program/operations/history.ts';
import { hasText, useLanguage, useTexts } from '../../app/texts.ts';
import { Copyable, formatCount, type KeyValue, KeyValueList, Stack, Timeline } from '../../ui/index.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';

const tones: Readonly<Record<string, 'success' | 'danger' | 'warning'>> = {
  OfferVerified: 'success',
  OfferConfirmed: 'success',
  OfferClaimed: 'success',
  OfferRefunded: 'danger',
  OfferRevoked: 'danger',
  GrantRevoked: 'danger',
  OfferExpired: 'warning',
  DeliveryMissing: 'warning',
};

interface ActivityTimelineProps {
  readonly ids?: readonly KeyValue[];
  readonly label: string;
  readonly entries: readonly ActivityView[];
}

/** Renders the timeline. Block numbers, transaction hashes and the extra rows in `ids` appear in a collapsed "Details" section. */
export function ActivityTimeline({ label, entries, ids = [] }: ActivityTimelineProps) {
  const t = useTexts('my-offers');
  const language = useLanguage();
  const newest = entries.map((entry, index) => ({ entry, entryIndex: index }));
  return (
    <Stack>
      <Timeline
        label={label}
        items={newest.map(({ entry, entryIndex }) => {
          const { event, atSeconds, transactionHash, fields } = entry;
          const tone = tones[event];
          return {
            id: `${transactionHash} ${entryIndex}`,
            title: hasText('my-offers', `event.${event}`)
              ? t(`event.${event}`, { ...fields, segment: Number(fields.segmentIndex ?? 0) + 1 })
              : event,
            at: atSeconds,
            ...(tone === undefined ? {} : { tone }),
          };
        })}
      />
      <Disclosure title={t('details')}>
        <KeyValueList
          items={[
            ...ids,
            ...[...new Map(newest.map(({ entry }) => [entry.transactionHash, entry.blockNumber]))].map(([hash, block], index, all) => ({
              label: t('details.transaction', { number: all.length - index, block: formatCount(block, language) }),
              value: <Copyable text={hash} />,
            })),
          ]}
        />
      </Disclosure>
    </Stack>
  );
}

/** Sums up "Who has this data?" in the list, with one line for each kind of reader. */
import { audienceOf, type HoldersView, type HolderView } from '../../../core/program/operations/holders.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Hint, StateBadge, usePersonName } from '../../ui/index.ts';
import { usePriceText } from '../listings/facts.tsx';
import { useIsOffline, useQueue } from '../queue/use-queue.ts';
import styles from './dataset-list.module.css';

const NAMES_SHOWN = 3;

/** Loads the answers for a whole page of datasets. `cellOf` renders the cell of one dataset. */
export function useReach(datasets: readonly DatasetView[]) {
  const t = useTexts('library');
  const datasetIds = datasets.map(({ datasetId }) => datasetId);
  const holders = useCall('dataset.allHolders', { datasetIds });
  const linesOf = useLines();
  const queued = useQueue().entries.filter(({ state }) => state === 'queued');
  const isOffline = useIsOffline();
  const cellOf = (dataset: DatasetView) => {
    const found = holders.data?.[datasetIds.indexOf(dataset.datasetId)];
    if (found === undefined) return null;
    const lines = linesOf(dataset, found);
    const ids = [...found.covered.map(({ datasetId }) => datasetId), ...dataset.offerParts];
    const hasQueuedOffer = isOffline && found.onOffer.some(({ state }) => state === 'none');
    const state =
      dataset.isQueued || hasQueuedOffer || queued.some(({ subject }) => ids.includes(subject)) ? 'queued' : dataset.overallState;
    return (
      <div className={styles.reach}>
        {lines.length === 0 ? <Hint>{t('nowhere')}</Hint> : [...new Set(lines)].map((line) => <p key={line}>{line}</p>)}
        {state !== 'imported' && <StateBadge state={state} />}
      </div>
    );
  };
  return { cellOf, error: holders.error };
}

/** Whether a trade holds less than the dataset: a part, or an earlier version with fewer columns or a shorter period. */
function isPartOf(whole: DatasetView, { partName, columns, period }: HolderView): boolean {
  const isShorter = period && whole.period && (period.firstMs > whole.period.firstMs || period.lastMs < whole.period.lastMs);
  return (
    partName !== null ||
    isShorter === true ||
    (columns !== null && columns.length < whole.columns.filter(({ type }) => type !== 'time').length)
  );
}

function useLines(): (dataset: DatasetView, holders: HoldersView) => string[] {
  const t = useTexts('shares');
  const ofLibrary = useTexts('library');
  const priceOf = usePriceText();
  const nameOf = usePersonName();
  return (dataset, { recipients, onOffer, unsold, disclosed }) => {
    const marked = (text: string, holders: readonly HolderView[]) =>
      holders.every((holder) => isPartOf(dataset, holder)) ? ofLibrary('part-only', { text }) : text;
    const line = (key: string, holders: readonly HolderView[]) => {
      const all = [...new Set(holders.flatMap(({ member, title }) => (member === null ? (title ?? []) : nameOf(member, 'consumer'))))];
      const shown = all.slice(0, NAMES_SHOWN).join(', ');
      const names = all.length > NAMES_SHOWN ? t('access.more', { shown, more: all.length - NAMES_SHOWN }) : shown;
      return all.length === 0 ? [] : [marked(t(key, { names }), holders)];
    };
    const listings = onOffer.filter(({ admits }) => admits !== undefined);
    return [
      ...listings.map((listing) => marked(t(`access.${listing.admits}`, { price: priceOf(listing.price ?? '0') }), [listing])),
      ...line(
        'access.offered',
        onOffer.filter(({ admits, state }) => admits === undefined && state !== 'none'),
      ),
      ...line('access.buyers', recipients),
      ...line('access.unsold', unsold),
      ...disclosed.map((each) => ofLibrary(`sees.${audienceOf(each)}`)),
      ...disclosed.flatMap(({ preview }) => (preview ? ofLibrary(`sees.${preview}`) : [])),
      ...(dataset.isFromSource ? [ofLibrary('sees.feeds')] : []),
    ];
  };
}

/** The buttons Sell and Share of a dataset. If the viewer shows only some of the data, they ask whether to take everything or that view. */
import { Share2, Tag } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, type ButtonKind, MenuButton } from '../../ui/index.ts';
import { NewPart } from '../parts/make-part.tsx';
import { emptyPartDraft, typedTime, zoneOfDataset } from '../parts/part-draft.ts';
import { ShareDataset } from '../shares/share-dialog.tsx';
import type { PartialView, ViewForSale } from '../viewer/viewer.tsx';

interface SellAndShareProps {
  readonly dataset: DatasetView;
  /** Null if the viewer is closed, or shows everything. Also null while the zone is unknown, because setting it moves the times. */
  readonly view: PartialView | null;
  readonly sellKind: ButtonKind;
}

export function SellAndShare({ dataset, view, sellKind }: SellAndShareProps) {
  const t = useTexts('holders');
  const ofListings = useTexts('listings');
  const ofShares = useTexts('shares');
  const language = useLanguage();
  const [, navigate] = useLocation();
  const [startsSharing] = useRoute('/datasets/:datasetId/share');
  const [dialog, setDialog] = useState<{ action: 'sell' | 'share'; view?: ViewForSale } | null>(startsSharing ? { action: 'share' } : null);
  const close = () => setDialog(null);

  const button = (action: 'sell' | 'share', label: string, look: { icon: ReactNode; kind?: ButtonKind }, takeAll: () => void) => {
    if (view === null)
      return (
        <Button {...look} onPress={takeAll}>
          {label}
        </Button>
      );
    const items = [
      { label: t('take.all'), detail: t('take.all-detail'), onAction: takeAll },
      { label: t('take.view'), detail: view.description, onAction: () => setDialog({ action, view }) },
    ];
    return <MenuButton label={label} {...look} items={items} />;
  };

  const columns = dialog?.view?.series.map(({ id }) => Number(id));
  const range = dialog?.view?.hasAllRows ? undefined : dialog?.view?.range;
  const typed = (ms: number | undefined) => (ms === undefined ? '' : typedTime(ms, zoneOfDataset(dataset), language));
  const part = { ...emptyPartDraft, columns: columns ?? [], from: typed(range?.from), before: typed(range?.to) };
  return (
    <>
      {!dataset.sealed &&
        button('sell', ofListings('sell'), { icon: <Tag />, kind: sellKind }, () => navigate(`/datasets/${dataset.datasetId}/sell`))}
      {button('share', ofShares('share'), { icon: <Share2 /> }, () => setDialog({ action: 'share' }))}
      {dialog?.action === 'sell' && <NewPart dataset={dataset} forSale={part} onClose={close} />}
      {dialog?.action === 'share' && <ShareDataset dataset={dataset} {...(columns && { columns })} range={range} onClose={close} />}
    </>
  );
}

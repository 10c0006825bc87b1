/**
 * The checkbox with which an owner lets a dataset keep selling while the app is locked.
 * This needs consent, because the dataset is then copied to the profile's delegate, a background process with its own key and account.
 */
import { type ReactNode, useState } from 'react';
import { DELEGATE_FEE_RESERVE, saleDeposits } from '../../../core/features/listings/operations/listings.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Checkbox, usePriceText } from '../../ui/index.ts';
import { weiOf } from './typed.ts';

/** The box is not ticked by default. `field` takes the price as the owner has typed it. */
export function useKeepSelling({ owner }: Pick<DatasetView, 'owner'>): { field(price: string): ReactNode; readonly isWanted: boolean } {
  const first = useCall('identity.get', {}).data?.pseudonyms[0]?.address;
  const [isWanted, choose] = useState(false);
  return { field: (price) => <KeepSelling isWanted={isWanted} isFirst={first === owner} price={price} onChange={choose} />, isWanted };
}

interface FieldProps {
  readonly isWanted: boolean;
  /** Everybody can link the delegate to the profile's first pseudonym, so it could expose the owner of a dataset under another one. */
  readonly isFirst: boolean;
  readonly price: string;
  readonly onChange: (isWanted: boolean) => void;
}

/** A form with a price wraps this field in `UsesCoins`, so even an owner who has never used coins reads that coins are set aside. */
function KeepSelling({ isWanted, isFirst, price, onChange }: FieldProps) {
  const t = useTexts('listings');
  const language = useLanguage();
  const priceText = usePriceText();
  const setAside = DELEGATE_FEE_RESERVE + saleDeposits(BigInt(weiOf(price, language) ?? 0));
  const { settings, collecting } = useApp();
  const consequences = [
    t('keepSelling.on', { amount: priceText(String(setAside)) }),
    ...(isFirst ? [] : [t('keepSelling.linked')]),
    ...(settings.keepRunning || collecting.running === null ? [] : [t('keepSelling.others')]),
  ];
  return (
    <Checkbox isSelected={isWanted} onChange={onChange} help={isWanted ? consequences.join(' ') : t('keepSelling.off')}>
      {t('keepSelling')}
    </Checkbox>
  );
}

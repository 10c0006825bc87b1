/** The owner's consent that the profile's delegate sells its own copy of a dataset, also while the app is locked. */
import { type ReactNode, useState } from 'react';
import type { DatasetView } from '../../../core/operations/datasets.ts';
import { useCall } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { useTexts } from '../../app/texts.ts';
import { Checkbox } from '../../ui/index.ts';

/** Suggests yes, unless the dataset has a further pseudonym: everybody can link the delegate to the first one. */
export function useKeepSelling({ owner }: Pick<DatasetView, 'owner'>): { readonly field: ReactNode; readonly isWanted: boolean } {
  const first = useCall('identity.get', {}).data?.pseudonyms[0]?.address;
  const [chosen, choose] = useState<boolean | null>(null);
  const isWanted = chosen ?? first === owner;
  return { field: <KeepSelling isWanted={isWanted} isFirst={first === owner} onChange={choose} />, isWanted };
}

interface FieldProps {
  readonly isWanted: boolean;
  readonly isFirst: boolean;
  readonly onChange: (isWanted: boolean) => void;
}

/** A form with a price puts this field inside `UsesCoins`, so that a first seller reads which coins are set aside. */
function KeepSelling({ isWanted, isFirst, onChange }: FieldProps) {
  const t = useTexts('listings');
  const { settings, collecting } = useApp();
  const consequences = [
    t('keepSelling.on'),
    ...(isFirst ? [] : [t('keepSelling.linked')]),
    ...(settings.keepRunning || collecting.running === null ? [] : [t('keepSelling.others')]),
  ];
  return (
    <Checkbox isSelected={isWanted} onChange={onChange} help={isWanted ? consequences.join(' ') : t('keepSelling.off')}>
      {t('keepSelling')}
    </Checkbox>
  );
}

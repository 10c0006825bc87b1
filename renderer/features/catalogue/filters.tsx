/** The catalogue's filters by quantity, period, price and quality tests, and the dialog that opens a link. */
import { Link2 } from 'lucide-react';
import { useState } from 'react';
import { readTime } from '../../../core/dataset/typed/times.ts';
import { call } from '../../api/client.ts';
import { listingRoute } from '../../app/item-routes.ts';
import { useNextScreen } from '../../app/next-screen.ts';
import { hasText, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, Select, TextField } from '../../ui/index.ts';
import { CoinsField, Fields, useProblem } from '../listings/fields.tsx';
import { weiOf } from '../listings/typed.ts';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { DecisionDialog } from './decision-dialog.tsx';

const ANY = '*';
export const noFilters = { quantity: ANY, from: '', to: '', priceMax: '', alive: false };
type Typed = typeof noFilters;

/** Converts the typed fields to the filters of `listing.search`. Invalid fields are ignored here, and show their errors in the form. */
export function filtersOf({ quantity, priceMax, alive, ...days }: Typed, language: string) {
  const from = readTime(days.from);
  const to = readTime(days.to);
  const wei = weiOf(priceMax, language);
  return {
    ...(quantity !== ANY && { quantity }),
    ...(from.ok && { from: from.value.text.slice(0, 10) }),
    ...(to.ok && { to: to.value.text.slice(0, 10) }),
    ...(wei !== null && { priceMax: wei }),
    ...(alive && { alive }),
  };
}

interface FiltersProps {
  readonly typed: Typed;
  readonly quantities: readonly string[];
  readonly onChange: (typed: Typed) => void;
}

export function Filters({ typed, quantities, onChange }: FiltersProps) {
  const t = useTexts('listings');
  const problemOf = useProblem();
  const field = (name: Exclude<keyof Typed, 'alive'>) => ({
    label: t(`filter.${name}`),
    value: typed[name],
    onChange: (value: string) => onChange({ ...typed, [name]: value }),
  });
  const used = (Object.keys(typed) as (keyof Typed)[]).filter((name) => typed[name] !== noFilters[name]).length;
  const options = [...new Set([ANY, ...quantities, typed.quantity])].map((id) => ({
    id,
    label: id === ANY ? t('filter.any') : hasText('listings', `quantity.${id}`) ? t(`quantity.${id}`) : id,
  }));
  return (
    <Disclosure title={used === 0 ? t('filters') : `${t('filters')} (${used})`} gap={3}>
      <Fields narrow>
        <Select {...field('quantity')} options={options} />
        <CoinsField {...field('priceMax')} />
        {(['from', 'to'] as const).map((name) => (
          <TextField key={name} {...field(name)} placeholder={t('filter.day')} problem={problemOf(readTime(typed[name]), 'day')} />
        ))}
      </Fields>
      <Checkbox isSelected={typed.alive} onChange={(alive) => onChange({ ...typed, alive })}>
        {t('filter.alive')}
      </Checkbox>
    </Disclosure>
  );
}

export function OpenLink() {
  const t = useTexts('listings');
  const openNext = useNextScreen();
  const [typed, setTyped] = useState<string | null>(null);
  const listing = typed?.trim() ?? '';
  const open = async () => {
    await call('listing.get', { listing });
    openNext(listingRoute(listing));
  };
  return (
    <>
      <Button kind="quiet" icon={<Link2 />} onPress={() => setTyped('')}>
        {t('link.open')}
      </Button>
      {typed !== null && (
        <DecisionDialog
          title={t('link.open')}
          confirmLabel={t('link.show')}
          onConfirm={listing === '' ? null : open}
          onClose={() => setTyped(null)}
        >
          <TextField
            label={t('link')}
            value={typed}
            onChange={setTyped}
            placeholder="vouchsafe://listing/…"
            maxLength={400}
            help={t('link.help')}
            autoFocus
          />
        </DecisionDialog>
      )}
    </>
  );
}

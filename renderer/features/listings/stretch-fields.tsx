/** The "from" and "to" fields with which the user enters a time range, and their validation. */
import type { Zone } from '../../../core/dataset/import/time/zones.ts';
import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';
import { useProblem } from './fields.tsx';
import { computerZone, endOf, readBeginning, readEnd } from './typed.ts';

export interface Stretch {
  readonly from: string;
  readonly to: string;
}

/** Parses the two fields. Returns null if a time is invalid, or if the end is not after the start. */
export function rangeOf({ from, to }: Stretch, zone = computerZone()) {
  const start = readBeginning(from, zone);
  const toMs = endOf(to, zone);
  return start.ok && toMs !== null && start.value.atMs < toMs ? { fromMs: start.value.atMs, toMs } : null;
}

interface StretchFieldsProps {
  readonly stretch: Stretch;
  readonly zone?: Zone;
  readonly isZoneUnknown?: boolean;
  readonly onChange: (changed: Partial<Stretch>) => void;
}

export function StretchFields({ stretch, zone = computerZone(), isZoneUnknown = false, onChange }: StretchFieldsProps) {
  const t = useTexts('feeds');
  const problemOf = useProblem();
  const { from, to } = stretch;
  const start = readBeginning(from, zone);
  const end = readEnd(to, zone);
  return (
    <>
      <TextField
        label={t('dataset.from')}
        value={from}
        onChange={(typed) => onChange({ from: typed })}
        help={t(isZoneUnknown ? 'dataset.from.help-as-written' : 'dataset.from.help', { zone: zone.place })}
        problem={problemOf(start, 'day')}
      />
      <TextField
        label={t('dataset.to')}
        value={to}
        onChange={(typed) => onChange({ to: typed })}
        help={t('dataset.to.help')}
        problem={start.ok && end.ok && rangeOf(stretch, zone) === null ? t('dataset.to.early') : problemOf(end, 'day')}
      />
    </>
  );
}

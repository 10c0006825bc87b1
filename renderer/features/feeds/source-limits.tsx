/** The dialog in which an owner limits the age and the size of a source's stored readings. */
import { useState } from 'react';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { call } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Notice, TextField } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';

const MEGABYTE = 1e6;
const isCount = (typed: string) => /^[1-9]\d*$/.test(typed);

export function SourceLimits({ source, onClose }: { readonly source: SourceView; readonly onClose: () => void }) {
  const t = useTexts('repairs');
  const [days, setDays] = useState(String(source.keepDays ?? ''));
  const [megabytes, setMegabytes] = useState(String(Math.ceil(source.keepBytes / MEGABYTE)));
  const keepDays = days === '' ? null : Number(days);
  const keepBytes = Number(megabytes) * MEGABYTE;
  const hasValidDays = days === '' || isCount(days);
  const isValid = hasValidDays && isCount(megabytes);
  const isStricter = keepBytes < source.keepBytes || (keepDays ?? Infinity) < (source.keepDays ?? Infinity);
  const save = () => call('source.change', { name: source.name, keepDays, keepBytes });
  return (
    <DecisionDialog title={t('limits')} confirmLabel={t('limits.confirm')} onConfirm={isValid ? save : null} onClose={onClose}>
      <TextField
        label={t('limits.megabytes')}
        value={megabytes}
        maxLength={7}
        onChange={(text) => setMegabytes(text.trim())}
        problem={isCount(megabytes) ? null : t('limits.invalid')}
      />
      <TextField
        label={t('limits.days')}
        help={t('limits.days.help')}
        value={days}
        maxLength={4}
        onChange={(text) => setDays(text.trim())}
        problem={hasValidDays ? null : t('limits.invalid')}
      />
      {isValid && isStricter && <Notice kind="warning">{t('limits.stricter')}</Notice>}
    </DecisionDialog>
  );
}

/** The button that saves a financial statement as CSV or as printable HTML. */
import { Download, Printer, Sheet } from 'lucide-react';
import type { StatementView } from '../../electron/views.ts';
import { useAction } from '../api/client.ts';
import { useLanguage, useTexts } from '../app/texts.ts';
import { Button, type ButtonKind } from './button.tsx';
import { Menu, toast, toastError } from './overlays.tsx';

type Statement = Omit<StatementView, 'language'>;

export function SaveStatement({
  statement,
  kind = 'secondary',
  totalsLabel,
}: {
  /** A function loads a long statement only when the user saves it. */
  readonly statement: Statement | (() => Promise<Statement>);
  readonly kind?: ButtonKind;
  /** The name of a further choice, which saves the statement's summary as CSV. */
  readonly totalsLabel?: string;
}) {
  const t = useTexts('ui');
  const language = useLanguage();
  const saving = useAction('file.saveStatement');
  const save = (format: 'csv' | 'html', isTotals = false) =>
    Promise.resolve(typeof statement === 'function' ? statement() : statement)
      .then((loaded) => saving.run({ format, statement: { ...loaded, ...(isTotals && loaded.summary), language } }))
      .then(({ path }) => {
        if (path !== null) toast({ kind: 'success', text: t(`statement.saved-${format}`, { path }) });
      }, toastError);
  return (
    <Menu
      label={t('statement.save')}
      trigger={
        <Button kind={kind} icon={<Download />} busy={saving.running}>
          {t('statement.save')}
        </Button>
      }
      items={[
        { id: 'csv', label: t('statement.csv'), icon: <Sheet />, onAction: () => void save('csv') },
        ...(totalsLabel ? [{ id: 'totals', label: totalsLabel, icon: <Sheet />, onAction: () => void save('csv', true) }] : []),
        { id: 'html', label: t('statement.html'), icon: <Printer />, onAction: () => void save('html') },
      ]}
    />
  );
}

/** The button that saves a financial statement as PDF, CSV or printable HTML. */
import { Download, FileText, Printer, Sheet } from 'lucide-react';
import type { StatementView } from '../../electron/views.ts';
import { useAction } from '../api/client.ts';
import { useLanguage, useTexts } from '../app/texts.ts';
import { Button, type ButtonKind } from './button.tsx';
import { Menu, toast, toastError } from './overlays.tsx';

type Statement = Omit<StatementView, 'language'>;

export function SaveStatement({
  statement,
  kind = 'secondary',
  label,
  totals,
}: {
  /** A function loads a long statement only when the user saves it. */
  readonly statement: Statement | (() => Promise<Statement>);
  readonly kind?: ButtonKind;
  /** The button's name, if the file is not a statement for bookkeeping. */
  readonly label?: string;
  /** A further choice, which saves another table as CSV. */
  readonly totals?: { readonly label: string; readonly statement: () => Promise<Statement> };
}) {
  const t = useTexts('ui');
  const language = useLanguage();
  const saving = useAction('file.saveStatement');
  const save = (format: 'csv' | 'html' | 'pdf', chosen = statement) =>
    Promise.resolve(typeof chosen === 'function' ? chosen() : chosen)
      // A PDF has one line for each feed. The single trades could fill a thousand pages.
      .then((loaded) => (format === 'pdf' && loaded.letter ? { ...loaded, rows: [] } : loaded))
      .then((loaded) => saving.run({ format, statement: { ...loaded, language } }))
      .then(({ path }) => {
        if (path !== null) toast({ kind: 'success', text: t(format === 'html' ? 'statement.saved-html' : 'statement.saved', { path }) });
      }, toastError);
  return (
    <Menu
      label={label ?? t('statement.save')}
      trigger={
        <Button kind={kind} icon={<Download />} busy={saving.running}>
          {label ?? t('statement.save')}
        </Button>
      }
      items={[
        { id: 'pdf', label: t('statement.pdf'), icon: <FileText />, onAction: () => void save('pdf') },
        { id: 'csv', label: t('statement.csv'), icon: <Sheet />, onAction: () => void save('csv') },
        ...(totals ? [{ id: 'totals', label: totals.label, icon: <Sheet />, onAction: () => void save('csv', totals.statement) }] : []),
        { id: 'html', label: t('statement.html'), icon: <Printer />, onAction: () => void save('html') },
      ]}
    />
  );
}

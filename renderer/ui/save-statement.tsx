/** The button that saves a financial statement as PDF, CSV or printable HTML. */
import { useMutation } from '@tanstack/react-query';
import { Download, FileText, Printer, Sheet } from 'lucide-react';
import type { StatementView } from '../../electron/views.ts';
import { call } from '../api/client.ts';
import { useLanguage, useTexts } from '../app/texts.ts';
import type { ButtonKind } from './button.tsx';
import { MenuButton, toast, toastError } from './overlays.tsx';

type Statement = Omit<StatementView, 'language'>;
type Source = Statement | (() => Promise<Statement>);
type Format = 'csv' | 'html' | 'pdf';

interface SaveStatementProps {
  /** The statement, or a function that loads it. Pass a function for a long statement, so it is loaded only when the user saves it. */
  readonly statement: Source;
  readonly kind?: ButtonKind;
  /** The button's name, if the file is not a statement for bookkeeping. */
  readonly label?: string;
  /** A further choice, which saves another table as CSV. */
  readonly totals?: { readonly label: string; readonly statement: () => Promise<Statement> };
}

export function SaveStatement({ statement, kind = 'secondary', label, totals }: SaveStatementProps) {
  const t = useTexts('ui');
  const language = useLanguage();
  const saving = useMutation({
    async mutationFn({ format, chosen }: { format: Format; chosen: Source }) {
      const loaded = typeof chosen === 'function' ? await chosen() : chosen;
      // If the statement has a letter, its PDF shows only the summary with one line per feed.
      // The individual trades could fill a thousand pages.
      const rows = format === 'pdf' && loaded.letter ? [] : loaded.rows;
      const { path } = await call('file.saveStatement', { format, statement: { ...loaded, rows, language } });
      if (path !== null) toast({ kind: 'success', text: t(format === 'html' ? 'statement.saved-html' : 'statement.saved', { path }) });
    },
    onError: toastError,
  });
  const save = (format: Format, chosen = statement) => saving.mutate({ format, chosen });
  return (
    <MenuButton
      label={label ?? t('statement.save')}
      kind={kind}
      icon={<Download />}
      busy={saving.isPending}
      items={[
        { id: 'pdf', label: t('statement.pdf'), icon: <FileText />, onAction: () => save('pdf') },
        { id: 'csv', label: t('statement.csv'), icon: <Sheet />, onAction: () => save('csv') },
        totals && { id: 'totals', label: totals.label, icon: <Sheet />, onAction: () => save('csv', totals.statement) },
        { id: 'html', label: t('statement.html'), icon: <Printer />, onAction: () => save('html') },
      ]}
    />
  );
}

/**
 * Shows the built-in manual in a dialog above the current screen.
 * Opening the help therefore keeps a half-filled form, and also works while the app is locked.
 */
import { CircleHelp } from 'lucide-react';
import { createContext, lazy, type ReactNode, Suspense, useContext, useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import { useEvent } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Dialog, ExplainError, Skeleton, toastError } from '../../ui/index.ts';
import type { HelpLocation, HelpSection } from './pages.ts';
import { searchHelp } from './search.ts';
import { errorReference, helpForRoute } from './start-pages.ts';

const Reader = lazy(() => import('./reader.tsx'));
const OpenHelp = createContext<(target?: HelpLocation) => void>(() => undefined);

/** Returns a function that opens the help, by default at the page for the current screen. */
export function useHelp() {
  return useContext(OpenHelp);
}

export function Help({ children }: { readonly children: ReactNode }) {
  const t = useTexts('help');
  // `count` starts a new reader for each opening, even if the dialog is already open.
  const [opened, setOpened] = useState<{ readonly helpLocation: HelpLocation; readonly count: number } | null>(null);
  const [route] = useLocation();
  const open = (target: HelpLocation = helpForRoute(route)) =>
    setOpened((before) => ({ helpLocation: target, count: (before?.count ?? 0) + 1 }));
  useEvent('app.help', ({ page }) => open(page === undefined ? undefined : { page }));
  return (
    <OpenHelp value={open}>
      <ExplainError value={(code) => open({ page: errorReference, anchor: code.toLowerCase() })}>{children}</ExplainError>
      <Dialog isOpen={opened !== null} onClose={() => setOpened(null)} title={t('title')} size="full">
        <Suspense fallback={<Skeleton lines={5} />}>
          {opened !== null && <Reader key={opened.count} start={opened.helpLocation} />}
        </Suspense>
      </Dialog>
    </OpenHelp>
  );
}

/** Returns the palette's entries for the sections whose titles match. With `inText`, sections whose text matches follow them. */
export function useHelpEntries(search: string, inText: boolean) {
  const t = useTexts('help');
  const open = useHelp();
  const [sections, setSections] = useState<readonly HelpSection[] | null>(null);
  useEffect(() => {
    import('./pages.ts').then(
      (pages) => setSections(pages.sections()),
      (error: unknown) => {
        toastError(error);
        setSections([]);
      },
    );
  }, []);
  const entries = searchHelp(sections ?? [], search, t, inText).map((section) => ({
    ...(section.heading === null ? { label: t(section.page) } : { label: section.heading, detail: t(section.page) }),
    icon: CircleHelp,
    to: () => open(section),
  }));
  return { entries, isLoading: sections === null };
}

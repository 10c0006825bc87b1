/** Opens the help in a dialog. It lies above every screen, so it keeps a half-filled form, and also works while the app is locked. */
import { CircleHelp } from 'lucide-react';
import { createContext, lazy, type ReactNode, Suspense, useContext, useEffect, useState } from 'react';
import { useEvent } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Dialog, matches, Skeleton, toastError } from '../../ui/index.ts';
import type { HelpPlace, HelpSection } from './pages.ts';

const Reader = lazy(() => import('./reader.tsx'));
const OpenHelp = createContext<(place: HelpPlace) => void>(() => undefined);

/** Returns a function that opens the help. */
export function useHelp() {
  return useContext(OpenHelp);
}

export function Help({ children }: { readonly children: ReactNode }) {
  const t = useTexts('help');
  // `count` starts a new reader for each opening, even if the dialog is already open.
  const [opened, setOpened] = useState<{ readonly place: HelpPlace; readonly count: number } | null>(null);
  const open = (place: HelpPlace) => setOpened((before) => ({ place, count: (before?.count ?? 0) + 1 }));
  useEvent('app.help', open);
  return (
    <OpenHelp value={open}>
      {children}
      <Dialog isOpen={opened !== null} onClose={() => setOpened(null)} title={t('title')} size="full">
        <Suspense fallback={<Skeleton lines={5} />}>{opened !== null && <Reader key={opened.count} start={opened.place} />}</Suspense>
      </Dialog>
    </OpenHelp>
  );
}

/** Returns the palette's entries for the sections whose titles match. With `inText`, sections whose text matches follow them. */
export function useHelpEntries(search: string, inText: boolean) {
  const t = useTexts('help');
  const open = useHelp();
  const [sections, setSections] = useState<readonly HelpSection[]>([]);
  useEffect(() => void import('./pages.ts').then((pages) => setSections(pages.sections()), toastError), []);
  const byTitle = sections.filter(({ page, heading }) =>
    heading === null ? matches(search, t(page), t('title'), t('folder.manual')) : matches(search, heading),
  );
  const byText = inText ? sections.filter(({ text }) => matches(search, text)) : [];
  return [...new Set([...byTitle, ...byText])].map((section) => ({
    ...(section.heading === null ? { label: t(section.page) } : { label: section.heading, detail: t(section.page) }),
    icon: CircleHelp,
    to: () => open(section),
  }));
}

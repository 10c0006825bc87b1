/** The results of the help's search field. They replace the open page until the user chooses one. */
import { useMemo } from 'react';
import { Link } from 'react-aria-components';
import { useTexts } from '../../app/texts.ts';
import styles from './help.module.css';
import { type HelpLocation, sections } from './pages.ts';
import { searchHelp } from './search.ts';

const SHOWN_MAX = 50;

export function SearchResults({ search, onFollow }: { readonly search: string; readonly onFollow: (helpLocation: HelpLocation) => void }) {
  const t = useTexts('help');
  const all = useMemo(sections, []);
  const found = searchHelp(all, search, t, true).slice(0, SHOWN_MAX);
  return (
    <section aria-label={t('results')} className={styles.page}>
      {found.length === 0 && <p role="status">{t('results.none')}</p>}
      {found.map((section) => (
        <p key={all.indexOf(section)}>
          <Link onPress={() => onFollow(section)}>{section.heading ?? t(section.page)}</Link>
          {section.heading !== null && ` · ${t(section.page)}`}
        </p>
      ))}
    </section>
  );
}

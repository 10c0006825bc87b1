/** Shows the open page of the help beside the list of pages. Only titles are translated, because a second manual would fall behind. */
import { ArrowLeft } from 'lucide-react';
import { useEffect, useMemo, useRef, useState } from 'react';
import { Link } from 'react-aria-components';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, SearchField } from '../../ui/index.ts';
import styles from './help.module.css';
import { Markdown } from './markdown.tsx';
import { type HelpLocation, pagesIn, sections } from './pages.ts';
import { searchHelp } from './search.ts';

export default function Reader({ start }: { readonly start: HelpLocation }) {
  const t = useTexts('help');
  const language = useLanguage();
  const [visited, setVisited] = useState<readonly HelpLocation[]>([]);
  const current = visited.at(-1) ?? start;
  const [query, setQuery] = useState('');
  const search = query.trim();
  const show = (history: readonly HelpLocation[]) => {
    setQuery('');
    setVisited(history);
  };
  const follow = (next: HelpLocation) => show([...visited, next]);
  const article = useRef<HTMLElement>(null);
  useEffect(() => {
    const headings = [...(article.current?.querySelectorAll<HTMLElement>('[data-anchor]') ?? [])];
    const heading = headings.find(({ dataset }) => dataset.anchor === current.anchor) ?? headings[0];
    heading?.focus({ preventScroll: true });
    heading?.scrollIntoView();
  }, [current]);
  return (
    <div className={styles.reader}>
      <div className={styles.main}>
        <div className={styles.bar}>
          {visited.length > 0 && (
            <Button icon={<ArrowLeft />} repeats onPress={() => show(visited.slice(0, -1))}>
              {t('back')}
            </Button>
          )}
          <SearchField label={t('search')} value={query} onChange={setQuery} />
          {language !== 'en' && <p>{t('english')}</p>}
        </div>
        {search !== '' && <SearchResults search={search} onFollow={follow} />}
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll a page that has no links. */}
        <article ref={article} lang="en" tabIndex={0} hidden={search !== ''} className={styles.page}>
          <Markdown key={current.page} page={current.page} onFollow={follow} />
        </article>
      </div>
      <nav aria-label={t('pages')} className={styles.pages}>
        {(['manual', 'operate'] as const).map((folder) => (
          <div key={folder}>
            <h3 className={styles.folder}>{t(`folder.${folder}`)}</h3>
            {pagesIn(folder).map((page) => (
              <Link key={page} onPress={() => follow({ page })} {...(page === current.page && { 'aria-current': 'page' })}>
                {t(page)}
              </Link>
            ))}
          </div>
        ))}
      </nav>
    </div>
  );
}

const SHOWN_MAX = 50;

/** The results of the help's search field. They replace the open page until the user chooses one. */
function SearchResults({ search, onFollow }: { readonly search: string; readonly onFollow: (helpLocation: HelpLocation) => void }) {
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

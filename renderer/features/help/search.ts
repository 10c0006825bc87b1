/** Searches the help, both for its own search field and for the palette. */
import { translateTerm } from './german-terms.ts';
import type { HelpSection } from './pages.ts';
import { errorReference } from './start-pages.ts';

/**
 * Returns the sections that contain each word of `search`, or its English translation. `t` returns the texts of help.json.
 * Matches in titles come first. With `inText`, matches in the text follow them.
 * The many error codes come last, unless the search is exactly one code.
 */
export function searchHelp(sections: readonly HelpSection[], search: string, t: (key: string) => string, inText: boolean): HelpSection[] {
  const terms = search
    .toLowerCase()
    .split(/\s+/)
    .map((word) => [word, ...translateTerm(word)]);
  const matches = (text: string) => {
    const lowerCase = text.toLowerCase();
    return terms.every((spellings) => spellings.some((spelling) => lowerCase.includes(spelling)));
  };
  const byTitle = sections.filter(({ page, heading }) => matches(heading ?? `${t(page)} ${t('title')} ${t('folder.manual')}`));
  const byText = inText ? sections.filter(({ text }) => matches(text)) : [];
  const rank = ({ page, heading }: HelpSection) => {
    if (page !== errorReference || heading === null) return 1;
    return heading === search.toUpperCase() && search.includes('_') ? 0 : 2;
  };
  return [...new Set([...byTitle, ...byText])].sort((left, right) => rank(left) - rank(right));
}

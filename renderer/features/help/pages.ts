/** The documentation, bundled into the window, so that the help needs no internet. A page's name is its path in the project. */
import { lexer, type Token } from 'marked';
import { errorReference } from './start-pages.ts';

export interface HelpLocation {
  readonly page: string;
  readonly anchor?: string;
}

const byName = (files: Record<string, string>) =>
  new Map(Object.entries(files).map(([path, file]) => [path.replace('../../../', ''), file]));
const sources = byName(
  import.meta.glob<string>(['../../../docs/**/*.md', '../../../{CHANGELOG,README,SECURITY}.md'], {
    query: '?raw',
    import: 'default',
    eager: true,
  }),
);
const pictures = byName(import.meta.glob<string>('../../../docs/pictures/*.{png,svg}', { query: '?url', import: 'default', eager: true }));

/**
 * The pages in one folder of docs, in the order in which docs/README.md links to them.
 * The error reference counts as part of the manual, and the changelog as part of the operator's guide.
 */
export function pagesIn(folder: 'manual' | 'operate'): string[] {
  const position = (page: string) => sources.get('docs/README.md')?.indexOf(`(${page.slice('docs/'.length)})`) ?? 0;
  const pages = [...sources.keys()]
    .filter((page) => page.startsWith(`docs/${folder}/`))
    .sort((left, right) => position(left) - position(right));
  return [...pages, folder === 'manual' ? errorReference : 'CHANGELOG.md'];
}

export function tokensOf(page: string): Token[] {
  return lexer(sources.get(page) ?? '');
}

/** Returns the anchor that GitHub gives to a heading, so that the same links work there and here. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\d _-]/gu, '')
    .replaceAll(' ', '-');
}

function resolve(page: string, href: string): HelpLocation {
  const { pathname, hash } = new URL(href, `file:///${page}`);
  return { page: pathname.slice(1), ...(hash !== '' && { anchor: hash.slice(1) }) };
}

/** Returns where a link on `page` leads, or undefined if it leads to something that is not bundled, such as a web site. */
export function targetOf(page: string, href: string): HelpLocation | undefined {
  if (URL.canParse(href)) return undefined;
  const target = resolve(page, href);
  return sources.has(target.page) ? target : undefined;
}

/** Returns the address of a picture on `page`, or undefined if it is not bundled. */
export function pictureOf(page: string, href: string): string | undefined {
  return pictures.get(resolve(page, href).page);
}

export interface HelpSection extends HelpLocation {
  /** Null for the start of a page. */
  readonly heading: string | null;
  readonly text: string;
}

/** Divides the pages of the manual and of the operator's guide at their headings, for the search. */
export function sections(): HelpSection[] {
  return [...pagesIn('manual'), ...pagesIn('operate')].flatMap((page) => {
    const found: { page: string; anchor?: string; heading: string | null; text: string }[] = [];
    for (const token of tokensOf(page)) {
      if (token.type === 'heading')
        found.push({ page, text: '', ...(token.depth === 1 ? { heading: null } : { heading: token.text, anchor: anchorOf(token.text) }) });
      const last = found.at(-1);
      if (last !== undefined) last.text += token.raw;
    }
    return found;
  });
}

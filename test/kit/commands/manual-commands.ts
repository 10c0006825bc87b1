/** Finds the commands that the pages of the manual and of the operator's guide tell their readers to type. */
import { readFileSync } from 'node:fs';

const read = (page: string) => readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8');

/** Returns the lines of a page's `sh` blocks. */
export function shellLines(page: string): string[] {
  return [...read(page).matchAll(/^```sh\n(.*?)^```/gms)].flatMap(([, block = '']) => block.split('\n').filter((line) => line !== ''));
}

/** Returns the words after each `vouchsafe` on a page, in code blocks and in the text. */
export function mentionedCommands(page: string): string[][] {
  const text = read(page).replaceAll('\\\n', ' ');
  return [...text.matchAll(/(?<=^ *|[`(=]|-- )vouchsafe ([a-z][^`|#)\n]*)/gm)].map(([, line = '']) =>
    line
      .replace(/"[^"]*"/g, 'TEXT')
      .trim()
      .split(/ +/),
  );
}

/** Returns a page's text from a heading to the next one. */
export function sectionText(page: string, heading: string): string {
  const section = read(page)
    .split(/^#+ /m)
    .find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no heading "${heading}".`);
  return section;
}

/** Returns the content of all fenced blocks in this language. */
export function fencedText(text: string, language: string): string {
  return [...text.matchAll(/^```(\w+)\n(.*?)^```/gms)].flatMap(([, name, block]) => (name === language ? [block] : [])).join('');
}

/** Returns the lines of a section's `sh` blocks, or of its indented blocks if it has none. Continued lines are joined. */
export function sectionCommands(page: string, heading: string): string[] {
  const text = sectionText(page, heading).replaceAll(/\\\n */g, '');
  return fencedText(text, 'sh').match(/.+/g) ?? text.match(/(?<=^ {4})\S.*/gm) ?? [];
}

/** Returns the steps of a trade in the README's diagram. The app and the demo must show the same steps. */
export function stepsInReadme(): string[] {
  return fencedText(sectionText('README.md', 'How a trade works'), 'text').match(/(?<=\d\. )[\w-]+/g) ?? [];
}

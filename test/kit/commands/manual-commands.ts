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

/** Builds the label of a progress bar. */

const wordsOf = (text: string) => text.toLowerCase().split(/\s+/);
const says = (text: string, other: string) => wordsOf(other).every((word) => wordsOf(text).includes(word));

/** Joins a task's title and its current step. If one of them already has all words of the other, it stands alone. */
export function progressLabel(title: string | undefined, step: string): string {
  if (title === undefined || says(step, title)) return step;
  return says(title, step) ? title : `${title}: ${step}`;
}

/** Checks and changes the tags with which a user labels datasets and purchases. */
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { sortedBy } from './page.ts';

export const TAG_LENGTH_MAX = 40;
const TAGS_MAX = 20;

export const sortedSet = (tags: readonly string[]) => sortedBy([...new Set(tags)], (tag) => tag, false);

/** Returns a typed tag without its spare spaces. Lists separate tags with commas, so a tag has none. @throws AppError `DATASET_TAG_INVALID` */
export function readTag(typed: string): string {
  const tag = typed.normalize().trim().replace(/\s+/g, ' ');
  if (tag !== '' && tag.length <= TAG_LENGTH_MAX && visibleLine(tag) === tag && !tag.includes(',')) return tag;
  throw new AppError('DATASET_TAG_INVALID', {
    what: say`A tag needs 1 to ${TAG_LENGTH_MAX} visible characters, without a comma.`,
    consequence: 'Nothing was changed.',
    remedy: 'Correct it and try again.',
  });
}

type TagChange = { readonly [Kind in 'add' | 'remove']?: readonly string[] | undefined };

/**
 * Returns the tags that the data called `name` has after a change, which removes and then adds tags.
 * Case does not matter, and a tag keeps the spelling that is in use. @throws AppError `DATASET_TAG_INVALID`
 */
export function tagsAfter(
  name: string,
  before: readonly string[],
  { add = [], remove = [] }: TagChange,
  inUse: readonly string[],
): string[] {
  const removed = new Set(remove.map((typed) => readTag(typed).toLowerCase()));
  const stays = (tag: string) => !removed.has(tag.toLowerCase());
  const typed = add.map(readTag);
  const spellings = [...inUse.filter(stays), ...typed];
  const added = typed.map((tag) => spellings.find((known) => known.toLowerCase() === tag.toLowerCase()) ?? tag);
  const tags = sortedSet([...before.filter(stays), ...added]);
  if (tags.length <= TAGS_MAX) return tags;
  throw new AppError('DATASET_TAG_INVALID', {
    what: say`The dataset "${name}" would have more than ${TAGS_MAX} tags.`,
    consequence: 'Nothing was changed.',
    remedy: 'Remove some of its tags first.',
  });
}

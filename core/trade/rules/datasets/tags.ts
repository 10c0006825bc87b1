/**
 * Tags are the owner's own labels for a dataset. They are in a document of their own, which no step of a trade reads, so they reach no
 * buyer, storage node or delegate. Each version of a dataset has the same tags.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';

export const TAG_LENGTH_MAX = 40;
export const TAGS_MAX = 20;

export const tagsDocument = documentFamily(
  'tags-',
  z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32), tags: z.array(z.string()) }),
);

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

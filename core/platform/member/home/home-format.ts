/**
 * The format number of a member's home, which is the field `version` of its identity document.
 * core/program/migrations brings an older home to today's format when it opens, so all other code reads only that format.
 */

import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { HomeStore } from '../../home/home-store.ts';

export const HOME_FORMAT = 2;

export interface MigrationWatch {
  /** Reports the progress of a long step. The step's last call has `done` equal to `total`. */
  readonly onMigrating?: ((done: number, total: number) => void) | undefined;
  /** Called for each record or folder that cannot be used. The others are still used. */
  readonly onUnreadable?: ((error: AppError) => void) | undefined;
}

/** The fields that an identity has in every format. */
const outlineSchema = z.object({ version: z.int().min(1), delegate: z.object({ seed: z.string() }).optional() });

/**
 * Reads a home's format, and its seed if it is a delegate, without migrating it. Returns null if the home has no identity.
 * @throws AppError `HOME_FORMAT_NEWER`
 */
export async function readIdentityOutline(store: HomeStore): Promise<z.infer<typeof outlineSchema> | null> {
  const outline = await store.read('identity', outlineSchema);
  requireKnownFormat(outline);
  return outline;
}

/** Checks the content of an identity document. @throws AppError `HOME_FORMAT_NEWER` */
export function requireKnownFormat(identity: unknown): void {
  const format = outlineSchema.pick({ version: true }).safeParse(identity).data?.version;
  if (format === undefined || format <= HOME_FORMAT) return;
  throw new AppError(
    'HOME_FORMAT_NEWER',
    {
      what: say`A newer version of Vouchsafe has used this data folder (home). The folder has format ${format}, but this version supports only formats up to ${HOME_FORMAT}.`,
      consequence: 'Nothing was changed.',
      remedy: 'Update Vouchsafe on this computer.',
    },
    { data: { format } },
  );
}

/** @throws AppError `HOME_FORMAT_NEWER` */
export async function needsMigration(store: HomeStore): Promise<boolean> {
  const outline = await readIdentityOutline(store);
  return outline !== null && outline.version < HOME_FORMAT;
}

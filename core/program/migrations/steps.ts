/** Lists the steps that lead to each format of a home. */

import type { MigrationStep } from './step.ts';

export interface Migration {
  /** The format that a home has after these steps. */
  readonly format: number;
  /** The steps' modules, in the order in which they run. */
  readonly steps: readonly (() => Promise<{ readonly migrate: MigrationStep }>)[];
}

/** The formats ascend without a gap, and the last one is `HOME_FORMAT`. */
export const migrations: readonly Migration[] = [
  {
    format: 2,
    steps: [
      () => import('./strip-markers.ts'),
      // The steps that read a dataset's record must come after this one.
      () => import('./unsealed-commitments.ts'),
      () => import('./split-agenda.ts'),
      () => import('./obsolete-documents.ts'),
      () => import('./ended-transactions.ts'),
      () => import('./listed-tests.ts'),
      () => import('./lift-age-limit.ts'),
      () => import('./whole-offers.ts'),
      // Later steps turn encrypted datasets into drafts, although their upload may have begun.
      () => import('./unsealed-uploads.ts'),
      // The steps that work on tables must come after this one.
      () => import('./encrypt-folders.ts'),
      // The steps that read presets or import settings must come after this one.
      () => import('./preset-decisions.ts'),
      () => import('./first-format/migrate.ts'),
      () => import('./private-originals.ts'),
      () => import('./unchosen-charts.ts'),
      () => import('./old-imports.ts'),
    ],
  },
];

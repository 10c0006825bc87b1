/** What the import of a table takes, and what it returns. */

import type { BeyondTable } from '../../dataset/import/beyond-table.ts';
import type { Consent } from '../../dataset/import/doubts.ts';
import type { ImportOptions } from '../../dataset/import/options.ts';
import type { Reading } from '../../dataset/import/recipe.ts';
import type { ComparedVersions } from '../../dataset/table/changes.ts';
import type { CutPlan } from '../../dataset/table/cut-plan.ts';
import type { ColumnOutliers } from '../../dataset/table/outliers.ts';
import type { HashedFiles } from './import/file-hashes.ts';
import type { TableDocument } from './table-folder.ts';

export interface ImportChoices extends Consent {
  /** Units from a request or a preset, by column name. They apply where the file gives no unit. The owner's own choices are `answers`. */
  readonly units: ReadonlyMap<string, string>;
  /**
   * The columns or series to import, by their positions in the result of `inspectTable`. By default, all are imported.
   * In a file with one row per sensor and time, each sensor is a series.
   */
  readonly picked?: readonly number[];
  /** The names of the columns or series to import. Ignored if `picked` is set. */
  readonly columns?: readonly string[];
  /** The name under which the original file is kept. The default is the name of the imported file. */
  readonly fileName?: string;
  /** The owner's import options for the file's format. */
  readonly answers?: ImportOptions;
  /** Whether the home keeps the imported file. The default is true. */
  readonly original?: boolean;
}

/**
 * The details of a dataset's origin (its lineage) that are known only during the import, such as the hashes of the files.
 * `beyond` says what the original file contains in addition to the imported table.
 */
interface ImportSource extends HashedFiles, Pick<CutPlan, 'period'> {
  readonly reading: string;
  readonly outliers?: ColumnOutliers[];
  readonly beyond: BeyondTable | null;
}

/** How an import has read its files. It is plain data, because the import may run in another process. */
export interface ImportReport extends Pick<Reading, 'header' | 'decisions' | 'questions' | 'losses'> {
  /** The names of the chosen columns or series, or null if all were imported. */
  readonly chosen: readonly string[] | null;
  /** The owner's options, in the form that a preset keeps for later files. */
  readonly answers: ImportOptions;
  /** Whether the files have one row for each sensor and time. */
  readonly hasSeries: boolean;
  readonly source: ImportSource;
}

export type ImportedTable = TableDocument & { readonly report: ImportReport };
export type ImportedVersion = ImportedTable & ComparedVersions;

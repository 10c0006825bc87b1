/**
 * Interprets the names of files to import. The ending shows whether a file is data or an archive.
 * The rest shows which files belong together, such as the daily files of one sensor, and whether a file is a corrected version.
 */

export const dataEndings: readonly string[] = 'csv tsv txt dat lvm cnv lp log json jsonl ndjson xlsx xlsm parquet'.split(' ');

export function isNamedAsData(file: string): boolean {
  return dataEndings.some((ending) => file.toLowerCase().endsWith(`.${ending}`));
}

export const archiveEndings: readonly string[] = ['zip', 'gz'];

export function isNamedAsArchive(file: string): boolean {
  return archiveEndings.includes(endingOf(file));
}

export function endingOf(file: string): string {
  return /\.([^./]+)$/.exec(file)?.[1]?.toLowerCase() ?? '';
}

export function withoutEnding(file: string): string {
  const unpacked = file.replace(/\.gz$/i, '');
  return isNamedAsData(unpacked) ? unpacked.replace(/\.[^.]+$/, '') : unpacked;
}

/** A date or a month, perhaps with a time of day. */
const STAMP =
  /(?<!\d)(?:(?:19|20)\d\d([-_./]?)[01]\d\1[0-3]\d|\d\d?([-_.])\d\d?\2(?:19|20)\d\d|20\d\d[-_][01]\d|1\d{9}(?:\d{3})?)(?:[T_ -]?[0-2]\d(?:[-_.:]?[0-5]\d){0,2}Z?)?(?!\d)/g;
const REVISION =
  /(?<=[-_ .(])(?:corr(?:ected|ection)?|fix(?:ed)?|new|neu|final|updated?|revised|korr(?:igiert|ektur)?|copy|kopie|rev\d*)(?![\p{L}\d])|\(\d+\)/giu;

/**
 * Returns a file's subject: its name without the ending, dates, and words such as `corrected`.
 * The daily files of one sensor have the same subject.
 */
export function subjectOf(file: string): string {
  const rest = withoutEnding(file).replace(STAMP, '').replace(REVISION, '');
  return rest.replace(/([-_ ./])[-_ ./]+/g, '$1').replace(/^[-_ ./]+|(?:[-_ ./]|\(\))+$/g, '');
}

/** Names a dataset after its file, or after what the names of its files share: `plant` for monthly files, and otherwise `press +2`. */
export function nameOfFiles(files: readonly string[]): string {
  const subjects = files.map(subjectOf);
  const shared = [subjects, subjects.map((each) => each.replace(/[-_ .\d]+$/, ''))].find((names) => new Set(names).size === 1)?.[0];
  const first = (files[0] ?? '').replace(/(?<=.)\.[^.]+$/, '');
  return files.length === 1 ? first : shared || `${first} +${files.length - 1}`;
}

export function isNamedAsRevision(file: string): boolean {
  return withoutEnding(file).search(REVISION) >= 0;
}

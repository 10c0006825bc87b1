/** The file extensions of data files. */
export const dataEndings: readonly string[] = 'csv tsv txt dat lvm cnv lp log json jsonl ndjson xlsx xlsm parquet'.split(' ');

export function isNamedAsData(file: string): boolean {
  return dataEndings.some((ending) => file.toLowerCase().endsWith(`.${ending}`));
}

/** Formats the commands that the output suggests as the next step. */
import type { StoredDataset } from '../../trade/operations/datasets.ts';

/** Formats a command with its `--home` option, ready to paste into a shell. */
export function command(args: string, home: string): string {
  return `vouchsafe ${args} --home ${shellWord(home)}`;
}

/** Says that lasting work needs `vouchsafe run`, and how to keep that running. `work` begins the sentence. */
export function whileRunning(work: string, home: string): string[] {
  return [
    `${work} while this runs: ${command('run', home)}`,
    `To keep it running, also after a restart: ${command('service install', home)}`,
  ];
}

/** Quotes an argument for a POSIX shell, unless it is a plain path. */
export function shellWord(text: string): string {
  return /^[\p{L}\p{N}_./~@:+-]+$/u.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

export const zoneUnknownLine =
  'The time zone is unknown, so the times stay as written. The dataset cannot be sent until you give the zone.';

/** Names the next steps for a dataset. `dataset publish` is not among them, because it uploads all columns. */
export function nextDatasetSteps({ datasetId: id, isZoneUnknown }: { datasetId: string; isZoneUnknown?: true }, home: string): string[] {
  const steps = [`offer make REQUEST ${id}`, `listing add ${id} --price COINS`, `share add ${id} --with NAME --out FILE`];
  const lines = steps.map((step) => `  ${command(isZoneUnknown ? `${step} --zone ZONE` : step, home)}`);
  return ['You can now offer, list or share it. Vouchsafe then uploads what is needed:', ...lines];
}

/** Returns a warning if an old version may have misread the dataset. */
export function oldImportWarnings(home: string, dataset: Pick<StoredDataset, 'datasetId' | 'name' | 'isOldImport'>): string[] {
  const { datasetId, name, isOldImport } = dataset;
  if (!isOldImport) return [];
  return [
    `"${name}" was imported by an old version of Vouchsafe, which may have misread units or removed readings. Import the original again, and take back any open offers. If the dataset is right, run: ${command(`dataset confirm-units ${datasetId}`, home)}`,
  ];
}

/** Groups chosen files by their columns, and finds out which groups can be imported without asking the user anything. */
import type { ImportOptions } from '../../../core/dataset/import/options.ts';
import { type Preset, presetFor } from '../../../core/dataset/import/preset.ts';
import { COLUMNS_MAX } from '../../../core/dataset/table/constants.ts';
import type { ErrorView } from '../../../core/platform/operations/shapes.ts';
import type { SimilarDataset } from '../../../core/trade/operations/datasets.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { aboutChosen, choicesFor } from './column-choices.ts';
import { type Batch, type FileGroup, hasChoices, splitGroup } from './import-batch.ts';
import { firstChoices, needsUser } from './reading-choices.ts';

export interface CheckedGroup {
  readonly group: FileGroup;
  /**
   * Only a `ready` group is imported without a review. A `known` file was imported before, and a `similar` one may belong to a dataset.
   * A `started` group has choices of the user.
   */
  readonly state: 'ready' | 'question' | 'similar' | 'started' | 'known' | 'unreadable';
  readonly inspection?: InspectionView;
  readonly error?: ErrorView;
  readonly similar?: SimilarDataset | undefined;
  readonly preset?: Preset | undefined;
  /** Whether neither the files nor the preset say in which zone the times are. */
  readonly lacksZone?: boolean;
}

export interface CheckPorts {
  readonly presets: readonly Preset[];
  /** Returns the error if the files cannot be read. Rejects only if the whole check must stop. */
  inspect(group: FileGroup, answers: ImportOptions): Promise<InspectionView | ErrorView>;
  /** Returns the best match of a file. */
  similar(group: FileGroup): Promise<SimilarDataset | undefined>;
  /** Each file is read twice: alone, and in its group. */
  onProgress(group: FileGroup, fraction: number): void;
}

/** Files with the same columns. `first` describes the first of them. */
interface AlikeFiles {
  readonly group: FileGroup;
  readonly first: InspectionView;
  readonly similar: SimilarDataset | undefined;
}

/** Returns null if all files form one dataset, which then needs no overview. */
export async function checkGroups({ groups, zone }: Batch, ports: CheckPorts): Promise<readonly CheckedGroup[] | null> {
  const total = 2 * groups.flatMap(({ files }) => files).length;
  let done = 0;
  const begin = (group: FileGroup) => {
    ports.onProgress(group, done / total);
    done += group.files.length;
  };
  const alike: AlikeFiles[] = [];
  const others: CheckedGroup[] = [];
  for (const group of groups) {
    if (hasChoices(group)) {
      others.push({ group, state: 'started' });
      continue;
    }
    const readable: AlikeFiles[] = [];
    for (const single of splitGroup(group)) {
      begin(single);
      const similar = await ports.similar(single);
      const found = similar?.reason === 'file' ? null : await ports.inspect(single, {});
      if (found === null) others.push({ group: single, state: 'known', similar });
      else if ('code' in found) others.push({ group: single, state: 'unreadable', error: found });
      else readable.push({ group: single, first: found, similar });
    }
    alike.push(...joinAlike(readable));
  }
  if (alike.length + others.length === 1) return null;

  const checked: CheckedGroup[] = [];
  for (const files of alike) {
    begin(files.group);
    checked.push(await checkGroup(files, zone, ports));
  }
  return [...checked, ...others];
}

/** The order of the columns does not matter. Their units and a stated time zone do, because the import refuses to mix them. */
function columnsKey({ header, columns, layout }: InspectionView): string {
  const units = columns.flatMap(({ number, name, fileUnit }) => (number === null || fileUnit === '' ? [] : `${name} ${fileUnit}`));
  return JSON.stringify([header.toSorted(), units.toSorted(), layout.zone]);
}

function joinAlike(singles: readonly AlikeFiles[]): readonly AlikeFiles[] {
  const joined = new Map<string, AlikeFiles>();
  for (const single of singles) {
    const key = columnsKey(single.first);
    const earlier = joined.get(key);
    if (earlier === undefined) joined.set(key, single);
    else {
      const group: FileGroup = { files: [...earlier.group.files, ...single.group.files] };
      joined.set(key, { group, first: earlier.first, similar: earlier.similar ?? single.similar });
    }
  }
  return [...joined.values()];
}

async function checkGroup(files: AlikeFiles, zone: string | undefined, ports: CheckPorts): Promise<CheckedGroup> {
  const preset = presetFor(ports.presets, files.first.header);
  const inspect = (zone?: string) => ports.inspect(files.group, firstChoices(preset, zone).options);
  let found = await inspect();
  // The zone is only for files that need one, because it would override a zone that stands above a file's table.
  const lacksZone = !('code' in found) && found.lacksZone;
  if (lacksZone && zone !== undefined) found = await inspect(zone);
  const group = { files: files.group.files, usesPreset: true, zone: lacksZone ? zone : undefined };
  const { similar } = files;

  if ('code' in found) return { group, state: 'question', error: found, lacksZone };
  const isTooWide = (preset?.columns ?? found.columns).length >= COLUMNS_MAX;
  const doubts = aboutChosen([...found.questions, ...found.losses], found.columns, choicesFor(found, preset));
  const hasQuestion = isTooWide || doubts.some((doubt) => needsUser(doubt, preset));
  const state = similar === undefined ? (hasQuestion ? 'question' : 'ready') : 'similar';
  return { group, state, inspection: found, similar, preset, lacksZone };
}

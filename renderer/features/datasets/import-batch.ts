import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { useDraft } from '../../app/drafts.tsx';
import type { ColumnChoice, SeenColumn } from './column-choices.ts';
import type { PresetChoice } from './presets.tsx';
import type { OpenQuestion, ReadingChoices } from './reading-choices.ts';
import type { Update } from './update-plan.ts';

export interface FormEntries {
  /** The name of the preset from which the entries started. */
  readonly presetName: string | undefined;
  readonly name: string;
  readonly keeping: PresetChoice;
  readonly pseudonym: string;
  /** One choice for each column in `seen`. */
  readonly choices: readonly ColumnChoice[];
  readonly seen: readonly SeenColumn[];
  /** The answers to questions that arise only when the new files are joined to a dataset. */
  readonly answered: readonly OpenQuestion[];
}

/** Files that become one dataset. */
export interface FileGroup {
  readonly files: readonly [FileView, ...FileView[]];
  /** If true, a matching preset is applied without a question. */
  readonly usesPreset?: boolean;
  /** The zone to start with, for times that have none. */
  readonly zone?: string | undefined;
  readonly reading?: ReadingChoices;
  readonly entries?: FormEntries;
}

export interface GroupProps {
  readonly group: FileGroup;
  /** Set if the files become a new version of a dataset. */
  readonly update?: Update | undefined;
  /** Stores what the user has chosen. */
  readonly onChange: (choices: Pick<FileGroup, 'reading' | 'entries'>) => void;
  readonly onDone: (dataset: ResponseOf<'dataset.import'>) => void;
}

export interface Batch {
  readonly groups: readonly FileGroup[];
  /** Whether the screen lists all groups. Otherwise it shows the form of the first. */
  readonly showsAll: boolean;
  /** The zone that the user has chosen for all files whose times have none. */
  readonly zone?: string | undefined;
}

const emptyBatch: Batch = { groups: [], showsAll: false };

export function useBatch() {
  return useDraft('import', emptyBatch);
}

/** Returns a list with one group of `files`, or an empty list if there are none. */
export function groupOf([first, ...others]: readonly FileView[]): readonly FileGroup[] {
  return first === undefined ? [] : [{ files: [first, ...others] }];
}

export function splitGroup({ files }: FileGroup): readonly FileGroup[] {
  return files.map((file) => ({ files: [file] }));
}

export function groupId({ files }: FileGroup): string {
  return `${files[0].token} ${files.length}`;
}

export function hasChoices({ reading, entries }: FileGroup): boolean {
  return reading !== undefined || entries !== undefined;
}

/** The fields with which a call names the files of a group. */
export function fileTokens({ files: [first, ...others] }: FileGroup) {
  return { file: first.token, more: others.map(({ token }) => token) };
}

/** Puts new files first. Earlier files stay, unless they are chosen again, or the user has only looked at a single one. */
export function withFiles(batch: Batch, files: readonly FileView[], usesPreset = false): Batch {
  const paths = new Set(files.map(({ path }) => path));
  const isUnfinished = batch.groups.flatMap((group) => group.files).length > 1 || batch.groups.some(hasChoices);
  const earlier = (isUnfinished ? batch.groups : []).flatMap((group) =>
    groupOf(group.files.filter(({ path }) => !paths.has(path))).map((rest) => ({ ...group, ...rest })),
  );
  const added = groupOf(files).map((group) => ({ ...group, usesPreset }));
  const { showsAll, zone } = earlier.length > 0 ? batch : emptyBatch;
  return { groups: [...added, ...earlier], showsAll: showsAll || files.length > 1, zone };
}

/** Puts other groups, or none, in the place of `group`. */
export function replaceGroup(batch: Batch, group: FileGroup, replace: (present: FileGroup) => readonly FileGroup[]): Batch {
  return { ...batch, groups: batch.groups.flatMap((each) => (groupId(each) === groupId(group) ? replace(each) : each)) };
}

export function withoutGroup(batch: Batch, group: FileGroup): Batch {
  return replaceGroup(batch, group, () => []);
}

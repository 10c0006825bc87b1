/** Holds what the user enters in the import form, and passes every change on to the draft. */
import { useCallback, useEffect, useEffectEvent, useState } from 'react';
import { nameOfFiles } from '../../../core/dataset/import/formats/file-names.ts';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { type ColumnChoice, choicesAfter, choicesFor } from './column-choices.ts';
import type { FormEntries, GroupProps } from './import-batch.ts';
import { newPresetName } from './presets.tsx';

const seenIn = ({ columns }: InspectionView) => columns.map(({ name, unit }) => ({ name, unit }));

export function useFormEntries(
  { group, onChange }: Pick<GroupProps, 'group' | 'onChange'>,
  inspection: InspectionView,
  { preset, presets }: { readonly preset: Preset | undefined; readonly presets: readonly Preset[] },
) {
  const adapt = (earlier: FormEntries): FormEntries => ({
    ...earlier,
    choices: choicesAfter(earlier.choices, earlier.seen, inspection, preset),
    seen: seenIn(inspection),
  });
  const [first] = useState((): FormEntries => {
    if (group.entries !== undefined && group.entries.presetName === preset?.name) return adapt(group.entries);
    return {
      presetName: preset?.name,
      name: nameOfFiles(group.files.map((file) => file.name)),
      keeping: { isKept: true, name: preset?.name ?? newPresetName(inspection.file.name, inspection.header, presets) },
      pseudonym: '0',
      choices: choicesFor(inspection, preset),
      seen: seenIn(inspection),
      answered: [],
    };
  });
  const [stored, setEntries] = useState(first);
  const [read, setRead] = useState(inspection);
  const entries = read === inspection ? stored : adapt(stored);
  if (read !== inspection) {
    setRead(inspection);
    setEntries(entries);
  }
  const save = useEffectEvent(onChange);
  useEffect(() => {
    if (stored !== first) save({ entries: stored });
  }, [stored, first]);
  const enter = (changed: Partial<FormEntries>) => setEntries((before) => ({ ...before, ...changed }));
  const setChoices = useCallback(
    (change: (before: readonly ColumnChoice[]) => readonly ColumnChoice[]) =>
      setEntries((before) => ({ ...before, choices: change(before.choices) })),
    [],
  );
  return { entries, enter, setChoices };
}

/** Reads the files for one dataset and shows the import form. If the files can be read in several ways, the user chooses how. */

import { startTransition, useCallback, useEffect, useRef, useState } from 'react';
import type { ImportOptions } from '../../../core/dataset/import/options.ts';
import { type Preset, presetFor } from '../../../core/dataset/import/preset.ts';
import type { InspectionView } from '../../../electron/views.ts';
import { call, errorViewOf, useCall, useTask } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ErrorPanel, Stack, TaskProgress } from '../../ui/index.ts';
import { ColumnMatches } from './column-matches.tsx';
import type { OnKind } from './column-table.tsx';
import { FileLines } from './file-lines.tsx';
import { HowItWasRead } from './how-it-was-read.tsx';
import { fileTokens, type GroupProps } from './import-batch.ts';
import { ImportForm } from './import-form.tsx';
import type { Changed } from './import-options.tsx';
import { PresetList, PresetNotice } from './presets.tsx';
import { proposedZone, useLastZone } from './proposed-zone.ts';
import {
  firstChoices,
  importOptionsOf,
  type OpenQuestion,
  type ReadingChoices,
  withChange,
  withChoice,
  withNewQuestions,
} from './reading-choices.ts';

/** Inspects the files on mount, and again each time the import options change. */
function useReading({ group, update, onChange }: GroupProps) {
  const inspect = useTask('file.inspect');
  const [choices, setChoices] = useState(() => group.reading ?? firstChoices(update?.settings, group.zone));
  // The latest inspection, and the choices with which it was made.
  const [found, setFound] = useState<{ readonly inspection: InspectionView; readonly choices: ReadingChoices }>();
  const newest = useRef(choices);
  const [lastZone] = useLastZone();
  const inspectWith = (answers: ImportOptions) => inspect.run({ ...fileTokens(group), answers });
  // A dataset's settings can name a column that this file lacks, and the user needs the form to match it. The form applies the names.
  const inspectUpdate = ({ names: _, ...answers }: ImportOptions) =>
    inspectWith(answers).catch((error: unknown) =>
      errorViewOf(error).code === 'DATASET_NO_COLUMN' ? inspectWith({ ...answers, kinds: {} }) : Promise.reject(error),
    );
  const zoneToStartWith = async () => {
    if (update === undefined) return proposedZone(lastZone, await call('preset.list', {}));
    return update.dataset.isZoneUnknown ? undefined : (update.dataset.zone ?? 'UTC');
  };
  const read = async (next: ReadingChoices, findsPreset = false): Promise<void> => {
    setChoices(next);
    newest.current = next;
    try {
      const answers = importOptionsOf(next);
      const inspection = await (update ? inspectUpdate(answers) : inspectWith(answers));
      const preset = findsPreset ? presetFor(await call('preset.list', {}), inspection.header) : undefined;
      const lacksZone = inspection.lacksZone && answers.zone === undefined;
      const zone = lacksZone ? await zoneToStartWith() : undefined;
      if (newest.current !== next) return;
      if (preset !== undefined) return await read(firstChoices(preset, group.zone));
      if (zone !== undefined) return await read({ ...next, options: { ...next.options, zone } });
      const asked = { ...next, questions: withNewQuestions(next.questions, inspection.questions) };
      // A React transition keeps the window responsive while a form with many columns renders.
      startTransition(() => {
        setFound({ inspection, choices: asked });
        setChoices(asked);
      });
    } catch {
      // InspectedFile shows `inspect.error`.
    }
  };
  const choose = (next: ReadingChoices) => {
    onChange({ reading: next });
    void read(next);
  };
  const latest = useRef({ choices, read, choose });
  useEffect(() => {
    latest.current = { choices, read, choose };
  });
  // The table of columns is slow to render, so it needs a function that stays the same.
  const onKind = useCallback<OnKind>((column, kind) => {
    const { choices, choose } = latest.current;
    choose(withChange(choices, { kinds: { ...choices.options.kinds, [column]: kind } }));
  }, []);
  const findsPreset = group.usesPreset === true && group.reading === undefined;
  const begun = useRef(false);
  useEffect(() => {
    // React's strict mode runs effects twice. This flag prevents a second inspection of the files.
    if (begun.current) return;
    begun.current = true;
    void latest.current.read(latest.current.choices, findsPreset);
  }, [findsPreset]);
  return { inspect, found, choices, choose, onKind, retry: () => void read(choices, findsPreset) };
}

export function InspectedFile(props: GroupProps) {
  const t = useTexts('datasets');
  const { group, update } = props;
  const { inspect, found, choices, choose, onKind, retry } = useReading(props);
  const presets = useCall('preset.list', {});
  const [, rememberZone] = useLastZone();
  const reading = {
    questions: choices.questions,
    answers: choices.options,
    onChoose: (question: OpenQuestion, picked: number) => choose(withChoice(choices, question, picked)),
    onChange: (changed: Changed) => {
      if (update === undefined && changed.zone !== undefined) rememberZone(changed.zone);
      choose(withChange(choices, changed));
    },
  };
  const suggested = update?.settings ?? choices.preset ?? presetFor(presets.data ?? [], found?.inspection.header ?? []);
  const apply = (preset?: Preset) => choose(firstChoices(preset, group.zone));
  return (
    <Stack gap={4}>
      {inspect.running ? <TaskProgress task={inspect} title={t('import.inspecting', { file: group.files[0].name })} /> : null}
      {inspect.error === null ? null : <ErrorPanel error={inspect.error} onRetry={retry} />}
      {suggested !== undefined && (
        <PresetNotice
          name={suggested === update?.settings ? undefined : suggested.name}
          isUsed={choices.preset !== undefined}
          onUse={(isUsed) => apply(isUsed ? suggested : undefined)}
        />
      )}
      {found === undefined && (inspect.error !== null || Object.keys(choices.changed).length > 0) && (
        <>
          <HowItWasRead inspection={null} {...reading} />
          <PresetList onUse={apply} />
          <FileLines file={group.files[0].token} {...reading} />
        </>
      )}
      {found !== undefined && update !== undefined && <ColumnMatches update={update} inspection={found.inspection} {...reading} />}
      {found !== undefined && (
        <ImportForm
          // Another preset resets the form, which then takes that preset's names.
          key={found.choices.preset?.name}
          {...props}
          inspection={found.inspection}
          reading={reading}
          known={{ answers: importOptionsOf(choices), preset: found.choices.preset, presets: presets.data ?? [], onUse: apply }}
          isStale={found.choices !== choices}
          onKind={onKind}
        />
      )}
    </Stack>
  );
}

/** Works out how files update a dataset: the mode that core proposes, and what the chosen mode would change. */
import { useEffect, useEffectEvent, useState } from 'react';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { changesNothing, needsConsent, type UpdateMode } from '../../../core/trade/rules/datasets/versions.ts';
import type { ChannelName, RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';
import { cancelTasks, useTask } from '../../api/client.ts';
import { toastError, useSettled } from '../../ui/index.ts';
import { type OpenQuestion, withAnswers } from './reading-choices.ts';

export interface Update {
  /** The newest version. */
  readonly dataset: DatasetView;
  /** How that version was imported. Earlier releases did not store this. */
  readonly settings: Preset | undefined;
  readonly refusals: ResponseOf<'dataset.importSettings'>['refusals'];
}

type Content = Omit<RequestOf<'dataset.previewUpdate'>, 'update'>;

export type UpdatePlan = ReturnType<typeof useUpdatePlan>;

/**
 * Does nothing without a `datasetId`. `answered` has the questions about joining the files to the dataset.
 * `problem` is the key of the text that says why the update cannot start.
 */
export function useUpdatePlan(datasetId: string | undefined, alone: Content, answered: readonly OpenQuestion[], isComplete: boolean) {
  const isActive = datasetId !== undefined && isComplete;
  const proposal = useSettledTask('dataset.proposeUpdate', isActive ? { ...alone, datasetId } : null);
  const [chosenMode, chooseMode] = useState<UpdateMode>();
  const mode = chosenMode ?? proposal.result?.mode;
  // Rows that the file only repeats are stored once, without a question.
  const { equal = 0, different = 0 } = proposal.result?.common ?? {};
  const overlap = equal > 0 && different === 0 ? ({ overlap: 'correction' } as const) : {};
  const content = mode === 'replace' ? alone : { ...alone, answers: withAnswers({ ...overlap, ...alone.answers }, answered) };
  const isCompared = proposal.result !== undefined || proposal.task.error !== null;
  const request = isActive && isCompared && mode !== undefined ? { ...content, update: { datasetId, mode } } : null;
  const preview = useSettledTask('dataset.previewUpdate', request);

  const { result } = preview;
  // The user accepts one result, and is asked again for another.
  const [accepted, setAccepted] = useState<typeof result>();
  const isAccepted = result !== undefined && accepted === result;
  const isAsked = mode !== undefined && result !== undefined && (needsConsent(mode, result.changes) || result.exclusiveSale === 'running');
  return {
    mode,
    chooseMode,
    proposal,
    preview,
    request: request && { ...request, update: { ...request.update, acceptsChanges: isAccepted } },
    needsConsent: isAsked,
    isAccepted,
    isReady: result !== undefined && (isAccepted || !isAsked),
    problem: result !== undefined && mode !== 'replace' && changesNothing(result.changes) ? 'update.nothing-added' : null,
    accept: (accepts: boolean) => setAccepted(accepts ? result : undefined),
  };
}

/** Runs a task once `request` has stopped changing, and cancels it when the request changes. */
function useSettledTask<Name extends ChannelName>(channel: Name, request: RequestOf<Name> | null) {
  const task = useTask(channel);
  const settled = useSettled(request);
  const [started, setStarted] = useState<typeof settled>(null);
  const start = useEffectEvent(task.start);
  useEffect(() => {
    if (settled === null) return;
    start(settled);
    setStarted(settled);
    return () => void cancelTasks(channel).catch(toastError);
  }, [channel, settled]);
  const isCurrent = request !== null && JSON.stringify(request) === JSON.stringify(started);
  return { task, result: isCurrent ? task.value : undefined, retry: () => request && task.start(request) };
}

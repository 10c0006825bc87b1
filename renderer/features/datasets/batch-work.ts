/** Runs the slow work on many files one call at a time, so it can show its progress and be cancelled: the check, and the import. */
import { keepPreviousData, skipToken, useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { nameOfFiles } from '../../../core/dataset/import/formats/file-names.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import type { ChannelName, RequestOf, ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, cancelTasks, errorViewOf } from '../../api/client.ts';
import { useApp } from '../../app/state.tsx';
import { toastError } from '../../ui/index.ts';
import { type CheckedGroup, checkGroups } from './group-checks.ts';
import { type Batch, type FileGroup, fileTokens } from './import-batch.ts';
import { firstChoices } from './reading-choices.ts';

export interface Step {
  readonly name: string;
  readonly fraction: number;
  readonly cancel: () => void;
}

/** Like `call`, but `signal` cancels the task. */
async function callUntil<Name extends ChannelName>(signal: AbortSignal, channel: Name, request: RequestOf<Name>) {
  signal.throwIfAborted();
  const cancel = () => void cancelTasks(channel).catch(toastError);
  signal.addEventListener('abort', cancel);
  try {
    return await call(channel, request);
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

const stopsAll = (error: unknown) => ['CANCELLED', 'LOCKED'].includes(errorViewOf(error).code);

/** Checks the groups of `batch`. `responses` keeps what was read, so a change of the groups reads only what it affects. */
export function useGroupChecks(batch: Batch, responses: Map<string, unknown>, enabled: boolean) {
  const queries = useQueryClient();
  const [step, setStep] = useState<Step | null>(null);
  const queryKey = ['import.checks', batch.groups, batch.zone];
  const cancel = () => void queries.cancelQueries({ queryKey });
  const check = async ({ signal }: { readonly signal: AbortSignal }) => {
    const once = async <Name extends ChannelName>(channel: Name, request: RequestOf<Name>) => {
      const key = JSON.stringify([channel, request]);
      if (!responses.has(key)) responses.set(key, await callUntil(signal, channel, request));
      signal.throwIfAborted();
      return responses.get(key) as ResponseOf<Name>;
    };
    const unreadable = (error: unknown) => (signal.aborted || stopsAll(error) ? Promise.reject(error) : errorViewOf(error));
    return checkGroups(batch, {
      presets: await call('preset.list', {}),
      inspect: (group, answers) => once('file.inspect', { ...fileTokens(group), answers }).catch(unreadable),
      similar: async (group) => (await once('dataset.similar', fileTokens(group)))[0]?.[0],
      onProgress: ({ files }, fraction) => setStep({ name: files[0].name, fraction, cancel }),
    });
  };
  const checks = useQuery({ queryKey, queryFn: check, enabled, gcTime: 0, staleTime: Infinity, placeholderData: keepPreviousData });
  return { checks, step: checks.isFetching ? step : null };
}

const stepKey = ['import.step'];

/**
 * Imports groups in turn. The work continues on other screens, so its present step is kept in the cache, which the lock clears.
 * If an import fails, a toast says why, and the others continue.
 */
export function useGroupImports() {
  const queries = useQueryClient();
  const { activeProfile } = useApp();
  const { data: step = null } = useQuery<Step | null>({ queryKey: stepKey, queryFn: skipToken, gcTime: Infinity });
  const isSameProfile = async () => {
    const app = await call('app.get', {});
    return app.lock === 'unlocked' && app.activeProfile === activeProfile;
  };
  /** Returns the new datasets, or null if the work was cancelled, the app was locked, or the user has changed the profile. */
  const run = async (ready: readonly CheckedGroup[], onImported: (group: FileGroup) => void) => {
    const stop = new AbortController();
    const datasets: DatasetView[] = [];
    try {
      for (const [index, { group, preset }] of ready.entries()) {
        const name = nameOfFiles(group.files.map((file) => file.name));
        queries.setQueryData<Step>(stepKey, { name, fraction: index / ready.length, cancel: () => stop.abort() });
        const { options: answers } = firstChoices(preset, group.zone);
        const { columns = null, accepted } = preset ?? {};
        const request = { ...fileTokens(group), name, answers, accepted, columns, pseudonymIndex: 0 };
        try {
          datasets.push(await callUntil(stop.signal, 'dataset.import', request));
          onImported(group);
        } catch (error) {
          if (stop.signal.aborted || stopsAll(error) || !(await isSameProfile())) return null;
          toastError(error);
        }
        if (!(await isSameProfile())) return null;
      }
      return datasets;
    } finally {
      queries.setQueryData(stepKey, null);
    }
  };
  return { step, run };
}

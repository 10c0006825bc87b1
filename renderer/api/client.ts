/**
 * The typed IPC client of the main window. No other file uses the preload bridge.
 * The client validates every response against ipc-contract.ts before a screen gets the response.
 * It fetches cached responses again when an event reports a change.
 */

import {
  keepPreviousData,
  QueryClient,
  type UseQueryResult,
  useIsMutating,
  useMutation,
  useQuery,
  useQueryClient,
} from '@tanstack/react-query';
import { createContext, useCallback, useContext, useEffect, useRef, useState } from 'react';
import { z } from 'zod';
import { isAppError } from '../../core/base/app-error.ts';
import type { ErrorCode } from '../../core/base/error-codes/index.ts';
import { type ErrorView, errorView, type ProgressView, type TaskView } from '../../core/platform/operations/shapes.ts';
import {
  type ChannelName,
  contract,
  type EventName,
  type EventOf,
  events,
  type RequestOf,
  type ResponseOf,
} from '../../electron/ipc-contract.ts';
import { english, say } from '../../electron/language.ts';
import { type FileView, fileView } from '../../electron/views.ts';
import { channelsToReload } from './topics.ts';

// By default, zod uses `eval` for speed. Turn that off, because the content security policy forbids `eval`.
z.config({ jitless: true });

interface Bridge {
  readonly call: (channel: string, value: unknown) => Promise<unknown>;
  readonly dropped: (file: File) => Promise<unknown>;
  readonly listen: (listener: (event: string, value: unknown) => void) => void;
}

declare global {
  interface Window {
    readonly vouchsafe?: Bridge;
  }
}

/** A failed IPC call. `view` says what happened, what the failure means for the user's data, and what to do. */
export class CallError extends Error {
  readonly view: ErrorView;
  constructor(view: ErrorView) {
    super(english(view.what));
    this.name = 'CallError';
    this.view = view;
  }
}

/** Converts any error to the form that screens display. */
export function errorViewOf(error: unknown): ErrorView {
  if (error instanceof CallError) return error.view;
  // Pure code of core also runs in the window, for example to check a template.
  if (isAppError(error)) return { code: error.code, ...error.sentences, data: {} };
  return {
    code: 'window-failed',
    what: error instanceof Error ? error.message : String(error),
    consequence: 'This window could not finish your action. The error did not change your saved data.',
    remedy: 'Try it once more. If it fails again, save a diagnostics bundle in the settings and send it to your support contact.',
    data: {},
  };
}

/** Returns true if the error is not a real failure, but reports that a proposed action still needs the approval of other companies. */
export function isProposed(error: unknown): boolean {
  return errorViewOf(error).code === 'AUTHORITIES_WAITING';
}

const outageCodes: readonly ErrorCode[] = [
  'CHAIN_UNREACHABLE',
  'SERVICE_UNREACHABLE',
  'CATALOGUE_UNREACHABLE',
  'NAMES_UNREACHABLE',
  'MAILBOX_UNREACHABLE',
];

/** Returns true if a call has failed because the network did not answer. */
export function isOutage({ code }: ErrorView): boolean {
  return outageCodes.includes(code);
}

function bridge(): Bridge {
  if (window.vouchsafe === undefined) {
    throw new CallError({
      code: 'bridge-missing',
      what: 'This page runs outside the application.',
      consequence: 'The page cannot access your data.',
      remedy: 'Open the page in the Vouchsafe app.',
      data: {},
    });
  }
  return window.vouchsafe;
}

function responseNotUnderstood(channel: string, detail: string): CallError {
  return new CallError({
    code: 'answer-not-understood',
    what: say`The answer to ${channel} has an unexpected format: ${detail.slice(0, 500)}`,
    consequence: 'The window cannot show the answer. Your saved data is unchanged.',
    remedy: 'Restart the application. If it happens again, save a diagnostics bundle in the settings.',
    data: { channel },
  });
}

/** Returns the value of a response. Throws a CallError if the response is an error or is malformed. */
function responseValue(channel: string, response: unknown): unknown {
  if (typeof response === 'object' && response !== null && 'ok' in response) {
    if (response.ok === true && 'value' in response) return response.value;
    if (response.ok === false && 'error' in response) {
      const error = errorView.safeParse(response.error);
      if (error.success) throw new CallError(error.data);
    }
  }
  throw responseNotUnderstood(channel, 'neither a value nor an error');
}

/** Calls `channel` and returns the validated response. */
export async function call<Name extends ChannelName>(channel: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
  const value = responseValue(channel, await bridge().call(channel, request));
  const parsed = contract[channel].response.safeParse(value);
  if (!parsed.success) throw responseNotUnderstood(channel, parsed.error.message);
  return parsed.data as ResponseOf<Name>;
}

/** Tells the main process about a file that the user dropped on the window. */
export async function dropFile(file: File): Promise<FileView> {
  const parsed = fileView.safeParse(responseValue('file.dropped', await bridge().dropped(file)));
  if (!parsed.success) throw responseNotUnderstood('file.dropped', parsed.error.message);
  return parsed.data;
}

/**
 * Creates the response cache. By default, React Query pauses calls while the computer is offline.
 * IPC calls need no network, so this cache never pauses them.
 */
export function makeQueryClient(): QueryClient {
  return new QueryClient({
    defaultOptions: {
      queries: { networkMode: 'always', retry: false, staleTime: 15_000 },
      mutations: { networkMode: 'always', retry: false },
    },
  });
}

type Listener = (event: EventName, value: unknown) => void;
const listeners = new Set<Listener>();

/** Listens for events from the main process and invalidates the affected queries. Call it once per window. */
export function connect(queries: QueryClient): void {
  const invalidate = (channels: readonly string[]) =>
    queries.invalidateQueries({ predicate: ({ queryKey: [channel] }) => channels.includes(String(channel)) });
  bridge().listen((name, value) => {
    if (!Object.hasOwn(events, name)) return;
    const event = name as EventName;
    const parsed = events[event].safeParse(value);
    if (!parsed.success) return;
    if (event === 'app.changed') void invalidate(['app.get', 'app.links']);
    if (event === 'services.changed') void invalidate(['app.services', 'app.logs', 'validator.list']);
    if (event === 'tasks.changed') void invalidate(['app.tasks']);
    if (event === 'data.changed') {
      const { topics } = parsed.data as EventOf<'data.changed'>;
      void invalidate(channelsToReload(topics));
      // The network may be back, so repeat the queries that had to do without it.
      if (topics.includes('network'))
        void queries.invalidateQueries({ predicate: ({ state }) => isOutage(errorViewOf(state.error)) }, { cancelRefetch: false });
    }
    if (event === 'task.progress') {
      const { id, progress } = parsed.data as EventOf<'task.progress'>;
      queries.setQueryData<TaskView[]>(['app.tasks', {}], (tasks) => tasks?.map((task) => (task.id === id ? { ...task, progress } : task)));
    }
    for (const listener of listeners) listener(event, parsed.data);
  });
}

/** Subscribes to an event while the component is mounted. */
export function useEvent<Name extends EventName>(name: Name, react: (value: EventOf<Name>) => void): void {
  const latest = useRef(react);
  useEffect(() => {
    latest.current = react;
  });
  useEffect(() => {
    const listener: Listener = (event, value) => {
      if (event === name) latest.current(value as EventOf<Name>);
    };
    listeners.add(listener);
    return () => {
      listeners.delete(listener);
    };
  }, [name]);
}

export interface CallOptions {
  /** If false, no call is made. */
  readonly enabled?: boolean;
  /** If true, the hook keeps returning the previous response after the request changes, until the new response arrives. */
  readonly keepPrevious?: boolean;
  /** The polling interval while the window is visible. Use it for data that changes without an event. */
  readonly everyMs?: number;
}

/** Whether the active profile is standalone, which means that it has not joined a network. */
export const IsStandalone = createContext(false);

export function useIsStandalone(): boolean {
  return useContext(IsStandalone);
}

function needsNetwork(channel: ChannelName): boolean {
  const { runsIn, worksStandalone } = contract[channel];
  return (runsIn === 'vault' || runsIn === 'delegate') && !worksStandalone;
}

/**
 * Returns the cached response of `channel`, and refetches it when an event reports a change.
 * For a standalone profile, a call that needs a network is not made, so it has neither a response nor an error.
 */
export function useCall<Name extends ChannelName>(
  channel: Name,
  request: RequestOf<Name>,
  { enabled = true, keepPrevious = false, everyMs }: CallOptions = {},
): UseQueryResult<ResponseOf<Name>, Error> {
  const isUnavailable = useIsStandalone() && needsNetwork(channel);
  return useQuery<ResponseOf<Name>, Error>({
    queryKey: [channel, request],
    queryFn: () => call(channel, request),
    enabled: enabled && !isUnavailable,
    ...(everyMs === undefined ? {} : { refetchInterval: everyMs }),
    ...(keepPrevious ? { placeholderData: keepPreviousData as never } : {}),
  });
}

export interface Action<Name extends ChannelName> {
  /** Resolves with the response, or rejects with a CallError. */
  readonly run: (request: RequestOf<Name>) => Promise<ResponseOf<Name>>;
  /** Like `run`, but never rejects, so event handlers can call it. A failure is reported only in `error`, which the screen must show. */
  readonly start: (request: RequestOf<Name>, onDone?: (response: ResponseOf<Name>) => unknown) => void;
  readonly running: boolean;
  readonly value: ResponseOf<Name> | undefined;
  readonly error: Error | null;
  readonly reset: () => void;
}

/** Returns whether any action that the user started in this window is still running. */
export function useIsActing(): boolean {
  return useIsMutating() > 0;
}

/** Wraps a call that the user triggers. Each new call clears the result and the error of the previous call. */
export function useAction<Name extends ChannelName>(channel: Name): Action<Name> {
  const mutation = useMutation<ResponseOf<Name>, Error, RequestOf<Name>>({ mutationFn: (request) => call(channel, request) });
  return {
    run: mutation.mutateAsync,
    start: (request, onDone) => void mutation.mutateAsync(request).then(onDone, () => undefined),
    running: mutation.isPending,
    value: mutation.data,
    error: mutation.error,
    reset: mutation.reset,
  };
}

export interface Task<Name extends ChannelName> extends Action<Name> {
  readonly channel: Name;
  /** The time of the latest start, in Unix milliseconds. */
  readonly startedAtMs: number;
}

/**
 * Wraps a long-running action. Read the action's progress with {@link useRunning}.
 * Progress has a separate hook, because otherwise each progress update would re-render the component that started the task.
 */
export function useTask<Name extends ChannelName>(channel: Name): Task<Name> {
  const action = useAction(channel);
  const queries = useQueryClient();
  const [startedAtMs, setStartedAtMs] = useState(0);
  const { run, start } = action;
  const begin = useCallback(() => {
    setStartedAtMs(Date.now());
    void queries.invalidateQueries({ queryKey: ['app.tasks'] });
  }, [queries]);
  return {
    ...action,
    channel,
    startedAtMs,
    run: (request) => {
      begin();
      return run(request);
    },
    start: (request, onDone) => {
      begin();
      start(request, onDone);
    },
  };
}

export async function cancelTasks(channel: ChannelName): Promise<void> {
  const running = (await call('app.tasks', {})).filter(({ kind, cancellable }) => kind === channel && cancellable);
  await Promise.all(running.map(({ id }) => call('app.cancelTask', { id })));
}

/** Returns the progress of a running task, and a function that cancels it. */
export function useRunning<Name extends ChannelName>({
  channel,
  running,
  startedAtMs,
}: Pick<Task<Name>, 'channel' | 'running' | 'startedAtMs'>): {
  readonly task: TaskView | null;
  readonly progress: ProgressView | null;
  readonly cancel: () => void;
} {
  const tasks = useCall('app.tasks', {}, { enabled: running });
  // Take this channel's newest task that began at `startedAtMs` or later, with one second of tolerance.
  // This finds the right task only if a window runs one task per channel at a time.
  const newest = tasks.data
    ?.filter((candidate) => candidate.kind === channel && candidate.startedAtMs >= startedAtMs - 1000)
    .toSorted((first, second) => second.startedAtMs - first.startedAtMs)[0];
  const task = running ? (newest ?? null) : null;
  return {
    task,
    progress: task?.progress ?? null,
    cancel: () => {
      if (task !== null) void call('app.cancelTask', { id: task.id });
    },
  };
}

/**
 * Tests the supervisor, which starts and restarts the app's service processes. The tests use fake processes that answer calls, crash or
 * refuse to start.
 */
import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { ServiceLogs } from '../../../../../electron/main/services/service-logs.ts';
import { type ServicePlan, type ServiceProcess, Services } from '../../../../../electron/main/services/supervisor.ts';

/** The message handler of a fake process. */
type Behaviour = (process: FakeProcess, message: { readonly kind?: string; readonly id?: number; readonly name?: string }) => void;

class FakeProcess extends EventEmitter implements ServiceProcess {
  readonly stdout = null;
  readonly stderr = null;
  readonly heard: unknown[] = [];
  readonly transferred: unknown[] = [];
  readonly #behaviour: Behaviour;

  constructor(behaviour: Behaviour) {
    super();
    this.#behaviour = behaviour;
  }

  postMessage(message: unknown, transfer?: unknown[]): void {
    this.heard.push(message);
    this.transferred.push(...(transfer ?? []));
    queueMicrotask(() => this.#behaviour(this, message as Parameters<Behaviour>[1]));
  }

  answer(id: number | undefined, response: unknown): void {
    this.emit('message', { kind: 'answer', id, answer: response });
  }

  notify(name: string, value: unknown): void {
    this.emit('message', { kind: 'event', name, value });
  }

  die(code = 1): void {
    this.emit('exit', code);
  }

  kill(): boolean {
    queueMicrotask(() => this.die(15));
    return true;
  }
}

/** Answers each call with the call's name, and exits on `stop`. */
const obedient: Behaviour = (process, { kind, id, name }) => {
  if (kind !== 'call') return;
  if (name === 'stop') process.die(0);
  else process.answer(id, { ok: true, value: name });
};
/** Exits at every start. */
const dying: Behaviour = (process, { kind }) => {
  if (kind === 'call') process.die();
};
/** Reports a start-up error. */
const refusing: Behaviour = (process, { id, name }) => {
  const error = { code: 'HOME_IN_USE', what: 'In use.', consequence: 'None.', remedy: 'Close it.', data: {} };
  if (name === 'start') process.answer(id, { ok: false, error });
};

function supervisor(behaviourOf: (program: string) => Behaviour = () => obedient) {
  const forked: FakeProcess[] = [];
  const logs = new ServiceLogs();
  const services = new Services(
    {
      fork: (kind) => {
        const process = new FakeProcess(behaviourOf(kind));
        forked.push(process);
        return process;
      },
      channel: () => ['one end', 'other end'],
    },
    logs,
    () => undefined,
  );
  return { services, forked, logs };
}

const plan = (change: Partial<ServicePlan> = {}): ServicePlan => ({
  id: 'data',
  kind: 'data',
  belongsTo: null,
  configuration: () => ({}),
  peers: [],
  ...change,
});

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

test('a service is forked once, gets its configuration, and answers', async () => {
  const { services, forked } = supervisor();
  await Promise.all([services.start(plan({ configuration: () => ({ home: '/homes/ada' }) })), services.start(plan())]);
  expect(forked).toHaveLength(1);
  expect(forked[0]?.heard[0]).toMatchObject({ kind: 'call', name: 'start', value: { home: '/homes/ada' } });
  expect(await services.call('data', 'file.inspect', {})).toBe('file.inspect');
  expect(services.views()).toMatchObject([{ id: 'data', state: 'running', restarts: 0, error: null }]);
});

test('a crashed service restarts with a fresh configuration, and any call waits until the service runs again', async () => {
  const { services, forked } = supervisor();
  let made = 0;
  await services.start(plan({ configuration: () => ({ start: ++made }) }));
  forked[0]?.die();
  expect(services.views()).toMatchObject([{ state: 'restarting', restarts: 1 }]);
  const waiting = services.call('data', 'file.inspect', {});
  await vi.advanceTimersByTimeAsync(300);
  expect(await waiting).toBe('file.inspect');
  expect(forked[1]?.heard[0]).toMatchObject({ value: { start: 2 } });
});

test('a pending call fails with a clear error if its service crashes', async () => {
  const { services, forked } = supervisor(() => (process, message) => {
    if (message.name === 'start') obedient(process, message);
  });
  await services.start(plan());
  const open = services.call('data', 'file.inspect', {});
  await vi.advanceTimersByTimeAsync(0);
  const failed = expect(open).rejects.toMatchObject({ code: 'SERVICE_ENDED' });
  forked[0]?.die();
  await failed;
});

/** Starts a service, sends it a call that it leaves open, and begins to reopen it. */
async function reopenDuringCall() {
  let openId: number | undefined;
  const parts = supervisor(() => (process, message) => {
    if (message.name === 'slow') openId = message.id;
    else obedient(process, message);
  });
  await parts.services.start(plan());
  const open = Promise.allSettled([parts.services.call('data', 'slow', {})]);
  const reopened = Promise.allSettled([parts.services.reopen('data')]);
  await vi.advanceTimersByTimeAsync(0);
  return { ...parts, open, reopened, finish: () => parts.forked[0]?.answer(openId, { ok: true, value: 'done' }) };
}

test('reopening lets an open call finish, and gives a later call to the new process', async () => {
  const { services, forked, logs, open, reopened, finish } = await reopenDuringCall();
  const later = services.call('data', 'file.inspect', {});
  await services.reopen('data');
  await vi.advanceTimersByTimeAsync(29_000);
  expect(forked).toHaveLength(1);

  finish();
  expect(await open).toMatchObject([{ value: 'done' }]);
  expect(await reopened).toMatchObject([{ status: 'fulfilled' }]);
  expect(await later).toBe('file.inspect');
  expect(forked.map(({ heard }) => heard)).toMatchObject([
    [{ name: 'start' }, { name: 'slow' }, { name: 'stop' }],
    [{ name: 'start' }, { name: 'file.inspect' }],
  ]);
  expect(services.views()).toMatchObject([{ state: 'running', restarts: 0 }]);
  expect(logs.lines().map(({ text }) => text)).toEqual(['started', 'started']);

  await services.reopen('data');
  await services.stop('data');
  expect(forked[2]?.heard).toMatchObject([{ name: 'start' }, { name: 'stop' }]);
});

test.each(['hangs', 'crashes'])('reopening starts one new process if the open call %s', async (fault) => {
  const { services, forked, open, reopened } = await reopenDuringCall();
  if (fault === 'crashes') forked[0]?.die();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await open).toMatchObject([{ reason: { code: 'SERVICE_ENDED' } }]);
  expect(await reopened).toMatchObject([{ status: 'fulfilled' }]);
  expect(forked).toHaveLength(2);
  expect(await services.call('data', 'file.inspect', {})).toBe('file.inspect');
});

test('a service that is stopped while it reopens ends at once, and stays stopped', async () => {
  const { services, forked, reopened } = await reopenDuringCall();
  await services.stop('data');
  expect(await reopened).toMatchObject([{ reason: { code: 'SERVICE_STOPPED' } }]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(forked).toHaveLength(1);
  expect(services.views()).toEqual([]);
});

test('a service that asks to reopen while it starts is reopened afterwards', async () => {
  const { services, forked } = supervisor();
  await Promise.all([services.start(plan()), services.reopen('data')]);
  expect(forked).toHaveLength(2);
  expect(services.stateOf('data')).toBe('running');
});

test('a service counts as failing after its fourth crash, and recovers by itself while others continue', async () => {
  let behaviour = dying;
  const { services, forked, logs } = supervisor((kind) => (kind === 'prover' ? behaviour : obedient));
  await services.start(plan());
  const failed = expect(services.start(plan({ id: 'prover', kind: 'prover' }))).rejects.toMatchObject({ code: 'SERVICE_FAILING' });
  await vi.advanceTimersByTimeAsync(2000);
  await failed;
  expect(forked.length).toBe(1 + 4);
  expect(services.stateOf('prover')).toBe('failing');
  expect(services.views()[1]?.error?.code).toBe('SERVICE_FAILING');
  await expect(services.call('prover', 'perform', {})).rejects.toMatchObject({ code: 'SERVICE_FAILING' });
  expect(await services.call('data', 'file.try', {})).toBe('file.try');
  // Calls from a window do not restart a failed service. Only an explicit restart shortens the pause.
  await expect(services.start(plan({ id: 'prover', kind: 'prover' }))).rejects.toMatchObject({ code: 'SERVICE_FAILING' });
  expect(forked.length).toBe(1 + 4);
  const failedAgain = expect(services.startAnew(plan({ id: 'prover', kind: 'prover' }))).rejects.toMatchObject({ code: 'SERVICE_FAILING' });
  await vi.advanceTimersByTimeAsync(2000);
  await failedAgain;
  expect(forked.length).toBe(1 + 4 + 4);
  expect(logs.lines('prover').length).toBeGreaterThan(3);
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(services.stateOf('prover')).toBe('failing');
  expect(forked.length).toBeLessThan(140);
  behaviour = obedient;
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await services.call('prover', 'perform', {})).toBe('perform');
  expect(services.isFailing('prover')).toBe(false);
});

test('a start-up error after a crash is retried until the service runs or is stopped', async () => {
  let behaviour = obedient;
  const { services, forked } = supervisor(() => behaviour);
  await services.start(plan());
  behaviour = refusing;
  forked[0]?.die();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(services.views()).toMatchObject([{ state: 'failing', error: { code: 'HOME_IN_USE' } }]);
  behaviour = obedient;
  await vi.advanceTimersByTimeAsync(30_000);
  expect(services.views()).toMatchObject([{ state: 'running', error: null }]);
  forked.at(-1)?.die();
  await services.stop('data');
  expect(vi.getTimerCount()).toBe(0);
});

test('crashes that are far apart do not mark a service as failed', async () => {
  const { services, forked } = supervisor();
  await services.start(plan());
  for (let death = 0; death < 8; death++) {
    forked.at(-1)?.die();
    await vi.advanceTimersByTimeAsync(30_000);
  }
  expect(services.views()).toMatchObject([{ state: 'running', restarts: 8 }]);
});

test('a service can be restarted manually any number of times', async () => {
  const { services, forked } = supervisor();
  await services.start(plan());
  for (let time = 0; time < 8; time++) {
    await services.restart('data');
    await vi.advanceTimersByTimeAsync(300);
  }
  expect(forked).toHaveLength(1 + 8);
  expect(services.views()).toMatchObject([{ state: 'running', error: null }]);
});

test('a service that reports a start-up error is retried only on demand', async () => {
  let behaviour = refusing;
  const { services, forked } = supervisor(() => behaviour);
  await expect(services.start(plan())).rejects.toMatchObject({ code: 'HOME_IN_USE' });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(forked).toHaveLength(1);
  expect(services.views()).toMatchObject([{ state: 'failing', error: { code: 'HOME_IN_USE' } }]);
  await expect(services.start(plan())).rejects.toMatchObject({ code: 'HOME_IN_USE' });
  expect(forked).toHaveLength(2);
  behaviour = obedient;
  await services.restart('data');
  expect(services.views()).toMatchObject([{ state: 'running', error: null }]);
});

test('a service that needs the key waits until the app is unlocked', async () => {
  const { services, forked } = supervisor();
  let isLocked = true;
  const locked = new AppError('LOCKED', { what: 'Locked.', consequence: 'None.', remedy: 'Unlock.' });
  const configuration = () => {
    if (isLocked) throw locked;
    return { key: 'key' };
  };
  await expect(services.start(plan({ id: 'pkg-1', kind: 'pkg', configuration }))).rejects.toMatchObject({ code: 'LOCKED' });
  expect(forked).toHaveLength(0);
  isLocked = false;
  services.resume('LOCKED');
  await vi.advanceTimersByTimeAsync(0);
  expect(services.stateOf('pkg-1')).toBe('running');
});

test('the error of a failed service includes the reason that the service reported', async () => {
  const { services, forked } = supervisor();
  await services.start(plan());
  for (let death = 0; death < 4; death++) {
    const process = forked.at(-1);
    process?.notify('failed', { code: 'DISK_FULL', what: 'The disk is full.', consequence: 'None.', remedy: 'Make room.', data: {} });
    process?.die();
    await vi.advanceTimersByTimeAsync(1500);
  }
  const error = services.views()[0]?.error;
  expect(error?.code).toBe('SERVICE_FAILING');
  expect(english(error?.what ?? '')).toMatch(/trying to start it\. The disk is full\.$/);
  await expect(services.call('data', 'file.try', {})).rejects.toMatchObject({ code: 'SERVICE_FAILING' });
});

test('two connected services get a new message channel whenever one of them starts', async () => {
  const { services, forked } = supervisor();
  await services.start(plan());
  const peers = [{ id: 'data', name: 'data' }];
  await services.start(plan({ id: 'vault-1', kind: 'vault', peers }));
  const [data, vault] = forked;
  expect(vault?.heard[0]).toEqual({ connect: 'data' });
  expect(data?.heard.at(-1)).toEqual({ connect: 'vault' });
  expect([...(vault?.transferred ?? []), ...(data?.transferred ?? [])]).toEqual(['one end', 'other end']);
  data?.die();
  await vi.advanceTimersByTimeAsync(1000);
  expect(vault?.heard.at(-1)).toEqual({ connect: 'data' });
});

test('a stopped service exits, is removed from the list and refuses calls', async () => {
  const { services, forked } = supervisor();
  await services.start(plan());
  await services.stop('data');
  expect(services.views()).toEqual([]);
  expect(services.stateOf('data')).toBe('stopped');
  await vi.advanceTimersByTimeAsync(60_000);
  expect(forked).toHaveLength(1);
  await expect(services.call('data', 'file.try', {})).rejects.toMatchObject({ code: 'SERVICE_STOPPED' });
});

test('if a service is still stopping, it starts again only after its old process has exited', async () => {
  const slow: Behaviour = (process, message) => void setTimeout(() => obedient(process, message), message.name === 'stop' ? 5000 : 0);
  const { services, forked } = supervisor(() => slow);
  const starting = services.start(plan());
  await vi.advanceTimersByTimeAsync(10);
  await starting;
  const stopped = services.stop('data');
  const again = services.start(plan());
  await vi.advanceTimersByTimeAsync(4000);
  expect(forked).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(2000);
  await Promise.all([stopped, again]);
  expect(services.views()).toMatchObject([{ state: 'running' }]);
  expect(forked).toHaveLength(2);
});

test('a service that does not exit is killed', async () => {
  const deaf: Behaviour = (process, message) => {
    if (message.name !== 'stop') obedient(process, message);
  };
  const { services } = supervisor(() => deaf);
  await services.start(plan());
  const stopped = services.stop('data');
  await vi.advanceTimersByTimeAsync(11_000);
  await stopped;
  expect(services.views()).toEqual([]);
});

test('the log keeps each entry as one line of plain text', () => {
  const logs = new ServiceLogs();
  logs.add('data', 'a\u001b[2J\nforged');
  expect(logs.lines()).toMatchObject([{ text: 'a\ufffd[2J forged' }]);
});

test('the log keeps the last 2,000 lines and truncates long ones', () => {
  const logs = new ServiceLogs();
  for (let line = 0; line < 5000; line++) logs.add(line % 2 === 0 ? 'data' : 'prover', `line ${line}`);
  logs.add('data', 'x'.repeat(10_000));
  logs.add('data', { not: 'text' });
  expect(logs.lines()).toHaveLength(2000);
  expect(logs.lines().at(-1)?.text).toHaveLength(2000);
  expect(logs.lines('prover').every(({ service }) => service === 'prover')).toBe(true);
});

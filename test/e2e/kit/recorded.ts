/**
 * Shows the app's screens with recorded responses, without a network, services or keys. See docs/recipes.md#window-tests.
 * All tests of a process share one window, and each call of {@link show} loads its page afresh.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Page } from '@playwright/test';
import { expect, onTestFinished } from 'vitest';
import { type Language, topicName } from '../../../core/platform/operations/shapes.ts';
import {
  type ChannelName,
  type EventName,
  type EventOf,
  events,
  type RequestOf,
  type SecretPurpose,
} from '../../../electron/ipc-contract.ts';
import type { AppView } from '../../../electron/views.ts';
import { launch, type RunningApp } from './app.ts';
import { handsAt } from './hands.ts';
import { inMain } from './in-main.ts';
import type { ForwardedCall, OpenSecret } from './recorded-main.ts';
import { ids, nowMs, type Role, recorded } from './recording.ts';
import { Responder, type Responses } from './responder.ts';
import { secretPage } from './secret-page.ts';
import { settled } from './settled.ts';
import { checkWindow } from './window-checks.ts';

export { failure, fileNamed, pending, type Responses } from './responder.ts';

interface ShowOptions {
  /** The active profile. The default is the owner. The operator's screens show with either. */
  readonly as?: Role;
  /** Replaces fields of the recorded `app.get`. */
  readonly app?: Partial<AppView>;
  readonly language?: Language;
  /** These take precedence over the recording. */
  readonly responses?: Responses;
}

export type Screen = Awaited<ReturnType<typeof show>>;

/** Each test loads the page afresh, so V8's optimising compilers and its parallel garbage collection cost more than they save. */
const shortLivedPageFlags = ['--no-maglev', '--no-turbofan', '--single-threaded-gc', '--min-semi-space-size=64', '--no-flush-bytecode'];

/** The responder of each load of the page, by the query of its address. A late call of an earlier load finds none, and gets no answer. */
const responders = new Map<string, Responder>();
let loadCount = 0;
let shared: Promise<RunningApp> | undefined;

/** Loads the page at `route`, and waits until it has settled. The test fails if a call has no response, or if the page throws an error. */
export async function show(route: string, { as = 'owner', app: changes, language = 'en', responses }: ShowOptions = {}) {
  shared ??= start();
  const running = await shared;
  const { app, window } = running;
  const emit = async <Name extends EventName>(name: Name, value: EventOf<Name>) => {
    const message = [name, events[name].parse(value)] as const;
    await inMain(() => app.evaluate(({ BrowserWindow }, args) => BrowserWindow.fromId(1)?.webContents.send('event', ...args), message));
  };
  const state = { ...recorded(as, 'app.get', {}), activeProfile: ids[as], ...changes };
  const responder = new Responder({ ...state, settings: { ...state.settings, language } }, () => emit('app.changed', {}));
  Object.assign(responder.responses, responses);
  const page = `?load=${++loadCount}`;
  const noteError = (error: Error) => responder.problems.add(`The page threw ${error.stack}`);
  window.on('pageerror', noteError);
  responders.clear();
  responders.set(page, responder);
  onTestFinished(() => {
    window.off('pageerror', noteError);
    if (responder.problems.size > 0) throw new Error([...responder.problems].join('\n'));
  });
  await load(running, `app://vouchsafe/index.html${page}#${route}`);

  return {
    app,
    window,
    ...handsAt(window),
    emit,
    /** Waits for a visible text. */
    sees: (text: string | RegExp) => window.getByText(text).filter({ visible: true }).first().waitFor(),
    /** Opens a route without loading the page again. */
    async goTo(target: string): Promise<void> {
      await window.evaluate((hash) => location.assign(hash), `#${target}`);
      await settled(window);
    },
    async tab(name: string | RegExp): Promise<void> {
      await window.getByRole('tab', { name }).click();
      await settled(window);
    },
    /** Changes responses and fields of `app.get`, and reports to the window that all data has changed. */
    async respond(more: Responses, appChanges: Partial<AppView> = {}): Promise<void> {
      Object.assign(responder.responses, more);
      responder.app = { ...responder.app, ...appChanges };
      for (const name of ['app.changed', 'services.changed', 'tasks.changed'] as const) await emit(name, {});
      await emit('data.changed', { topics: topicName.options });
      await settled(window, { withRefreshes: true });
    },
    /** Returns the requests that a channel has got so far. */
    calls: <Name extends ChannelName>(name: Name) =>
      responder.calls.flatMap(({ channel, request }) => (channel === name ? [request as RequestOf<Name>] : [])),
    /** Checks layout and accessibility. A problem fails the test, but does not end it. */
    async check(name: string): Promise<void> {
      expect.soft(await checkWindow(running, name)).toEqual([]);
    },
    /** Opens the secret window in place of an open one. With a `problem`, it refuses every input. */
    async openSecret(purpose: SecretPurpose, problem: string | null = null): Promise<Page> {
      const open = (_: unknown, args: Parameters<OpenSecret>) => (Reflect.get(globalThis, 'openSecret') as OpenSecret)(...args);
      const replaced = app.windows().filter((each) => each !== window);
      const closings = replaced.map((each) => each.waitForEvent('close'));
      await Promise.all([app.evaluate(open, [purpose, language, problem] as Parameters<OpenSecret>), ...closings]);
      return secretPage(app);
    },
  };
}

async function start(): Promise<RunningApp> {
  const server = createServer((socket) => {
    socket.setNoDelay();
    createInterface(socket).on('line', async (line) => {
      const { id, page, channel, request }: ForwardedCall = JSON.parse(line);
      const response = await responders.get(page)?.answer(channel as ChannelName, request);
      if (response !== undefined) socket.write(`${JSON.stringify({ id, response })}\n`);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // The window first opens without a query. The lock screen is the cheapest one to draw.
  responders.set('', new Responder({ ...recorded('owner', 'app.get', {}), lock: 'locked' }, async () => undefined));
  const running = await launch({
    program: join(import.meta.dirname, 'recorded-main.ts'),
    keyring: 'none',
    words: [`--js-flags=${shortLivedPageFlags.join(' ')}`],
    environment: { VOUCHSAFE_E2E_RESPONDER: String((server.address() as AddressInfo).port), TZ: 'UTC' },
  });
  // A crash should fail only its own test.
  running.app.on('close', () => {
    shared = undefined;
  });
  await running.app.context().addInitScript(stopClock, nowMs);
  return running;
}

/** Also undoes what an earlier test has done to the window. */
async function load({ app, window }: RunningApp, address: string): Promise<void> {
  await window.mouse.move(0, 0);
  await inMain(() =>
    app.evaluate(({ BrowserWindow }) => {
      for (const frame of BrowserWindow.getAllWindows()) if (frame.id !== 1) frame.destroy();
      BrowserWindow.fromId(1)?.setContentSize(1280, 820);
      BrowserWindow.fromId(1)?.webContents.setZoomFactor(1);
    }),
  );
  await window.goto(address);
  await inMain(() => app.evaluate(({ BrowserWindow }) => BrowserWindow.fromId(1)?.webContents.navigationHistory.clear()));
  await settled(window);
}

/** Runs in the page. Timers keep running. */
function stopClock(atMs: number): void {
  globalThis.Date = new Proxy(Date, {
    construct: (target, args) => Reflect.construct(target, args.length === 0 ? [atMs] : args),
    get: (target, name) => (name === 'now' ? () => atMs : Reflect.get(target, name)),
  });
}

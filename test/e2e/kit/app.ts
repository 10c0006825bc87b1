/** Starts the real app for a test, with its own data folder. */

import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { _electron, type ElectronApplication, type Page } from '@playwright/test';
import { hasSandbox } from '../../kit/runner/sandbox.ts';
import { ask } from './bridge.ts';
import { watchDocuments } from './document-scrolls.ts';
import { inMain } from './in-main.ts';
import { trackDebounces } from './settled.ts';

const project = fileURLToPath(new URL('../../..', import.meta.url));
/** The temporary folder of this test file. scripts/e2e.mjs provides a folder that belongs to the system user who runs the tests. */
const folder = process.env.VOUCHSAFE_E2E_FOLDER ?? tmpdir();
const screenshots = process.env.VOUCHSAFE_E2E_SCREENSHOTS ?? join(folder, 'screenshots');
/** Outside the app, the package `electron` exports the path of its executable. */
const executable: string = createRequire(import.meta.url)('electron');

/** On Linux, the tests have a desktop of their own. On other systems, they share the developer's. */
const sharedDesktopSwitches = [
  // macOS would otherwise ask for access to the real keychain, and store a key there.
  '--use-mock-keychain',
  // A covered window would otherwise draw no frames.
  '--disable-backgrounding-occluded-windows',
  '--disable-renderer-backgrounding',
  '--disable-background-timer-throttling',
  // At a scale such as 125 %, a window cannot have every size.
  '--force-device-scale-factor=1',
];

interface LaunchOptions {
  /** The app's data folder, for example from an earlier start. The default is a new folder. */
  readonly userData?: string;
  /** `none` starts the app without the system's keyring. */
  readonly keyring?: 'system' | 'none';
  /** Additional command-line arguments, such as a deep link. */
  readonly words?: readonly string[];
  /** A program to start instead of the app's entry point. */
  readonly program?: string;
  /** Gives new networks the real development keys. In `npm run e2e`, they otherwise get those of test/kit/runner/quick-proofs.ts. */
  readonly realProofs?: boolean;
  /** Gives new networks the key for quality tests. The sample's network always has it. */
  readonly qualityKey?: boolean;
  /** Keeps the pages' animations, which are off by default. */
  readonly animations?: boolean;
  readonly environment?: Readonly<Record<string, string>>;
}

/** A running app with its main window. */
export interface RunningApp {
  readonly app: ElectronApplication;
  readonly window: Page;
  readonly userData: string;
  /** Returns the terminal output of the main process and the services. */
  readonly output: () => string;
  /** Quits the app normally. */
  close(): Promise<void>;
}

/** The apps that {@link launch} has started and that still run. */
export const runningApps = new Set<RunningApp>();

/** Creates a temporary folder. */
export function newFolder(): string {
  return mkdtempSync(join(folder, 'user-data-'));
}

/** An app process that Playwright does not control. */
interface BareStart {
  /** Returns the terminal output so far. */
  readonly output: () => string;
  /** Resolves to the exit code, or to null if the process was killed. */
  readonly ended: Promise<number | null>;
  /** Kills the process. */
  end(): void;
}

/** Starts the app without Playwright, to test a second instance or a start that fails. */
export function startBare(userData: string, options: Omit<LaunchOptions, 'userData'> = {}): BareStart {
  const child = spawn(executable, [...(hasSandbox ? [] : ['--no-sandbox']), ...words(userData, options)], { env: environmentFor(options) });
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
  const ended = new Promise<number | null>((resolve) => child.on('exit', (code) => resolve(code)));
  return { output: () => text, ended, end: () => void child.kill('SIGKILL') };
}

function words(userData: string, { keyring, program = project, words: more = [] }: LaunchOptions): string[] {
  const store = `--password-store=${keyring === 'none' ? 'basic' : 'gnome-libsecret'}`;
  return [program, `--user-data-dir=${userData}`, ...(process.platform === 'linux' ? [store] : sharedDesktopSwitches), ...more];
}

function environmentFor({ environment, realProofs, qualityKey }: LaunchOptions): Record<string, string> {
  const { ELECTRON_RUN_AS_NODE: _, ...env } = process.env;
  if (!realProofs && env.VOUCHSAFE_E2E_QUICK_CACHE !== undefined) env.XDG_CACHE_HOME = env.VOUCHSAFE_E2E_QUICK_CACHE;
  env.VOUCHSAFE_QUALITY_KEY = qualityKey ? '' : 'off';
  return { ...(env as Record<string, string>), ...environment };
}

/** Starts the app and waits for its main window. */
export async function launch(options: LaunchOptions = {}): Promise<RunningApp> {
  const userData = options.userData ?? newFolder();
  const app = await _electron.launch({
    executablePath: executable,
    args: ['-r', join(project, 'test/e2e/kit/hold-start.cjs'), ...words(userData, options)],
    chromiumSandbox: hasSandbox,
    // Turn off Playwright's colour scheme emulation, so the app chooses the theme of all its windows.
    colorScheme: null,
    env: environmentFor(options),
    timeout: 60_000,
  });
  let text = '';
  const hear = (chunk: Buffer) => {
    text += chunk.toString();
  };
  app.process().stdout?.on('data', hear);
  app.process().stderr?.on('data', hear);
  await inMain(() => app.evaluate((electron) => electron.app.emit('test-attached')));
  const window = await app.firstWindow({ timeout: 120_000 });
  await window.waitForLoadState('domcontentloaded');
  await watchDocuments(app);
  for (const script of options.animations ? [trackDebounces] : [trackDebounces, disableAnimations]) {
    await app.context().addInitScript(script);
    for (const page of app.windows()) await page.evaluate(script);
  }
  // Turn off the auto-lock. The virtual desktop is always idle, so the app would lock during a long test.
  await ask(window, 'app.settings', { autoLockMinutes: 0 });
  if (process.platform !== 'linux') {
    await ask(window, 'app.settings', { notifications: false });
    // The app locks with the screen.
    await inMain(() => app.evaluate(({ powerSaveBlocker }) => powerSaveBlocker.start('prevent-display-sleep')));
  }
  const running = { app, window, userData, output: () => text, close: () => app.close() };
  runningApps.add(running);
  app.on('close', () => runningApps.delete(running));
  return running;
}

/** Runs in the page. The virtual display has no graphics card, so the processor would draw each frame of a spinner. */
function disableAnimations(): void {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('*, ::before, ::after { animation: none !important; transition: none !important }');
  document.adoptedStyleSheets.push(sheet);
}

export const wantsPictures = process.env.VOUCHSAFE_E2E_PICTURES === 'true';

/** Calls {@link savePicture} if the run was started with `--pictures`. */
export async function picture(app: ElectronApplication, name: string, page?: Page): Promise<void> {
  if (wantsPictures) await savePicture(app, name, page);
}

/** Saves a screenshot at the current zoom. It shows `page`, or the main window by default. */
export async function savePicture(app: ElectronApplication, name: string, page?: Page): Promise<void> {
  mkdirSync(screenshots, { recursive: true });
  const png = await inMain(async () => {
    const window =
      page === undefined
        ? await app.evaluateHandle(({ BrowserWindow }) => BrowserWindow.getAllWindows().find((each) => each.getParentWindow() === null))
        : await app.browserWindow(page);
    return window.evaluate(async (shown) => {
      // The window shows a change only after the next frame has been drawn.
      await shown?.webContents.executeJavaScript('new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))');
      return (await shown?.webContents.capturePage())?.toPNG().toString('base64') ?? '';
    });
  });
  writeFileSync(join(screenshots, `${name}.png`), Buffer.from(png, 'base64'));
}

/** Deletes an app's data folder. */
export function remove(userData: string): void {
  rmSync(userData, { recursive: true, force: true });
}

/** Starts the real app for a test, with its own data folder. */

import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { _electron, type ElectronApplication, type Page } from '@playwright/test';
import { hasSandbox } from '../kit/sandbox.ts';
import { ask } from './bridge.ts';
import { watchDocuments } from './document-scrolls.ts';
import { inMain } from './in-main.ts';

const project = fileURLToPath(new URL('../..', import.meta.url));
/** The temporary folder of this run. scripts/e2e.mjs provides a folder that belongs to the system user who runs the tests. */
const folder = process.env.VOUCHSAFE_E2E_FOLDER ?? tmpdir();
const screenshots = join(folder, 'screenshots');
const executable = join(process.env.ELECTRON_OVERRIDE_DIST_PATH ?? join(project, 'node_modules/electron/dist'), 'electron');

interface LaunchOptions {
  /** The app's data folder, for example from an earlier start. The default is a new folder. */
  readonly userData?: string;
  /** `none` starts the app without the system's keyring. */
  readonly keyring?: 'system' | 'none';
  /** Additional command-line arguments, such as a deep link. */
  readonly words?: readonly string[];
  /** A program to start instead of the app's entry point. */
  readonly program?: string;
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
  return [program, `--user-data-dir=${userData}`, `--password-store=${keyring === 'none' ? 'basic' : 'gnome-libsecret'}`, ...more];
}

function environmentFor({ environment }: LaunchOptions): Record<string, string> {
  const { ELECTRON_RUN_AS_NODE: _, ...env } = process.env;
  return { ...(env as Record<string, string>), ...environment };
}

/** Starts the app and waits for its main window. */
export async function launch(options: LaunchOptions = {}): Promise<RunningApp> {
  const userData = options.userData ?? newFolder();
  const app = await _electron.launch({
    executablePath: executable,
    args: words(userData, options),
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
  const window = await app.firstWindow();
  await window.waitForLoadState('domcontentloaded');
  await watchDocuments(app);
  // Turn off the auto-lock. The virtual desktop is always idle, so the app would lock during a long test.
  await ask(window, 'app.settings', { autoLockMinutes: 0 });
  return { app, window, userData, output: () => text, close: () => app.close() };
}

/** Saves a screenshot at the current zoom, for manual review. The screenshot shows `page`, or the main window by default. */
export async function picture(app: ElectronApplication, name: string, page?: Page): Promise<void> {
  mkdirSync(screenshots, { recursive: true });
  const png = await inMain(async () => {
    const window =
      page === undefined
        ? await app.evaluateHandle(({ BrowserWindow }) => BrowserWindow.getAllWindows().find((each) => each.getParentWindow() === null))
        : await app.browserWindow(page);
    return window.evaluate(async (shown) => {
      // Force a repaint, because the window may still show an old frame.
      shown?.webContents.invalidate();
      await new Promise((resolve) => setTimeout(resolve, 150));
      return (await shown?.webContents.capturePage())?.toPNG().toString('base64') ?? '';
    });
  });
  writeFileSync(join(screenshots, `${name}.png`), Buffer.from(png, 'base64'));
}

/** Deletes an app's data folder. */
export function remove(userData: string): void {
  rmSync(userData, { recursive: true, force: true });
}

/**
 * The app's entry point. With `--headless`, it runs the command-line program. Otherwise it configures Electron, takes the single-instance
 * lock and starts app.ts.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { app, dialog, session } from 'electron';
import { preventCoreFiles } from '../../core/platform/system/core-files.ts';
import { isHeadless, runHeadless } from '../headless.ts';
import type { RunningApp } from './app.ts';
import { handleWindowCalls } from './calls/router.ts';
import { rendererFolder } from './folders.ts';
import { argsWithoutLongLink, invitationAmong, linkAmong, linkScheme } from './links/link-scheme.ts';
import { chooseProfile } from './trial.ts';
import { declareAppScheme, serveApp } from './windows/app-protocol.ts';
import { applyContentRules, applySessionRules } from './windows/content-rules.ts';
import { openFrame } from './windows/window-frame.ts';

const started = Promise.withResolvers<RunningApp>();
/** Resolves to the running app. Only `npm run dev` uses it (scripts/dev/in-app.mjs). */
export const running = started.promise;

/** The app waits at most this long for the page's first paint. A broken page, or a page without a display, may never paint. */
const paintMsMax = 2_000;

chooseProfile();
const shortenedArgs = argsWithoutLongLink(process.argv);
if (isHeadless(process.argv)) await runHeadless(process.argv);
else if (shortenedArgs !== null) relaunch(shortenedArgs);
else if (app.requestSingleInstanceLock()) openWindows();
else exitWithoutInstanceLock();

function relaunch([, ...args]: readonly string[]): void {
  app.relaunch({ args: [...args] });
  app.exit(0);
}

/**
 * Exits the app after it has failed to get the single-instance lock.
 * Usually another instance holds the lock, and that instance has received this instance's arguments.
 * Taking the lock also fails if the data folder is not writable. In that case the user sees an error.
 */
function exitWithoutInstanceLock(): void {
  app
    .whenReady()
    .then(async () => (await import('./installation/disk.ts')).requireWritable(app.getPath('userData')))
    .then(() => app.quit(), failToStart);
}

async function failToStart(error: unknown): Promise<void> {
  const { viewOfError } = await import('../../core/platform/hosting/link.ts');
  const { chosenLanguage, inLanguage } = await import('../language.ts');
  const { say } = await import('../../core/base/sentence.ts');
  const { code, what, consequence, remedy } = viewOfError(error);
  const textIn = (language: 'en' | 'de') =>
    [...[what, consequence, remedy].map((sentence) => inLanguage(sentence, language)), code].join('\n\n');
  // Also write the error to stderr, because there may be no display for the dialog.
  process.stderr.write(`${textIn('en')}\n`);
  // Use the system's language, because the settings file may be unreadable.
  const language = chosenLanguage('system', app.getPreferredSystemLanguages());
  dialog.showErrorBox(inLanguage(say`Vouchsafe cannot start`, language), textIn(language));
  app.exit(1);
}

function openWindows(): void {
  preventCoreFiles();
  // On Linux, the root user must start the app with --no-sandbox. With that switch, Chromium refuses to start sandboxed child processes. So
  // the app enables the sandbox only if the switch is absent.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
  // This id must match appId in electron-builder.yml. The Windows taskbar uses the id to group the app's window with its shortcut.
  if (process.platform === 'win32') app.setAppUserModelId('org.vouchsafe.app');
  declareAppScheme();
  applyContentRules();
  // On Linux, the package's .desktop file registers the `vouchsafe:` scheme. Calling `setAsDefaultProtocolClient` on Linux would run an
  // external program and delay the start.
  if (app.isPackaged && process.platform !== 'linux') app.setAsDefaultProtocolClient(linkScheme);
  // A `vouchsafe:` link or an invitation may arrive before the app is ready to open it. It waits in this list.
  const links: string[] = [];
  let follow = (link: string): unknown => links.push(link);
  let show = (): void => undefined;
  app.on('open-url', (event, link) => {
    event.preventDefault();
    follow(link);
  });
  app.on('open-file', (event, path) => {
    event.preventDefault();
    follow(path);
  });
  app.on('second-instance', (_, argv, workingFolder) => {
    show();
    const link = linkAmong(argv) ?? invitationAmong(argv, workingFolder);
    if (link !== undefined) follow(link);
  });
  app
    .whenReady()
    .then(async () => {
      applySessionRules(session.defaultSession);
      serveApp(session.defaultSession, rendererFolder);
      const frame = openFrame(app.getPath('userData'));
      // Loading the app's code would delay the first paint, so the code is loaded only after the page has painted.
      // The page's IPC calls wait until the app is ready.
      const running = Promise.race([frame.painted, delay(paintMsMax)]).then(async () => {
        const { startApp } = await import('./app.ts');
        // If the user closed the window meanwhile, Electron is quitting and the app must not start.
        return frame.window.isDestroyed() ? new Promise<never>(() => undefined) : startApp(frame);
      });
      started.resolve(running);
      handleWindowCalls('call', async () => (await running).calls);
      const { followLink, showWindow } = await running;
      follow = followLink;
      show = showWindow;
      const startupLink = linkAmong(process.argv) ?? invitationAmong(process.argv, process.cwd());
      for (const link of startupLink === undefined ? links : [startupLink, ...links]) followLink(link);
    })
    .catch(failToStart);
}

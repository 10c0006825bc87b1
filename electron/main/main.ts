/**
 * The program's start: the command line where it is asked for; otherwise what must be said before Electron is ready, one
 * instance at a time, and then the app (app.ts).
 */
import { setTimeout as delay } from 'node:timers/promises';
import { app, dialog, session } from 'electron';
import { keepMemoryOutOfCoreFiles } from '../core-files.ts';
import { isHeadless, runHeadless } from '../headless.ts';
import type { RunningApp } from './app.ts';
import { declareAppScheme, serveApp } from './app-protocol.ts';
import { applyContentRules, applySessionRules } from './content-rules.ts';
import { linkAmong, linkScheme, wordsWithoutLongLink } from './link-scheme.ts';
import { rendererFolder } from './places.ts';
import { answerWindow } from './router.ts';
import { openFrame } from './window-frame.ts';

const started = Promise.withResolvers<RunningApp>();
/** The app, once it runs, for `npm run dev` (scripts/dev/in-app.mjs). Nothing in a package imports this file. */
export const running = started.promise;

/** A page that paints nothing for so long has no display, or is broken: the app starts all the same. */
const paintMsMax = 2_000;

app.setName('Vouchsafe');
const shortened = wordsWithoutLongLink(process.argv);
if (isHeadless(process.argv)) runHeadless(process.argv);
else if (shortened !== null) startAgain(shortened);
else if (app.requestSingleInstanceLock()) openWindows();
else leave();

function startAgain([, ...words]: readonly string[]): void {
  app.relaunch({ args: [...words] });
  app.exit(0);
}

/** Without the lock this is a second start, whose words the first has got; or the folder takes no lock. */
function leave(): void {
  app
    .whenReady()
    .then(async () => (await import('./disk.ts')).requireWritable(app.getPath('userData')))
    .then(() => app.quit(), failToStart);
}

async function failToStart(error: unknown): Promise<void> {
  const { viewOfError } = await import('../link.ts');
  const { chosenLanguage, inLanguage } = await import('../language.ts');
  const { say } = await import('../../core/base/sentence.ts');
  const { code, what, consequence, remedy } = viewOfError(error);
  const textIn = (language: 'en' | 'de') =>
    [...[what, consequence, remedy].map((sentence) => inLanguage(sentence, language)), code].join('\n\n');
  // Whoever started it in a terminal reads it there, also where there is no screen.
  process.stderr.write(`${textIn('en')}\n`);
  // The user's wish stands in a file that may be what cannot be read.
  const language = chosenLanguage('system', app.getPreferredSystemLanguages());
  dialog.showErrorBox(inLanguage(say`Vouchsafe cannot start`, language), textIn(language));
  app.exit(1);
}

function openWindows(): void {
  keepMemoryOutOfCoreFiles();
  // With --no-sandbox (root on Linux has no other way) Chromium refuses to start children that are to be sandboxed.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
  // The appId of electron-builder.yml: Windows joins the window and its shortcut by it.
  if (process.platform === 'win32') app.setAppUserModelId('org.vouchsafe.app');
  declareAppScheme();
  applyContentRules();
  // On Linux the package's desktop file says it already; here it would be a program of the desktop for which the start waits.
  if (app.isPackaged && process.platform !== 'linux') app.setAsDefaultProtocolClient(linkScheme);
  // A link may come before the app is ready to follow it.
  const links: string[] = [];
  let follow = (link: string): unknown => links.push(link);
  let show = (): void => undefined;
  app.on('open-url', (event, link) => {
    event.preventDefault();
    follow(link);
  });
  app.on('second-instance', (_, argv) => {
    show();
    const link = linkAmong(argv);
    if (link !== undefined) follow(link);
  });
  app
    .whenReady()
    .then(async () => {
      applySessionRules(session.defaultSession);
      serveApp(session.defaultSession, rendererFolder);
      const frame = openFrame(app.getPath('userData'));
      // The app's code takes longer to read than a page to come, and the page would wait: it comes first, and asks what is answered then.
      const running = Promise.race([frame.painted, delay(paintMsMax)]).then(async () => {
        const { startApp } = await import('./app.ts');
        // Whoever closed the window meanwhile has ended the program: Electron quits with its last window, and nothing is to begin.
        return frame.window.isDestroyed() ? new Promise<never>(() => undefined) : startApp(frame);
      });
      started.resolve(running);
      answerWindow('call', async () => (await running).calls);
      const { followLink, showWindow } = await running;
      follow = followLink;
      show = showWindow;
      const first = linkAmong(process.argv);
      for (const link of first === undefined ? links : [first, ...links]) followLink(link);
    })
    .catch(failToStart);
}

/**
 * Applies Electron's security checklist to all pages. No page may navigate, open windows, embed a webview, get a permission or
 * load remote content.
 */
import { app, type Session, shell } from 'electron';

/** Sites that a page may open in the user's browser. */
const openableHosts: readonly string[] = ['github.com'];

/** Whether an address may be opened in the user's browser. */
export function isOpenable(address: string): boolean {
  if (!URL.canParse(address)) return false;
  const { protocol, hostname, port, username, password } = new URL(address);
  return protocol === 'https:' && port === '' && username === '' && password === '' && openableHosts.includes(hostname);
}

/** Restricts all web contents (Electron's term for pages) that are created after this call. */
export function applyContentRules(): void {
  app.on('web-contents-created', (_, contents) => {
    contents.on('will-navigate', (event) => event.preventDefault());
    contents.on('will-frame-navigate', (event) => event.preventDefault());
    contents.on('will-redirect', (event) => event.preventDefault());
    contents.on('will-attach-webview', (event) => event.preventDefault());
    contents.setWindowOpenHandler(({ url }) => {
      if (isOpenable(url)) void shell.openExternal(url);
      return { action: 'deny' };
    });
  });
}

/** Denies all permissions, devices and downloads. Allows only requests for the app's own pages. */
export function applySessionRules(session: Session): void {
  session.setPermissionRequestHandler((_contents, _permission, decide) => decide(false));
  session.setPermissionCheckHandler(() => false);
  session.setDevicePermissionHandler(() => false);
  session.setDisplayMediaRequestHandler(null);
  session.on('will-download', (event) => event.preventDefault());
  session.webRequest.onBeforeRequest((request, decide) => {
    const isOwn = ['app:', 'data:', 'blob:', 'devtools:'].includes(new URL(request.url).protocol);
    decide({ cancel: !isOwn });
  });
  session.setSpellCheckerEnabled(false);
}

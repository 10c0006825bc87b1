/**
 * Serves the app's built pages at app://vouchsafe/. A content security policy lets each page load only the app's own files.
 * Invariant: no request path can read outside the folder of the pages.
 */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { extname, join, sep } from 'node:path';
import { type Protocol, protocol } from 'electron';

const SCHEME = 'app';
const HOST = 'vouchsafe';

export function pageUrl(page: 'index' | 'secret'): string {
  return `${SCHEME}://${HOST}/${page}.html`;
}

/**
 * Whether `address` is the given page of the app. router.ts uses this function to check the sender of every IPC message.
 */
export function isOwnPage(address: string, page: 'index' | 'secret'): boolean {
  if (!URL.canParse(address)) return false;
  const { protocol: scheme, host, pathname } = new URL(address);
  return scheme === `${SCHEME}:` && host === HOST && pathname === `/${page}.html`;
}

/**
 * Returns the content security policy. The policy allows inline `style` attributes, because React Aria uses them to position overlays.
 * A `<style>` element must carry this page's nonce.
 */
function contentPolicy(nonce: string | undefined): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self'${nonce === undefined ? '' : ` 'nonce-${nonce}'`}`,
    "style-src-attr 'unsafe-inline'",
    "img-src 'self' data:",
    "font-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "object-src 'none'",
  ].join('; ');
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.woff2': 'font/woff2',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.json': 'application/json',
};

/** Registers the `app://` scheme. Must be called before Electron's `ready` event. */
export function declareAppScheme(): void {
  // With a code cache, Chromium compiles the pages' scripts only once, and not at every start.
  const privileges = { standard: true, secure: true, supportFetchAPI: true, codeCache: true };
  protocol.registerSchemesAsPrivileged([{ scheme: SCHEME, privileges }]);
}

export function serveApp(session: { readonly protocol: Protocol }, folder: string): void {
  session.protocol.handle(SCHEME, async (request) => {
    const file = request.method === 'GET' ? fileOf(request.url, folder) : undefined;
    const type = file === undefined ? undefined : types[extname(file)];
    if (file === undefined || type === undefined) return responseOf(404);
    try {
      const content = await readFile(file);
      if (extname(file) !== '.html') return responseOf(200, content, type);
      const nonce = randomBytes(16).toString('base64');
      return responseOf(200, withNonce(content.toString('utf8'), nonce), type, nonce);
    } catch (error) {
      if (['ENOENT', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return responseOf(404);
      throw error;
    }
  });
}

/** Maps an address to its file. Returns undefined for an address outside `folder`. */
export function fileOf(address: string, folder: string): string | undefined {
  const { host, pathname } = new URL(address);
  if (host !== HOST) return undefined;
  let path: string;
  try {
    path = decodeURIComponent(pathname);
  } catch {
    return undefined; // invalid percent-encoding, which the app's own addresses never contain
  }
  const file = join(folder, path);
  return file.startsWith(folder + sep) && !path.includes('\0') ? file : undefined;
}

/**
 * Adds a meta tag with the nonce. React Aria reads the nonce from this tag, and sets it on the `<style>` elements that it creates.
 * Chromium hides `nonce` attributes from CSS, so a style sheet cannot leak the nonce.
 */
function withNonce(page: string, nonce: string): string {
  return page.replace('<head>', `<head><meta property="csp-nonce" nonce="${nonce}">`);
}

function responseOf(status: number, body: Uint8Array<ArrayBuffer> | string | null = null, type = 'text/plain', nonce?: string): Response {
  return new Response(body, {
    status,
    headers: {
      'content-type': type,
      'content-security-policy': contentPolicy(nonce),
      'x-content-type-options': 'nosniff',
      'cross-origin-opener-policy': 'same-origin',
      'referrer-policy': 'no-referrer',
    },
  });
}

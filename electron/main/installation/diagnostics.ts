/**
 * Builds the diagnostics bundle for bug reports: versions, states, settings and log lines.
 * Invariant: placeholders replace all chain addresses, ids, hashes, recovery phrases and the path of the user's home folder.
 */
import { homedir, release, totalmem } from 'node:os';
import { visibleJson } from '../../../core/base/visible-text.ts';
import type { ServiceView, SettingsView } from '../../views.ts';
import type { LogLine } from '../services/service-logs.ts';

export interface DiagnosticsInput {
  readonly versions: Readonly<Record<string, string>>;
  readonly packaged: boolean;
  readonly keychain: { readonly mode: string; readonly backend: string };
  readonly settings: SettingsView;
  readonly services: readonly ServiceView[];
  readonly profiles: number;
  readonly networks: number;
  readonly logs: readonly LogLine[];
}

/** Returns the bundle as JSON. The path `home` is redacted, because it usually contains the user's name. */
export function diagnosticsText(input: DiagnosticsInput, home = homedir()): string {
  const bundle = {
    format: 'vouchsafe-diagnostics',
    version: 1,
    system: { platform: process.platform, arch: process.arch, release: release(), memoryBytes: totalmem() },
    ...input,
    logs: input.logs.map(formatLogLine),
  };
  return `${visibleJson(redact(JSON.stringify(bundle, null, 2), home))}\n`;
}

/** Formats log lines that the user can send to others. The lines are redacted in the same way as the diagnostics bundle. */
export function logsText(lines: readonly LogLine[], home = homedir()): string {
  return redact(lines.map((line) => `${formatLogLine(line)}\n`).join(''), home);
}

function formatLogLine({ atMs, service, text }: LogLine): string {
  return `${new Date(atMs).toISOString()} ${service}: ${text}`;
}

/** Replaces text that could identify a person. */
export function redact(text: string, home: string): string {
  const userName = home.split(/[\\/]/).at(-1) ?? '';
  const inJson = JSON.stringify(home).slice(1, -1);
  return [home, inJson]
    .filter((path) => path.length > 1)
    .reduce((rest, path) => rest.replaceAll(path, '<home>'), text)
    .replace(/0x[0-9a-fA-F]{16,}/g, '<hex>')
    .replace(/\b[0-9a-f]{20,}\b/g, '<id>')
    .replace(/\b\d{20,}\b/g, '<number>')
    .replace(/(?:[a-z]{3,8} ){11,}[a-z]{3,8}/g, '<words>')
    .replaceAll(userName.length > 3 ? userName : '\0', '<user>');
}

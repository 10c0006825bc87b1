/**
 * What `vouchsafe service` needs from systemd, launchd and the Task Scheduler (docs/spec/delegates.md#system-services).
 * A manager only lists steps. The command carries them out with administrator rights, or prints them for `--dry-run`.
 */

export type CommandLine = readonly [program: string, ...args: string[]];

/** Either runs a program of the system, or writes a file that everybody may read. Each step is safe to repeat. */
export type Step = { readonly command: CommandLine } | { readonly file: string; readonly text: string };

export interface ServiceDefinition {
  /** Has only letters, digits, dots and hyphens, so it needs no quoting. */
  readonly name: string;
  /** The account's name, or its SID on Windows. */
  readonly account: string;
  readonly command: CommandLine;
  /** Every user of the computer can read these variables, so they must hold no secret. */
  readonly environment: Readonly<Record<string, string>>;
  /** Whether the service may listen on a port below 1024. */
  readonly opensLowPorts: boolean;
  readonly isAppImage: boolean;
  /** A file with the password of the Windows account. */
  readonly passwordFile?: string | undefined;
}

export interface ServiceManager {
  /** Returns the service's private folder. Only an administrator can change the folders above it. */
  folder(name: string): string;
  /** Returns a command that needs no rights, and succeeds if the system will start the service at boot. */
  enabledCheck(name: string): CommandLine;
  createFolder(service: ServiceDefinition): Step[];
  /** Registers the service, which must be stopped, and starts it. */
  start(service: ServiceDefinition): Step[];
  /** Does nothing if the service is not registered. */
  stop(name: string): Step[];
  /** Unregisters the stopped service, and removes its folder, which must be empty or a link. A link's target stays. */
  remove(name: string): Step[];
}

export const RESTART_SECONDS = 10;
export const STOP_SECONDS = 90;

export const run = (...command: CommandLine): Step => ({ command });

export function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

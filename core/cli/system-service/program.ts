/** Finds a command that starts this installation of Vouchsafe, and still does so after a reboot and after an update. */
import { closeSync, openSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { release } from '../../base/release.ts';
import { appImageOf, headlessSwitch, isInTemporaryPlace } from '../../platform/system/own-process.ts';
import type { CommandLine } from '../../program/system-service/service-manager.ts';
import { refusal } from './refusal.ts';

export interface Program {
  readonly command: CommandLine;
  /** The file that an update replaces. */
  readonly file: string;
  readonly isAppImage: boolean;
}

/** Electron adds `type` and `defaultApp` to `process`. */
type Runtime = Pick<NodeJS.Process, 'execPath' | 'env'> & { readonly type?: string; readonly defaultApp?: boolean };

/** @throws AppError `SYSTEM_SERVICE_PROGRAM` */
export function findProgram(runtime: Runtime = process): Program {
  const program = runtime.type === 'browser' && !runtime.defaultApp ? packagedProgram(runtime) : npmProgram(runtime);
  const temporary = program.command.find(isInTemporaryPlace);
  if (temporary !== undefined)
    throw refusal(
      'SYSTEM_SERVICE_PROGRAM',
      `${temporary} is in a temporary place, so it may be gone after a restart.`,
      'Install it in a permanent folder, and repeat the command from there.',
    );
  if (program.file.toLowerCase().includes(`vouchsafe-${release}`))
    throw refusal(
      'SYSTEM_SERVICE_PROGRAM',
      `The path ${program.file} contains the version, so the service would lose its program at the next update.`,
      `Rename the file or folder, leaving out "-${release}", and repeat the command from there.`,
    );
  return program;
}

function packagedProgram(runtime: Runtime): Program {
  const appImage = appImageOf(runtime);
  const file = appImage ?? runtime.execPath;
  // Chromium's sandbox would need privileges, and a service loads no page.
  return { command: [file, '--no-sandbox', '--log-level=3', headlessSwitch, '--'], file, isAppImage: appImage !== undefined };
}

/** This process may run from a copy in the cache, so the script that started it names the real entry (scripts/setup/places.mjs). */
function npmProgram({ env }: Runtime): Program {
  const { VOUCHSAFE_ENTRY_NODE: node, VOUCHSAFE_ENTRY_SCRIPT: script } = env;
  if (!node || !script)
    throw refusal(
      'SYSTEM_SERVICE_PROGRAM',
      'This process was not started by an installed `vouchsafe` command.',
      'Repeat the command with `vouchsafe`, or with `npm run vouchsafe` in a clone.',
    );
  return { command: [stableNode(node), script], file: join(dirname(script), '..', 'package.json'), isAppImage: false };
}

/** Homebrew and Snap delete the folders of old versions, and keep a link to the current one. */
function stableNode(node: string): string {
  return node.replace(/\/Cellar\/([^/]+)\/[^/]+\//, '/opt/$1/').replace(/^\/snap\/node\/\d+\//, '/snap/node/current/');
}

/** Throws unless the effective user can reach the program. */
export function requireReachable({ command, file }: Program, username: string): void {
  for (const path of [command[0], file]) {
    try {
      // `existsSync` would use the rights of the real user, who may be root.
      closeSync(openSync(path, 'r'));
    } catch {
      throw refusal(
        'SYSTEM_SERVICE_PROGRAM',
        `The account ${username}, which owns the home, cannot read ${path}.`,
        'Install it for all users of this computer, and repeat the command.',
      );
    }
  }
}

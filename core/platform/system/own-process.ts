/**
 * Starts one of Vouchsafe's own programs as a child process: the command line, the prover, a ceremony job (which makes proving keys), a
 * keeper (which holds a share of the network's secret key) or a source (which records a machine's readings).
 * On plain Node, and when Electron runs in Node mode, the child runs a script.
 * A bundled parent takes that script from its own bundle (core/cli/build.ts), because a bundle loads much faster than the source files.
 * A packaged app has no Node mode, because Electron's build option (fuse) RunAsNode is off.
 * A packaged app therefore starts a second copy of itself without windows, and selects the program with a command-line argument.
 */
import { type ChildProcess, type SerializationType, type StdioOptions, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const programs = {
  'command-line': '../../cli/main.ts',
  prover: '../proving/prover-process.ts',
  ceremony: '../proving/ceremony/ceremony-process.ts',
  keeper: '../../network/authority/keeper/keeper-process.ts',
  source: '../../features/sources/connectors/source-process.ts',
  'scan-thread': '../tables/import/scan-thread.ts',
} as const;
type OwnProgram = keyof typeof programs;

/** The command-line switch that makes the app run without windows. */
export const headlessSwitch = '--headless';
/**
 * Each of these arguments selects a program if it follows {@link headlessSwitch}.
 * The app treats any other argument as a `vouchsafe` command.
 */
export const programArguments = {
  prover: 'prover-process',
  ceremony: 'ceremony-process',
  keeper: 'keeper-process',
  source: 'source-process',
} as const;
/**
 * The name of the environment variable that passes the path of the packaged app to the app's services (Electron's utility processes).
 * A service cannot use its own `execPath`, because on macOS that path points to a different program.
 */
export const executableVariable = 'VOUCHSAFE_EXECUTABLE';

/** Folders that the system empties, the cache of npx, and a macOS app that was not moved to Applications. */
const temporaryPlace = /^(?:\/private)?\/(?:tmp|var\/tmp|run)\/|[\\/](?:_npx|AppTranslocation)[\\/]|^\/Volumes\/Vouchsafe/;

/** Whether a program at this path may be gone after a restart. */
export const isInTemporaryPlace = (path: string): boolean => temporaryPlace.test(path) || path.startsWith(tmpdir() + sep);

/** Returns the AppImage file from which the app runs, if any. Its `execPath` must not be stored, because it changes with each start. */
export function appImageOf({ execPath, env }: Pick<NodeJS.Process, 'execPath' | 'env'>): string | undefined {
  // The variables can also come from another AppImage, such as a terminal.
  return env.APPDIR && execPath.startsWith(env.APPDIR) ? env.APPIMAGE : undefined;
}

interface ElectronProcess {
  /** The value is `browser` in the app's main process and `utility` in its services. It is absent when Electron runs in Node mode. */
  readonly type?: string;
  /** Whether Electron was started with the app's path as an argument. This is the case in a source checkout. */
  readonly defaultApp?: boolean;
}

let bundleFolder: string | undefined;

/** Makes later child processes start from the bundle in `folder`. The bundler adds a call of this function to each bundle. */
export function startProgramsFrom(folder: string): void {
  bundleFolder = folder;
}

/** Returns the program's script in the bundle, or its source file if the bundle does not contain that program. */
export function findScript(program: OwnProgram): string {
  const source = fileURLToPath(new URL(programs[program], import.meta.url));
  if (bundleFolder === undefined) return source;
  const bundled = join(bundleFolder, basename(source).replace(/\.ts$/, '.js'));
  return existsSync(bundled) ? bundled : source;
}

export function startOwnProcess(
  program: Exclude<OwnProgram, 'scan-thread'>,
  args: readonly string[],
  stdio: StdioOptions,
  serialization: SerializationType = 'json',
): ChildProcess {
  const { type, defaultApp } = process as unknown as ElectronProcess;
  // Without `--`, Electron on Windows exits silently if an argument follows a URL.
  const childArgs = program === 'command-line' ? ['--', ...args] : [programArguments[program]];
  const executable = type === 'utility' ? process.env[executableVariable] : undefined;
  // Turn off Chromium's sandbox. On Linux, a child process of a service may lack the privilege to start the sandbox.
  // Turning it off is safe, because the sandbox applies only to web pages, and the child opens no web page.
  // For a source, `--no-zygote` also saves Chromium's two helper processes, because a plant runs many sources.
  const unsandboxed = program === 'source' ? ['--no-sandbox', '--no-zygote'] : ['--no-sandbox'];
  if (executable) return spawn(executable, [...unsandboxed, headlessSwitch, ...childArgs], { stdio, serialization });
  if (type !== 'browser') {
    const file = findScript(program);
    return spawn(process.execPath, [file, ...args], { env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' }, stdio, serialization });
  }
  const app = defaultApp ? [fileURLToPath(new URL('../../..', import.meta.url))] : [];
  // If this process runs without Chromium's sandbox, the child needs the same switch.
  const switches = program === 'source' || process.argv.includes('--no-sandbox') ? unsandboxed : [];
  return spawn(process.execPath, [...switches, ...app, headlessSwitch, ...childArgs], { stdio, serialization });
}

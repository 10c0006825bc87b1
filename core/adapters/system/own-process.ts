/**
 * Starts the command line, the prover, a ceremony job or a share keeper as a child process.
 * When Electron runs as Node, the child runs a source file. A packaged app cannot run as Node, because the RunAsNode fuse is off.
 * A packaged app therefore starts a second copy of itself without windows, and arguments select the program.
 */
import { type ChildProcess, type SerializationType, type StdioOptions, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const programs = {
  'command-line': '../../cli/main.ts',
  prover: '../proving/prover-process.ts',
  ceremony: '../ceremony/ceremony-process.ts',
  keeper: '../../services/authority/keeper-process.ts',
} as const;
type OwnProgram = keyof typeof programs;

/** Switch of the app that makes it run without windows. */
export const headlessSwitch = '--headless';
/** After {@link headlessSwitch}, these arguments select a program. Any other argument is treated as a `vouchsafe` command. */
export const programWords = { prover: 'prover-process', ceremony: 'ceremony-process', keeper: 'keeper-process' } as const;
/**
 * This environment variable tells the app's services the path of the packaged app.
 * A service cannot use its own `execPath`, because on macOS that path points to a different program.
 */
export const executableVariable = 'VOUCHSAFE_EXECUTABLE';

/** Electron's additions to Node's `process`. */
interface ElectronProcess {
  /** `browser` in the app's main process, `utility` in its services. Absent when Electron runs as Node. */
  readonly type?: string;
  /** Whether Electron got the app's path as an argument, as it does in a source checkout. */
  readonly defaultApp?: boolean;
}

export function startOwnProcess(
  program: OwnProgram,
  args: readonly string[],
  stdio: StdioOptions,
  serialization: SerializationType = 'json',
): ChildProcess {
  const { type, defaultApp } = process as unknown as ElectronProcess;
  const own = program === 'command-line' ? args : [programWords[program]];
  const executable = type === 'utility' ? process.env[executableVariable] : undefined;
  // Turn off Chromium's sandbox, because on Linux a service's child process may lack the privilege to start it. This is safe, because the
  // sandbox applies only to web pages, and the child opens none.
  if (executable) return spawn(executable, ['--no-sandbox', headlessSwitch, ...own], { stdio, serialization });
  if (type !== 'browser') {
    const file = fileURLToPath(new URL(programs[program], import.meta.url));
    return spawn(process.execPath, [file, ...args], { env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' }, stdio, serialization });
  }
  const app = defaultApp ? [fileURLToPath(new URL('../../..', import.meta.url))] : [];
  // If this process runs without Chromium's sandbox, the child needs the same switch.
  const inherited = process.argv.filter((arg) => arg === '--no-sandbox');
  return spawn(process.execPath, [...inherited, ...app, headlessSwitch, ...own], { stdio, serialization });
}

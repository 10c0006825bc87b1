/** What tests need to know about the differences between Linux, macOS and Windows. */
import { createRequire } from 'node:module';

export const isWindows = process.platform === 'win32';

/** On Windows, a signal from another process ends a process at once, without its handlers. */
export const handlesSignals = !isWindows;

/** Returns the environment variables that make `folder` the temporary folder of a process. */
export function temporaryIn(folder: string): Record<string, string> {
  return { TMPDIR: folder, TEMP: folder, TMP: folder };
}

/** Returns the path of one of Foundry's programs, which has a package for each system. */
export function foundryProgram(name: 'anvil' | 'cast' | 'forge'): string {
  const processor = process.arch === 'x64' || isWindows ? 'amd64' : process.arch;
  const file = isWindows ? `${name}.exe` : name;
  return createRequire(import.meta.url).resolve(`@foundry-rs/${name}-${process.platform}-${processor}/bin/${file}`);
}

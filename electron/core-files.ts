/** Keeps keys out of Linux core files. A core file without memory still shows where the process crashed. */
import { writeFileSync } from 'node:fs';

/** Applies to this process and to the children that it starts afterwards. */
export function keepMemoryOutOfCoreFiles(): void {
  if (process.platform !== 'linux') return;
  try {
    // The value is a bit mask of the memory types to dump.
    writeFileSync('/proc/self/coredump_filter', '0');
  } catch {
    // A system that forbids this write controls core files itself. The app still works there.
  }
}

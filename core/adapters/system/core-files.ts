/**
 * Keeps the process's memory out of Linux core dumps, because the memory holds keys.
 * A dump without the memory still shows where the process crashed.
 */
import { writeFileSync } from 'node:fs';

/** Excludes memory from the core dumps of this process, and of the child processes that it starts afterwards. */
export function keepMemoryOutOfCoreFiles(): void {
  if (process.platform !== 'linux') return;
  try {
    // The value is a bit mask of the memory types to dump.
    writeFileSync('/proc/self/coredump_filter', '0');
  } catch {
    // If the system forbids this write, the program continues with the system's own settings for core dumps.
  }
}

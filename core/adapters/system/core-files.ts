/** Prevents Linux core dumps. Even a dump without memory has the processor's registers, which can still hold a key that was copied. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

/** Turns off the core dumps of this process, and of the child processes that it starts afterwards. */
export function preventCoreFiles(): void {
  if (process.platform !== 'linux') return;
  for (const step of [excludeMemory, limitSize]) {
    try {
      step();
    } catch {
      // If the system forbids a step or lacks prlimit, its own settings apply (SECURITY.md).
    }
  }
}

/** Protects the memory where the size limit cannot be set. The value is a bit mask of the memory types to dump. */
function excludeMemory(): void {
  writeFileSync('/proc/self/coredump_filter', '0');
}

/** The kernel pipes a dump to a crash collector despite a limit of 0. A limit of one byte stops both pipes and files. */
function limitSize(): void {
  if (/^Max core file size +1 /m.test(readFileSync('/proc/self/limits', 'utf8'))) return;
  // Node has no setrlimit.
  execFileSync('/usr/bin/prlimit', ['--pid', String(process.pid), '--core=1:'], { stdio: 'ignore' });
}

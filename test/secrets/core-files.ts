/** Enables core dumps for processes killed by SIGABRT, if the kernel writes the dumps as plain files. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';

/**
 * Makes the empty `folder` the working directory, and enables core dumps for this process and its future children.
 * If the machine does not allow core dumps, returns the reason.
 */
export function allowCoreFiles(folder: string): string | undefined {
  if (process.platform !== 'linux') return `core dumps on ${process.platform} are not supported by this check`;
  const pattern = readFileSync('/proc/sys/kernel/core_pattern', 'utf8').trim();
  if (/[|/]/.test(pattern)) return `the kernel gives core dumps to "${pattern}", not to the folder of the process`;
  try {
    execFileSync('prlimit', ['--pid', String(process.pid), '--core=unlimited:unlimited'], { stdio: 'pipe' });
  } catch (error) {
    return `the limit on core dumps cannot be raised: ${error instanceof Error ? error.message.split('\n')[0] : error}`;
  }
  process.chdir(folder);
  // The product must leave no dump. That proves something only if another program leaves one.
  spawnSync('sh', ['-c', 'kill -ABRT $$']);
  const dumps = readdirSync(folder);
  for (const dump of dumps) rmSync(dump);
  return dumps.length === 0 ? 'the kernel wrote none for a crashed shell' : undefined;
}

/**
 * A validator's disk that a test can fill and free. If mounting is allowed, the disk is a tmpfs, and `fill` shrinks the tmpfs to the size
 * of its contents. Otherwise `fill` sets a file size limit on the validator's process.
 * The validator's writes then fail with EFBIG instead of ENOSPC.
 */
import { execFile } from 'node:child_process';
import { mkdir, statfs } from 'node:fs/promises';
import { promisify } from 'node:util';

const run = promisify(execFile);
const roomyBytes = 4 * 2 ** 30;

export interface SmallDisk {
  readonly kind: 'full' | 'limited';
  /** Makes further writes fail. */
  fill(pid: number): Promise<void>;
  makeRoom(): Promise<void>;
  remove(): Promise<void>;
}

/** Creates a validator's home folder. If mounting is allowed, the folder gets its own disk. Returns null on systems other than Linux. */
export async function smallDisk(home: string): Promise<SmallDisk | null> {
  if (process.platform !== 'linux') return null;
  await mkdir(home, { recursive: true, mode: 0o700 });
  try {
    await run('mount', ['-t', 'tmpfs', '-o', `size=${roomyBytes},mode=700`, 'tmpfs', home]);
  } catch {
    // The user is not root, or the container forbids mounting.
    return {
      kind: 'limited',
      fill: async (pid) => void (await run('prlimit', ['--pid', String(pid), '--fsize=1:'])),
      // The file size limit applies to one process, so restarting the validator removes the limit.
      makeRoom: async () => undefined,
      remove: async () => undefined,
    };
  }
  const resize = async (bytes: number) => void (await run('mount', ['-o', `remount,size=${bytes}`, home]));
  return {
    kind: 'full',
    fill: async () => {
      for (;;) {
        const { blocks, bfree, bsize } = await statfs(home);
        try {
          return await resize((blocks - bfree) * bsize);
        } catch {
          // The validator wrote more in the meantime, and a file system cannot shrink below its contents.
        }
      }
    },
    makeRoom: () => resize(roomyBytes),
    remove: async () => void (await run('umount', [home])),
  };
}

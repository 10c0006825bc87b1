/**
 * Kills a member's program, although it shares its process with the others. At the chosen moment, its folders are copied and its network
 * is cut. It later starts from that copy, so nothing remains of what it did after that moment.
 */
import { cpSync, existsSync, renameSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import type { Computer } from './computer.ts';
import { writeListeners } from './disks.ts';

const copyOf = (folder: string) => `${folder}.killed`;

/** Kills the program after `steps` uploads and finished files, or at the end of `work`, and starts it again. Returns the last step. */
export async function killDuring(computer: Computer, steps: number, work: () => Promise<void>): Promise<string> {
  const { home, link, slots } = computer;
  const folders = [home, `${home}.delta`];
  let stepsLeft = steps;
  let lastStep = 'all its work';
  const kill = () => {
    link.isFirewalled = true;
    // A deletion may still be running in the thread pool.
    for (const folder of folders.filter(existsSync))
      cpSync(folder, copyOf(folder), { recursive: true, preserveTimestamps: true, filter: existsSync });
  };
  const count = (step: string) => {
    if (--stepsLeft !== 0) return;
    lastStep = step;
    kill();
  };
  slots.onUpload = () => count('an upload');
  writeListeners.set(home, (path) => count(`writing ${basename(path)}`));
  await work();
  slots.onUpload = undefined;
  writeListeners.delete(home);
  if (stepsLeft > 0) kill();

  await computer.stop();
  for (const folder of folders) {
    rmSync(folder, { recursive: true, force: true });
    if (existsSync(copyOf(folder))) renameSync(copyOf(folder), folder);
  }
  link.isFirewalled = false;
  await computer.start();
  return lastStep;
}

/** Finds out whether Chromium's sandbox works here. It does not work for root, or where user namespaces are forbidden, as in a container. */
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { electronProgram } from './runtime.ts';

const check = join(import.meta.dirname, '../../../scripts/check-sandbox.sh');

export const hasSandbox =
  process.platform !== 'linux' || (process.getuid?.() !== 0 && spawnSync('sh', [check, dirname(electronProgram)]).status === 0);

if (!hasSandbox) process.stderr.write("Chromium's sandbox is not available to this user, so the app is tested without it.\n");

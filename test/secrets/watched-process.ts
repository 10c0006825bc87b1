/**
 * Node loads this module first in each process that authorities-run.ts starts.
 * The module records the random bytes from which each secret scalar is derived, because the product never stores these scalars.
 * After the process has generated such bytes, the module pauses it for a memory dump. The process also pauses before it exits.
 * Invariant: this module makes no copy of a secret in memory, and changes no random value.
 */
import crypto from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';

const { VOUCHSAFE_WATCH_FOLDER: folder = '', VOUCHSAFE_WATCH_NAME: parent = '' } = process.env;
const program = process.argv[1] ?? '';
const name = parent + (program.endsWith('ceremony-process.ts') ? '-job' : /keeper-process\.[jt]s$/.test(program) ? '-keeper' : '');

/** When the process generates random bytes, its call stack is tested against these patterns. The first match gives the kind of secret. */
const kinds = [
  [/randomSecret/, 'contribution'],
  [/randomScalar.*setUp/s, 'founding secret'],
  [/randomScalar.*(makeDeal|makeKeyPart)/s, 'blinding'],
  [/randomScalar/, 'sealing key'],
] as const;
export type DrawKind = (typeof kinds)[number][1];

const parentPid = process.ppid;
let draws = 0;
let isPauseDue = false;

/** Writes a marker file, then blocks until the watcher (watcher.ts) deletes that file or the parent process exits. */
function pause(): void {
  isPauseDue = false;
  const marker = join(folder, 'paused', `${name}.${process.pid}`);
  writeFileSync(marker, '');
  while (existsSync(marker) && existsSync(`/proc/${parentPid}`)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
}

function record(bytes: Buffer): Buffer {
  const { stack = '' } = new Error();
  const kind = kinds.find(([caller]) => caller.test(stack))?.[1];
  if (kind === undefined) return bytes;
  writeFileSync(join(folder, 'drawn', `${name}.${process.pid}.${kind}.${draws++}`), bytes);
  if (!isPauseDue) queueMicrotask(pause);
  isPauseDue = true;
  return bytes;
}

crypto.randomBytes = new Proxy(crypto.randomBytes, { apply: (draw, self, args) => record(Reflect.apply(draw, self, args)) });
syncBuiltinESMExports();
// A share keeper does not pause at exit. Normally its parent kills it, so it exits by itself only if the parent is gone.
// In that case, a pause would end at once, and the watcher would find no process to dump.
if (isMainThread && !name.endsWith('-keeper')) process.once('exit', pause);

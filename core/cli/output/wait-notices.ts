/** Tells the user on standard error what a command is waiting for, and what Ctrl+C means for its work. */
import { watchWaits } from '../../platform/system/waits.ts';
import { invocation } from '../invocation.ts';
import { warn } from './output.ts';

const interruptionHint =
  'You can stop with Ctrl+C. Finished steps are kept, and what was already sent can still take effect, so check the result before you repeat the command.';

/** Prints each notice once. The log of a server gets every notice, and no hint. */
export function printWait(notice: string): void {
  const { stream, waitNotices } = invocation();
  if (waitNotices.has(notice)) return;
  warn(notice);
  if (stream === 'log') return;
  if (waitNotices.size === 0) warn(interruptionHint);
  waitNotices.add(notice);
}

/** Prints the long waits of the current command, until the result is disposed of. Once a server has started its log, nobody waits for it. */
export function watchOwnWaits(): Disposable {
  const own = invocation();
  return watchWaits(printWait, () => invocation() === own && own.stream !== 'log');
}

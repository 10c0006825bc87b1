/** Implements `vouchsafe run`. */
import { resolve } from 'node:path';
import { runMember } from '../../services/member/running/server.ts';
import { printEvent, printLog } from '../output.ts';
import { stopSignals } from '../stop-signals.ts';
import { type HomeOptions, lockOf } from '../unlock.ts';

/** Runs a member's program until a signal arrives. */
export async function run(options: HomeOptions): Promise<void> {
  const lock = await lockOf(options);
  const ended = Promise.withResolvers<void>();
  const failures: unknown[] = [];
  const stop = () => ended.resolve();
  // The same signal may arrive twice: once from the terminal and once from npm. The second one must not cut the stop short.
  for (const signal of stopSignals) process.on(signal, stop);
  printLog();
  try {
    const running = await runMember({ home: resolve(options.home), lock }, printEvent, (error) => {
      failures.push(error);
      stop();
    });
    if (failures.length === 0) printEvent('ready', { service: 'member', url: running.address }, `ready: member at ${running.address}`);
    await ended.promise;
    await running.stop();
    if (failures.length > 0) throw failures[0];
    printEvent('stopped', {});
  } finally {
    for (const signal of stopSignals) process.off(signal, stop);
  }
}

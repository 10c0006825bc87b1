/** A scheduler for tests of single parts of a member's program. It follows vitest's fake timers. */
import { systemClock, systemTimers } from '../../../core/adapters/system/system-clock.ts';
import { Scheduler } from '../../../core/services/scheduler/scheduler.ts';
import type { TaskPorts } from '../../../core/services/scheduler/task.ts';

export function testScheduler(ports: Pick<TaskPorts, 'onFault'> & Partial<TaskPorts>): Scheduler {
  const closing = new AbortController().signal;
  return new Scheduler({ clock: systemClock, timers: systemTimers, closing, changed: () => undefined, notify: () => undefined, ...ports });
}

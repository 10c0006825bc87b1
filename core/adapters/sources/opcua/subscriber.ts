/** Runs an OPC UA source: connects for as long as the process lives, and follows the ticked variables (docs/spec/machines.md). */

import { setTimeout as delay } from 'node:timers/promises';
import { isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { pauseAfter } from '../reconnect-pause.ts';
import type { MachineSettings, SourceContext } from '../source-kind.ts';
import { connect } from './connection.ts';
import { requestFailed } from './failures.ts';
import { Follower } from './follower.ts';
import { Marks } from './marks.ts';

export async function start(context: SourceContext): Promise<void> {
  const { machine } = context.settings();
  assert(machine !== undefined, 'an OPC UA source has the settings of a machine');
  void keepConnected(context, machine, await Marks.open(context.place, machine.picks));
}

async function keepConnected(context: SourceContext, machine: MachineSettings, marks: Marks): Promise<never> {
  for (let pauseMs = 0; ; await delay(pauseMs)) {
    const sinceMs = performance.now();
    const error = await follow(context, machine, marks).catch((cause: unknown) => (isAppError(cause) ? cause : requestFailed(cause)));
    context.report(error);
    pauseMs = pauseAfter(error, pauseMs, performance.now() - sinceMs);
  }
}

async function follow(context: SourceContext, machine: MachineSettings, marks: Marks): Promise<never> {
  const connection = await connect(machine);
  const follower = new Follower(connection.session, context, machine, marks);
  try {
    return await Promise.race([follower.run(), new Promise<never>((_, reject) => connection.onLost(reject))]);
  } finally {
    await Promise.all([follower.end(), connection.close()]);
  }
}

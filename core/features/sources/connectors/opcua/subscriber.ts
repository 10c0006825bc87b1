/**
 * The main loop of an OPC UA source (docs/spec/sources.md). It connects to the server, and lets a `Follower` record the variables that the
 * owner has selected (`Ticks`). After any failure, it reports the error, pauses, and connects again. `Marks` remembers across connections
 * which readings are still missing.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { isAppError } from '../../../../base/app-error.ts';
import { assert } from '../../../../base/assert.ts';
import { pauseAfter } from '../reconnect-pause.ts';
import type { SourceContext } from '../source-kind.ts';
import { connect } from './connection.ts';
import { requestFailed } from './failures.ts';
import { Follower } from './follower.ts';
import { Marks } from './marks.ts';
import { Ticks } from './ticks.ts';

export async function start(context: SourceContext): Promise<void> {
  const { machine } = context.settings();
  assert(machine !== undefined, 'an OPC UA source has the settings of a machine');
  const marks = await Marks.open(context.location);
  void keepConnected(context, new Ticks(context, machine, marks), marks);
}

async function keepConnected(context: SourceContext, ticks: Ticks, marks: Marks): Promise<never> {
  let aliveMs = context.journal.lastArrivalMs;
  const follow = async (): Promise<never> => {
    const connection = await connect(ticks.machine);
    const follower = new Follower(connection.session, context, ticks, marks);
    try {
      return await Promise.race([follower.run(aliveMs), new Promise<never>((_, reject) => connection.onLost(reject))]);
    } finally {
      aliveMs = follower.provedMs || aliveMs;
      await Promise.all([follower.end(), connection.close()]);
    }
  };
  for (let pauseMs = 0; ; await delay(pauseMs)) {
    const sinceMs = performance.now();
    const error = await follow().catch((cause: unknown) => (isAppError(cause) ? cause : requestFailed(cause)));
    context.report(error);
    pauseMs = pauseAfter(error, pauseMs, performance.now() - sinceMs);
  }
}

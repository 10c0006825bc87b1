/**
 * The main loop of an MQTT source, which records a broker's readings (docs/spec/sources.md#machines).
 * It subscribes, and reads until the connection is lost. It then reports the reason, pauses, and connects again.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import { failedStep } from '../machine-errors.ts';
import { pauseAfter } from '../reconnect-pause.ts';
import type { MachineSettings, SourceContext } from '../source-kind.ts';
import { BirthRequests } from './birth-requests.ts';
import { clientIdOf, subscribe } from './connection.ts';
import { SlowBacklog } from './slow-backlog.ts';
import type { SpoolingIntake } from './spooling-intake.ts';

/**
 * The longest pause while the broker is unreachable.
 * It is short, because devices send as soon as the broker is back, and a broker that has lost our session queues nothing for us.
 */
const PAUSE_MS_MAX = 2000;
const BIRTH_CHECK_MS = 1000;

type Context = Pick<SourceContext, 'journal' | 'dateWait' | 'report' | 'inform'>;

/** Resolves only when `signal` aborts. */
export async function keepSubscribed(
  machine: MachineSettings,
  context: Context,
  intake: SpoolingIntake,
  signal?: AbortSignal,
): Promise<void> {
  const births = new BirthRequests(machine.rebirth === true);
  const backlog = new SlowBacklog(context.journal.lastArrivalMs ?? Date.now());
  const id = machine.clientId || clientIdOf(machine.id);
  const readUntilLost = async () => {
    context.journal.requireRoom();
    const connection = await subscribe(machine, intake, { id, isLasting: true, backlog, dateWait: context.dateWait });
    const close = () => connection.close();
    signal?.addEventListener('abort', close);
    if (signal?.aborted) close();
    context.inform?.([say`The client id is "${id}".`, describeSessionExpiry(connection.sessionSeconds)]);
    context.report(null);
    const asking = setInterval(() => births.ask(connection, intake.takeUnborn(), performance.now()), BIRTH_CHECK_MS);
    const reason = await connection.ended;
    clearInterval(asking);
    signal?.removeEventListener('abort', close);
    return reason;
  };
  for (let pauseMs = 0; !signal?.aborted;) {
    const sinceMs = performance.now();
    const reason = await readUntilLost()
      .finally(() => intake.end())
      .catch((error: unknown) => error);
    if (signal?.aborted) return;
    context.report(reason);
    const isBrokerAway = ['name', 'port', 'certificate'].includes(failedStep(reason) ?? '');
    pauseMs = pauseAfter(reason, pauseMs, performance.now() - sinceMs, isBrokerAway ? PAUSE_MS_MAX : undefined);
    await delay(pauseMs, undefined, { signal }).catch(() => undefined); // only an abort, which ends the loop
  }
}

function describeSessionExpiry(seconds: number | undefined): LocalizedText {
  if (seconds === undefined) return say`The broker does not say how long it keeps messages while the source is offline.`;
  if (seconds === 0) return say`The broker keeps no messages while the source is offline.`;
  if (seconds < 120) return say`The broker keeps the session of an offline source for ${seconds} seconds.`;
  if (seconds < 7200) return say`The broker keeps the session of an offline source for ${Math.floor(seconds / 60)} minutes.`;
  return say`The broker keeps the session of an offline source for ${Math.floor(seconds / 3600)} hours.`;
}

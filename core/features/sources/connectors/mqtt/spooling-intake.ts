/**
 * Stands between an MQTT connection and its `Intake`. While the source waits for the date after a boot, it records the connection's events
 * in the spool, and later replays them with corrected times. Leaving the messages at the broker instead would lose their arrival times.
 */
import type { Message } from '../../../../dataset/readings/machine-readings.ts';
import { Batch } from '../../journal/batch.ts';
import { Problems } from '../../journal/problems.ts';
import { SeriesRegister } from '../../journal/series-register.ts';
import type { DateWait } from '../date-wait.ts';
import type { MachineSettings, SourceContext } from '../source-kind.ts';
import { Spool, type Spooled } from '../spool.ts';
import type { Receiver } from './connection.ts';
import { Intake, type IntakeJournal } from './intake.ts';
import { KeptMessages } from './kept-messages.ts';

type ConnectionEvent =
  | { readonly kind: 'login'; readonly ms: number; readonly isResumed: boolean }
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'alive'; readonly ms: number }
  | { readonly kind: 'end' };

type Context = Pick<SourceContext, 'location' | 'journal' | 'dateWait'>;

export class SpoolingIntake implements Receiver {
  readonly #wait: DateWait;
  readonly #spool: Spool<ConnectionEvent>;
  readonly #intake: Intake;
  /** Decodes during the wait without storing, so that a missing Sparkplug birth is requested at once. */
  #rehearsal: Intake | undefined;

  private constructor(machine: MachineSettings, { location, journal, dateWait }: Context, kept: KeptMessages) {
    this.#wait = dateWait;
    this.#spool = new Spool(location, dateWait);
    this.#intake = new Intake(machine, journal, kept);
    if (dateWait.isWaiting()) this.#rehearsal = new Intake(machine, discardingJournal());
  }

  /** @throws AppError `JOURNAL_FULL`, `DISK_*` */
  static async open(machine: MachineSettings, context: Context): Promise<SpoolingIntake> {
    const intake = new SpoolingIntake(machine, context, await KeptMessages.open(context.location));
    context.dateWait.onEnd(() => intake.#intake.release());
    await intake.#spool.open((events) => intake.#replay(events));
    // The spool may end with a connection of a process that was killed.
    await intake.end();
    await intake.#intake.settle();
    return intake;
  }

  loggedIn(isResumed: boolean): void {
    this.#handle({ kind: 'login', ms: Date.now(), isResumed });
  }

  take(message: Message): void {
    this.#handle({ kind: 'message', message });
  }

  aliveAt(ms: number): void {
    this.#handle({ kind: 'alive', ms });
  }

  async settle(): Promise<void> {
    this.#spool.save();
    await this.#current().settle();
  }

  takeUnborn(): string[] {
    return this.#current().takeUnborn();
  }

  async end(): Promise<void> {
    if (!this.#wait.isWaiting()) return this.#intake.end();
    this.#handle({ kind: 'end' });
    await this.settle();
  }

  #current(): Intake {
    return (this.#wait.isWaiting() && this.#rehearsal) || this.#intake;
  }

  #handle(event: ConnectionEvent): void {
    const intake = this.#current();
    if (intake === this.#rehearsal) this.#spool.add(event);
    apply(intake, event, (ms) => this.#wait.correct(ms));
  }

  #replay(events: readonly Spooled<ConnectionEvent>[]): Promise<void> {
    this.#rehearsal = undefined;
    for (const [event, stepMs] of events) apply(this.#intake, event, (ms) => ms + stepMs);
    return this.#intake.settle();
  }
}

function apply(intake: Intake, event: ConnectionEvent, correct: (ms: number) => number): void {
  if (event.kind === 'message') intake.take({ ...event.message, arrivalMs: correct(event.message.arrivalMs) });
  else if (event.kind === 'alive') intake.aliveAt(correct(event.ms));
  else if (event.kind === 'login') intake.loggedIn(event.isResumed, correct(event.ms));
  else intake.disconnected();
}

function discardingJournal(): IntakeJournal {
  const series = new SeriesRegister();
  return { lastArrivalMs: null, batch: () => new Batch(series, new Problems(), Infinity), store: async () => undefined };
}

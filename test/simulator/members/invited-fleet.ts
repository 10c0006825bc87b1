/** A maker with one invited customer, whose two machines supply it from the first day to the last. Both meet all faults of the network. */
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Hex } from '../../../core/base/bytes.ts';
import { FLEET_PSEUDONYM, mailboxOf } from '../../../core/services/member/market/fleet-letters.ts';
import { readLetters } from '../../../core/services/member/market/mailboxes.ts';
import { readFleetInvitation } from '../../../core/sharing/fleets/invitation.ts';
import { type Template, templateText } from '../../../core/sharing/listings/template.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { Computer, type Environment } from './computer.ts';
import { KEEP_DAYS, readingTimes, SERIES, UNIT } from './people.ts';
import { type Row, readTable } from './tables.ts';
import { DAY_MS, dayAt, HOUR_MS, startOfDay, today } from './time.ts';

export const INVITED_FLEET = 'ovens';
const CUSTOMER = 'Acme';
const SOURCE = 'hall';
/** The machines run on one day of ten, and after an event. Each delivery lengthens the run. */
const MACHINE_DAYS = 10;
const TOO_HOT = 150;

const template: Template = {
  name: INVITED_FLEET,
  columns: [
    { title: 's1', unit: UNIT, kind: 'number' },
    { title: 's2', unit: UNIT, kind: 'number', optional: true },
  ],
  cadence: { periodSeconds: DAY_MS / 1000, zone: null, every: null },
  promise: { between: [{ title: 's1', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

export class InvitedMachine {
  readonly name: string;
  /** The columns to which the customer has agreed. The machine sends all series. */
  readonly titles: string[];
  readonly hotDays = new Set<number>();
  /** The days of the pauses, which must never leave. */
  readonly skippedDays = new Set<number>();
  isPaused = false;
  listingId = '';
  /** The rows that the maker must get, by day. */
  readonly owed = new Map<number, Row[]>();

  constructor(name: string, titles: string[]) {
    this.name = name;
    this.titles = titles;
  }

  get nameInFleet(): string {
    return `${CUSTOMER}/${this.name}`;
  }

  match(title: string) {
    return this.titles.includes(title) ? { title, series: `${this.name}.${title}`, unit: UNIT } : { title, series: null };
  }

  lines(day: number): string[] {
    const fieldsAt = (ms: number) => SERIES.map((series) => `${series}=${this.#reading(ms, series)}`).join();
    return readingTimes(day).map((ms) => `${this.name} ${fieldsAt(ms)} ${ms / 1000}\n`);
  }

  rows(day: number): Row[] {
    const verdict = { machine: this.nameInFleet, template_check: this.hotDays.has(day) ? 'outside' : 'met' };
    const valuesAt = (ms: number) => Object.fromEntries(this.titles.map((title) => [title, this.#reading(ms, title)]));
    return readingTimes(day).map((ms) => ({ ms, cells: { ...valuesAt(ms), ...verdict } }));
  }

  #reading(ms: number, series: string): number {
    const day = dayAt(ms);
    const hour = (ms - startOfDay(day)) / HOUR_MS;
    if (this.hotDays.has(day) && hour === 12) return TOO_HOT;
    return 20 + (day % 50) + hour + SERIES.indexOf(series) + (this.name.endsWith('1') ? 0.25 : 0.5);
  }
}

export class InvitedFleet {
  readonly maker: Computer;
  readonly customer: Computer;
  readonly machines = [new InvitedMachine('oven1', ['s1', 's2']), new InvitedMachine('oven2', ['s1'])] as const;
  /** The days on which the machines run besides their usual ones. */
  readonly extraDays = new Set<number>();
  /** While this is set, the machines send nothing. */
  isResting = false;
  columns = template.columns.length;
  readonly #table: string;
  readonly #invitation: string;
  #source: InfluxSource = { port: 0, token: '' };

  constructor(environment: Environment) {
    this.maker = new Computer('oven-maker', environment);
    this.customer = new Computer('oven-customer', environment);
    this.#table = `${this.maker.home}.delta`;
    this.#invitation = `${this.customer.home}.vouchsafe-invitation`;
  }

  async begin(): Promise<void> {
    const { maker, customer } = this;
    const invited = { name: INVITED_FLEET, customer: CUSTOMER };
    await maker.call('fleet.create', { name: INVITED_FLEET, template: templateText(template), path: this.#table, recordsPeriods: true });
    const { code } = await maker.call('customer.invite', invited);
    await maker.call('customer.save', { ...invited, path: this.#invitation });

    const { address, token } = await customer.call('source.add', { name: SOURCE, url: 'influx://127.0.0.1:0' });
    this.#source = { port: Number(new URL(address).port), token: token as string };
    // These past readings must stay at home.
    await this.#send(-1);
    await customer.call('supply.accept', { invitation: readFileSync(this.#invitation, 'utf8'), code });
    for (const machine of this.machines) {
      const columns = template.columns.map(({ title }) => machine.match(title));
      const choice = { supply: INVITED_FLEET, machine: machine.name, source: SOURCE, columns, fromMs: startOfDay(0) };
      const { machines } = await customer.call('supply.add', choice);
      machine.listingId = machines.find(({ name }) => name === machine.name)?.listingId ?? '';
      await customer.call('feed.change', { name: machine.listingId, graceSeconds: 0, keepDays: KEEP_DAYS });
    }
  }

  /** Sends the readings of this day, and returns whether it has any. The other owners' machines run on other days. */
  async work(day: number): Promise<boolean> {
    for (const machine of this.machines) if (machine.isPaused) machine.skippedDays.add(today());
    if (this.isResting || (day % MACHINE_DAYS !== 1 && !this.extraDays.has(day))) return false;
    await this.#send(day);
    for (const machine of this.machines) if (!machine.skippedDays.has(day)) machine.owed.set(day, machine.rows(day));
    return true;
  }

  /** Makes both sides write a new letter, and returns the serial of each author's. */
  async writeLetters(): Promise<Map<Hex, number>> {
    const { maker, customer } = this;
    const [view] = await maker.call('customer.list', { name: INVITED_FLEET });
    await maker.call('customer.invite', { name: INVITED_FLEET, customer: CUSTOMER, machinesMax: (view?.machinesMax ?? 0) + 1 });
    await customer.call('supply.pause', { supply: INVITED_FLEET });
    await customer.call('supply.resume', { supply: INVITED_FLEET, withPaused: true });
    return this.#serials();
  }

  /** Names each side whose letter at the storage nodes is older than the one in `written`. */
  async *olderLetters(written: ReadonlyMap<Hex, number>) {
    const stored = await this.#serials();
    for (const { name, address } of [this.maker, this.customer])
      if ((stored.get(address) ?? 0) < (written.get(address) ?? Infinity)) yield `the storage nodes lack the newest letter of ${name}`;
  }

  *leakedDays(trades: readonly { readonly listingId: string | undefined; readonly day: number | null }[]) {
    for (const { name, listingId, owed, skippedDays } of this.machines)
      for (const { day } of trades.filter((trade) => trade.listingId === listingId))
        if (!owed.has(Number(day)))
          yield `${name} has offered day ${day}, which ${skippedDays.has(Number(day)) ? 'was skipped' : 'is not shared'}`;
  }

  async *wrongRows() {
    const periods = Map.groupBy(await readTable(this.#table), ({ ms, cells }) => `day ${dayAt(ms)} of ${cells.machine}`);
    for (const { nameInFleet, owed } of this.machines)
      for (const [day, expected] of owed) {
        const period = `day ${day} of ${nameInFleet}`;
        const rows = (periods.get(period) ?? []).sort((left, right) => left.ms - right.ms);
        periods.delete(period);
        const withoutReasons = rows.map(({ ms, cells: { template_reason: _, ...cells } }) => ({ ms, cells }));
        if (!isDeepStrictEqual(withoutReasons, expected)) yield `the table has these rows for ${period}: ${JSON.stringify(rows)}`;
        if (rows.some(({ cells }) => String(cells.template_reason).includes(`reached ${TOO_HOT}`) !== (cells.template_check === 'outside')))
          yield `the table has a wrong reason for ${period}: ${JSON.stringify(rows)}`;
      }
    for (const period of periods.keys()) yield `the table has ${period}, which must not leave`;
  }

  /** Both sides must see a bound invitation with two running machines. */
  async *wrongViews() {
    const { maker, customer } = this;
    const [ofMaker] = await maker.call('customer.list', { name: INVITED_FLEET });
    const [ofCustomer] = await customer.call('supply.list', {});
    for (const [{ name }, view] of [
      [maker, ofMaker],
      [customer, ofCustomer],
    ] as const) {
      const states = view && [view.state, view.obstacle, ...view.machines.map(({ state, unanswered }) => [state, ...unanswered].join())];
      if (!isDeepStrictEqual(states, ['bound', null, 'running', 'running'])) yield `${name} sees ${JSON.stringify(view)}`;
    }
  }

  async #serials(): Promise<Map<Hex, number>> {
    const { openHome } = await this.maker.member();
    const { fleet } = readFleetInvitation(readFileSync(this.#invitation, 'utf8'));
    const { letters } = await readLetters(openHome, FLEET_PSEUDONYM, mailboxOf(fleet));
    return new Map(letters.map(({ author, serial }) => [author, serial]));
  }

  #send(day: number): Promise<void> {
    return sendLines(this.#source, this.machines.flatMap((machine) => machine.lines(day)).join(''));
  }
}

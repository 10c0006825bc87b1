/** An invited customer, whose machines send to one source, and the host's treatment of its messages. */
import { readFileSync } from 'node:fs';
import { WINDOW_MS } from '../../../../core/features/alarms/rules/status-rules.ts';
import type { Slot } from '../../../../core/features/channels/rules/slots.ts';
import { measurementOf } from '../../../../core/features/feeds/rules/template.ts';
import { templateOfDraft } from '../../../../core/features/feeds/rules/template-draft.ts';
import { typedHours } from '../../../kit/feeds/working-hours.ts';
import { type InfluxSource, sendLines } from '../../../kit/sources/line-protocol.ts';
import type { Seeded } from '../../seeded.ts';
import { Computer, type Environment } from '../computer.ts';
import { MINUTE_MS } from '../time.ts';
import type { Site, Stage } from './cases.ts';
import { isWithin, type Machine } from './machine.ts';

export const FLEET = 'presses';
const SOURCE = 'hall';

export const timeOfDay = (ms: number): string => new Date(ms).toISOString().slice(11, 16);

/** All columns are required, and the temperature also gets its maximum and minimum. */
export function fleetTemplate(periodMs: number) {
  const columns = [
    { title: 'temperature', unit: '°C', kind: 'measurement', limits: { low: '0', high: '110' } },
    { title: 'pressure', unit: 'bar', kind: 'measurement' },
    { title: 'strokes', unit: '', kind: 'counter' },
    { title: 'mode', unit: '', kind: 'state' },
  ] as const;
  return templateOfDraft({ name: FLEET, periodSeconds: periodMs / 1000, rowMs: MINUTE_MS, columns });
}

/** Whether a status of this moment can show the machine's excursion. A host can guess that, because an excursion causes an extra status. */
function isInStatus({ behaviour: { overheats } }: Machine): boolean {
  return isWithin(overheats && { ...overheats, toMs: overheats.toMs + WINDOW_MS }, Date.now());
}

export class Customer {
  readonly computer: Computer;
  readonly site: Site;
  readonly machines: Machine[] = [];
  #source: InfluxSource = { port: 0, token: '' };
  readonly #paused = new Set<Machine>();

  constructor(name: string, site: Site, environment: Environment) {
    this.computer = new Computer(name, environment);
    this.site = site;
  }

  async begin(maker: Computer, { periodMs, startMs }: Stage): Promise<void> {
    const { name: customer, home, call } = this.computer;
    const path = `${home}.vouchsafe-invitation`;
    const { code } = await maker.call('customer.invite', { name: FLEET, customer });
    await maker.call('customer.save', { name: FLEET, customer, path });
    const { address, token } = await call('source.add', { name: SOURCE, url: 'influx://127.0.0.1:0' });
    this.#source = { port: Number(new URL(address).port), token: token as string };
    await sendLines(this.#source, this.machines.map((machine) => machine.example(startMs)).join(''));
    await call('supply.accept', { invitation: readFileSync(path, 'utf8'), code });

    const template = fleetTemplate(periodMs);
    for (const { name, behaviour } of this.machines) {
      const columns = template.columns.map((column) => ({
        title: column.title,
        series: `${name}.${measurementOf(template, column).title}`,
        unit: column.unit,
      }));
      // The first readings of a slow clock must be sent too, or the machine would only be waiting.
      const fromMs = startMs + Math.min(0, behaviour.clockErrorMs ?? 0);
      await call('supply.add', { supply: FLEET, machine: name, source: SOURCE, columns, fromMs });
      const { rests } = behaviour;
      const hours = rests && typedHours(`Mon-Sun ${timeOfDay(rests.toMs)}-${timeOfDay(rests.fromMs)}`, '', 'UTC');
      if (hours) await call('feed.change', { name: `${name} (${FLEET})`, hours });
    }
    if (!this.site.sendsStatus) await call('supply.status', { supply: FLEET, isOn: false });
  }

  /** Takes the customer's steps that are due, and sends the machines' new readings. */
  async work(maker: Computer, nowMs: number): Promise<void> {
    const { computer, site, machines } = this;
    const isNight = site.isOffAtNight && machines.every(({ behaviour }) => isWithin(behaviour.rests, nowMs));
    if (isNight) return computer.stop();
    if (!computer.isRunning) await computer.start();
    for (const machine of machines) await this.#followPause(machine, maker, nowMs);
    const lines = machines.map((machine) => machine.lines(nowMs)).join('');
    if (lines !== '') await sendLines(this.#source, lines, { maySetAside: true });
  }

  /** Lets the host begin to withhold messages. The host sees no content, but can tell a repeated period by its slot's name. */
  beginWithholding(maker: Computer, random: Seeded): void {
    const { host } = this.site;
    const withheld = new Map<string, boolean>();
    const isWithheld = ({ kind, name }: Slot) => {
      if (host === 'everything') return true;
      if (host === 'honest' || host === 'letters') return false;
      if (host === 'statuses') return kind === 'status';
      if (kind === 'status' && host === 'evidence') return this.machines.some(isInStatus);
      if (kind === 'status') return host === 'first-period' || random.chance(0.5);
      if (!withheld.has(name)) withheld.set(name, host === 'at-random' ? random.chance(0.5) : withheld.size === 0);
      return withheld.get(name);
    };
    this.computer.slots.fateOf = (slot) => (isWithheld(slot) ? 'withheld' : 'arrives');
    this.computer.slots.withholdsLetters = host === 'everything';
    if (host !== 'at-random') return;
    maker.slots.fateOf = ({ recipient }) => (recipient === this.computer.address && random.chance(0.5) ? 'withheld' : 'arrives');
  }

  async #followPause(machine: Machine, maker: Computer, nowMs: number): Promise<void> {
    const { call, slots } = this.computer;
    const chosen = { supply: FLEET, machines: [machine.name] };
    if (!isWithin(machine.behaviour.pauses, nowMs)) {
      if (this.#paused.delete(machine)) await call('supply.resume', { ...chosen, withPaused: true });
    } else if (!this.#paused.has(machine)) {
      this.#paused.add(machine);
      await call('supply.pause', chosen);
      await maker.call('customer.list', { name: FLEET });
      slots.withholdsLetters = this.site.host === 'letters';
    }
  }
}

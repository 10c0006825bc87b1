/** A buyer whose subscriptions are the machines of one fleet. A machine has its owner's name. */
import { readFileSync } from 'node:fs';
import { Buyer, FIRST_COLUMNS, type Owner, type TableChoice } from './people.ts';
import { type Row, readTable } from './tables.ts';
import { today } from './time.ts';

export const FLEET = 'presses';

export class FleetBuyer extends Buyer {
  /** Each machine draws one, so the old table needs more weight to last. */
  override readonly tableChoices: readonly TableChoice[] = ['old', 'old', 'delta'];
  override readonly fixedColumns = FIRST_COLUMNS;
  readonly #template = `${this.home}-template.json`;

  async createFleet(like: Owner): Promise<void> {
    await this.call('fleet.create', { name: FLEET, like: like.feed.link, path: this.newTable() });
    await this.call('fleet.saveTemplate', { name: FLEET, path: this.#template });
  }

  /** A home from the recovery phrase lacks the fleet. Another table is that of all machines. */
  override async subscribe(owner: Owner, table: string): Promise<void> {
    const [fleet] = await this.call('fleet.list', {});
    if (fleet === undefined) await this.call('fleet.create', { name: FLEET, template: readFileSync(this.#template, 'utf8'), path: table });
    else if (fleet.into !== table) await this.call('fleet.into', { name: FLEET, path: table });
    for (const [other, subscription] of this.subscriptions) this.subscriptions.set(other, { ...subscription, table });
    const machine = { name: FLEET, machine: owner.name, listing: owner.feed.link };
    await this.call('fleet.check', machine);
    await this.addSubscription(owner, table, {});
    await this.call('fleet.add', machine);
  }

  override async unsubscribe(owner: Owner): Promise<void> {
    await this.call('fleet.remove', { name: FLEET, machine: owner.name });
  }

  override newTable(): string {
    return `${this.home}-${FLEET}-day-${today()}.delta`;
  }

  override async rowsOf(owner: Owner, table: string): Promise<Row[]> {
    return (await readTable(table)).flatMap(({ ms, cells: { machine, ...cells } }) => (machine === owner.name ? { ms, cells } : []));
  }
}

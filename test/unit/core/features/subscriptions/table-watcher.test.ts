import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checkTable, deliveriesHeld } from '../../../../../core/features/feeds/tables/growing-table.ts';
import { type GrowingTarget, machineKey, periodFileName } from '../../../../../core/features/feeds/tables/shapes.ts';
import { withTableLock } from '../../../../../core/features/subscriptions/delivery-table.ts';
import type { SubscriptionRecord } from '../../../../../core/features/subscriptions/record.ts';
import { TableWatcher } from '../../../../../core/features/subscriptions/table-watcher.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';
import { testScheduler } from '../../../../kit/runner/scheduler.ts';
import { deliver, FIRST, machineOf, maintain, targetAt } from '../../../../kit/tables/delivered-tables.ts';

/** Three machines have written one period each. */
async function watchedFleet() {
  const path = mkdtempSync(join(tmpdir(), 'watcher-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const scheduler = testScheduler({ onFault: () => expect.unreachable() });
  const add = vi.spyOn(scheduler, 'add');
  const host = { log: vi.fn(), notify: vi.fn() };
  const tables = {
    checkTable: (target: GrowingTarget) => checkTable(target),
    deliveriesHeld: vi.fn((target: GrowingTarget, periods: number[]) => deliveriesHeld(target, periods)),
  };
  const member = { scheduler, host, openHome: { tables, clock: systemClock } } as unknown as MemberContext;
  const machines = ['A', 'B', 'C'].map((name) => {
    const target = machineOf(targetAt(path), name);
    const writer = { wake: vi.fn(), findLosses: async () => false };
    const watcher = TableWatcher.join(member, target, { fleet: { name: 'presses' } } as SubscriptionRecord, writer);
    watcher.start();
    onTestFinished(() => watcher.leave(writer));
    return { target, writer, watcher };
  });
  for (const { target } of machines) await deliver(target, [FIRST]);
  expect(add).toHaveBeenCalledOnce();
  const check = () => add.mock.calls[0]?.[0].run(new AbortController().signal);
  const woken = () => machines.filter(({ writer }) => writer.wake.mock.calls.length > 0);
  return { path, machines, host, tables, check, woken };
}

test("notifies once each time the table is damaged, and wakes one machine's subscription to repair it", async () => {
  const { path, machines, host, check, woken } = await watchedFleet();
  for (const [before, name] of ['A', 'B'].entries()) {
    await check();
    rmSync(join(path, periodFileName(FIRST, machineKey(name))));
    await check();
    for (const { watcher } of machines) watcher.reportDamage([]);
    expect([host.notify.mock.calls.length, woken().length]).toEqual([before + 1, before + 1]);
    await maintain(machineOf(targetAt(path), null));
  }
});

test('lets one machine retry a table that cannot be read, and wakes it once the table opens', async () => {
  const { path, machines, tables, check, woken } = await watchedFleet();
  const ask = ({ watcher, writer, target }: (typeof machines)[number]) => watcher.holdings(writer, target, [FIRST]);
  rmSync(path, { recursive: true });
  writeFileSync(path, 'mine');
  for (const machine of [...machines, ...machines]) await expect(ask(machine)).rejects.toMatchObject({ code: 'FOLDER_HOLDS_OTHER_DATA' });
  expect(tables.deliveriesHeld).toHaveBeenCalledTimes(2);
  rmSync(path);
  await deliver(machineOf(targetAt(path), 'D'), [FIRST]);
  await check();
  expect(woken()).toEqual(machines.slice(0, 1));
  for (const machine of machines.toReversed()) expect(await ask(machine)).toMatchObject({ missing: [FIRST] });
});

test.each(['', 'press', 'plant/press.csv'])('does not write the table "%s" into an empty mount point', async (name) => {
  const mountPoint = mkdtempSync(join(tmpdir(), 'mount-'));
  onTestFinished(() => rmSync(mountPoint, { recursive: true }));
  const target = { ...targetAt(join(mountPoint, name)), mountPoint };
  const write = () => withTableLock({} as MemberContext['openHome'], target, () => deliver(target, [FIRST]));
  await expect(write()).rejects.toThrow('not mounted');
  expect(readdirSync(mountPoint)).toEqual([]);
  writeFileSync(join(mountPoint, '.directory'), '');
  await write();
  expect(await deliveriesHeld(target, [FIRST])).toMatchObject({ held: 1 });
});

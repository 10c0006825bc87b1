/** Plays a short seed of the members' simulator. */
import { expect, test } from 'vitest';
import { canaries, editedSource } from './members/canaries.ts';
import { simulateMembers } from './members/command.ts';

test('buys through subscriptions, an order, shares and an invited fleet while things go wrong for members and companies', () => {
  // The events that last for weeks are left to longer runs.
  const events =
    'name,order,shared-dataset,shared-feed,priced-share,share-for-gateway,storage-outage,chain-outage,firewall,lying-node,null-receipts,clock-jump,backup,phrase,new-column,damaged-table,compaction';
  // Joining, leaving and the restore of all companies each open a new market.
  const ofCompanies = 'full-disk,read-only-disk,closed-port,wrong-clock,move,join-and-leave,restore-one,restore-all,authority-outage';
  const ofInvitedFleet = 'overheated-machine,paused-machine,fleet-column,lost-messages,corrected-machine,killed-maker,restored-customer';
  const { status, output } = simulateMembers(`--days 6 --seed 1 --events ${events},${ofCompanies},${ofInvitedFleet}`);
  expect(status, output).toBe(0);
  expect(output).toMatch(/all checks hold; \d+ days, deliveries: [1-9]\d*, orders: 3, trial trades: [1-9]\d*, key trades: [1-9]/);
}, 1_800_000);

test('shows a machine in trouble in time, and a healthy one as working', () => {
  const ofHonest = ['slow-column', 'on-change', 'cycling', 'slow-clock', 'fast-clock', 'dead-sensor', 'absurd-sensor'];
  const events = [...ofHonest.map((name) => `honest/${name}`), 'withheld-period/peak', 'withheld-letter/paused'];
  const { status, output } = simulateMembers(`--alarms --seed 1 --events ${events}`);
  expect(status, output).toBe(0);
  expect(output).toContain(`all checks hold; machines: ${events.length}`);
}, 1_800_000);

test.each(canaries)('the fault can still be injected: $name', ({ edit }) => {
  expect(editedSource(edit)).not.toContain(edit.find);
});

/** Checks which deliveries a round of a subscription reads for alarms. */
import { expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { say } from '../../../../../core/base/sentence.ts';
import { DeliveryAlarms } from '../../../../../core/features/alarms/deliveries.ts';
import { emptyEvidence } from '../../../../../core/features/alarms/rules/evidence.ts';
import { AlarmStore } from '../../../../../core/features/alarms/store.ts';
import { whyAbsent } from '../../../../../core/features/listings/orders/automatic-purchase.ts';
import { paymentsCovered } from '../../../../../core/features/subscriptions/rules/buyer-rules.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';

vi.mock('../../../../../core/features/listings/orders/automatic-purchase.ts', () => ({ whyAbsent: vi.fn() }));
vi.mock('../../../../../core/features/subscriptions/rules/buyer-rules.ts', () => ({ paymentsCovered: vi.fn() }));

const PERIOD = 7;
const template = { columns: [], cadence: { periodSeconds: 3600, zone: null, every: null }, promise: { between: [] } };

/** Starts the alarms of a machine that has one delivery. */
function watchMachine({ isAbsent }: { isAbsent: boolean }) {
  vi.mocked(whyAbsent)
    .mockReset()
    .mockResolvedValue(isAbsent ? say`The data is not on this computer.` : null);
  vi.mocked(paymentsCovered).mockImplementation((_, except) => (except?.has(PERIOD) ? [] : [{ period: PERIOD, offerId: '1' } as never]));
  const read = vi.fn().mockResolvedValue(emptyEvidence(PERIOD));
  const openHome = { tables: { periodEvidence: read }, documents: { save: vi.fn() } };
  const member = { openHome, host: { log: vi.fn() }, changed: vi.fn() } as unknown as MemberContext;
  const record = { fleet: { tableId: '0x01', template, machine: 'press' }, listing: {} };
  const alarms = new DeliveryAlarms(member, { record } as never, new AlarmStore(member, new Map(), new Map()));
  return { alarms, read, round: () => alarms.update({} as never, () => true, new AbortController().signal) };
}

test.for<[string, (alarms: DeliveryAlarms) => unknown]>([
  ['a new fetch', (alarms) => alarms.reset()],
  ['a revision', (alarms) => alarms.forget(PERIOD)],
])('looks for absent data only once, and reads it after %s', async ([, announceData]) => {
  const { alarms, read, round } = watchMachine({ isAbsent: true });
  await round();
  await round();
  expect(whyAbsent).toHaveBeenCalledOnce();
  expect(read).not.toHaveBeenCalled();

  vi.mocked(whyAbsent).mockResolvedValue(null);
  await announceData(alarms);
  await round();
  expect(read).toHaveBeenCalledOnce();
});

test('reads a delivery again after a failure, but not after a success', async () => {
  const { read, round } = watchMachine({ isAbsent: false });
  read.mockRejectedValueOnce(new AppError('DISK_FULL', { what: say`Full.`, consequence: say`Not read.`, remedy: say`Make room.` }));
  for (let count = 0; count < 3; count++) await round();
  expect(read).toHaveBeenCalledTimes(2);
});

/** Plays a machine that runs from 07:30 to 16:15 on working days. The scene begins on Tuesday, 1 January 2030. */
import { expect, test } from 'vitest';
import type { ErrorCode } from '../../../../../core/base/error-codes/index.ts';
import { fixedCalendar } from '../../../../../core/features/periods/rules/calendar.ts';
import { hasLasted } from '../../../../../core/features/periods/rules/silence.ts';
import { HealthScene, HOUR_MS, MINUTE_MS, timetableOf } from '../../../../kit/feeds/health-scene.ts';
import { typedHours } from '../../../../kit/feeds/working-hours.ts';

const calendar = fixedCalendar(typedHours('Mon-Fri 07:30-16:15', '2030-01-03', 'UTC'));
const at = (day: number, time: string) => Date.parse(`2030-01-0${day}T${time}Z`);
const failure = (code: ErrorCode) => ({ hasFailed: true, error: { code, what: 'It failed.', consequence: '', remedy: '', data: {} } });

function plant(whenOff: HealthScene['source'] = {}) {
  const scene = new HealthScene();
  const bought = { timetable: timetableOf(HOUR_MS, calendar, 95), deliveredMs: scene.nowMs };
  scene.addSource();
  scene.addFeed('press', ['heat'], { calendar });
  scene.addSubscription(bought);
  const until = (day: number, time: string) => scene.pass(at(day, time) - scene.nowMs, MINUTE_MS);
  async function work(day: number, end = '16:15') {
    await until(day, '07:30');
    scene.source = {};
    scene.machines.set('heat', MINUTE_MS);
    for (let hour = 9; hour <= 16; hour++) {
      await until(day, `${String(hour).padStart(2, '0')}:02`);
      bought.deliveredMs = scene.nowMs;
    }
    await until(day, end);
    scene.machines.delete('heat');
    scene.source = whenOff;
  }
  const causes = async () => (await scene.list()).map(({ health }) => health.cause);
  return { scene, until, work, causes };
}

test.each([
  ['silent', {}],
  ['unreachable', failure('MACHINE_UNREACHABLE')],
])('a machine that is %s at night, on a day off and at the weekend alarms nobody', async (_, whenOff) => {
  const { scene, until, work, causes } = plant(whenOff);
  for (const day of [1, 2, 4]) await work(day);
  await until(6, '12:00');
  await scene.restart();
  expect(await causes()).toEqual(['off-hours', 'off-hours', 'off-hours']);
  await work(7);
  expect([scene.notices, scene.faults]).toEqual([[], []]);
});

test('the owner and the buyer are notified of a shift without readings, and get no more notifications at night', async () => {
  const { scene, until, work, causes } = plant();
  await work(1);
  await until(2, '07:33');
  expect(scene.notices).toEqual([expect.stringContaining('The source "plant" is late')]);
  await until(2, '10:02');
  expect(scene.notices.at(-1)).toContain('The subscription "press" is late');
  await until(2, '16:15');
  const told = [...scene.notices];
  await until(3, '12:00');
  expect([scene.notices, await causes()]).toEqual([told, ['silent', 'source', 'overdue']]);
});

test('the alarm for an early stop ends with the shift, but a refused login is reported even at night', async () => {
  const { scene, until, work, causes } = plant();
  await work(1, '16:05');
  await until(1, '20:00');
  expect([scene.notices.length, await causes()]).toEqual([1, ['off-hours', 'off-hours', 'off-hours']]);
  scene.source = failure('MACHINE_LOGIN_REFUSED');
  expect(await causes()).toEqual(['error', 'source', 'off-hours']);
});

test('if two feeds share a source, silence at night is a problem only for the feed without working hours', async () => {
  const { scene, until, work, causes } = plant();
  scene.addFeed('cooler', ['cold']);
  scene.machines.set('cold', 5 * MINUTE_MS);
  await work(1);
  await until(1, '20:00');
  expect(await causes()).toEqual(['flowing', 'off-hours', 'flowing', 'off-hours']);
  scene.machines.clear();
  await until(1, '21:00');
  expect(await causes()).toEqual(['silent', 'off-hours', 'source', 'off-hours']);
});

test('a daily file counts as missing only when the second working day after the last file begins', () => {
  const isMissed = (nowMs: number) => hasLasted(26 * HOUR_MS, at(4, '17:00'), nowMs, calendar);
  expect([at(7, '16:00'), at(8, '07:00'), at(8, '07:31')].map(isMissed)).toEqual([false, false, true]);
});

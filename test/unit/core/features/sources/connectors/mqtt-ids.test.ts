/** Tests that the sensors of one topic never share a series, and that no message is lost while their ids are unclear. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Rule } from '../../../../../../core/dataset/readings/machine-readings.ts';
import { KEPT_BYTES_MAX } from '../../../../../../core/features/sources/connectors/mqtt/kept-messages.ts';
import { SpoolingIntake } from '../../../../../../core/features/sources/connectors/mqtt/spooling-intake.ts';
import { JournalWriter } from '../../../../../../core/features/sources/journal/journal-writer.ts';
import { randomKey } from '../../../../../../core/platform/system/keyed-file.ts';
import { noDateWait } from '../../../../../kit/sources/date-wait.ts';
import { messageOf, NOW } from '../../../../../kit/sources/decoded.ts';
import { readingsIn } from '../../../../../kit/sources/message-journal.ts';

function broker(stepMs = 1000) {
  const root = mkdtempSync(join(tmpdir(), 'vouchsafe-ids-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const location = { folder: join(root, 'journals', 'one'), key: randomKey() };
  const openJournal = () => new JournalWriter(location, { keepDays: null, keepBytes: 1e9, neededFrom: null });
  let arrivalMs = NOW;
  /** Starts the source, passes it the messages, and stops it. */
  const run = async (contents: readonly unknown[], rules: Rule[] = []) => {
    const journal = openJournal();
    journal.series.configure({ isMachine: true });
    const intake = await SpoolingIntake.open({ id: 'a', address: '', picks: [], rules }, { location, journal, dateWait: noDateWait() });
    for (const content of contents) {
      arrivalMs += stepMs;
      intake.take({ ...messageOf('m', content), arrivalMs });
    }
    await intake.settle();
    journal.finishSegment();
    const { values, problems } = await readingsIn(location);
    return { values, open: [...new Set(problems.filter(({ isResolved }) => !isResolved).map(({ code }) => code))] };
  };
  return { run, openJournal };
}

const counted = (from: number, length: number) => Array.from({ length }, (_, at) => ({ id: from + at, temp: 20.5 }));

test('sensors with ids never share a series, and get all their readings after restarts and the answer', async () => {
  const { run } = broker();
  const round = (tenths: number, ids: number[]) => ids.map((id) => ({ id, temp: 60 * id - 40 + tenths / 10 }));
  expect(await run(round(0, [1, 2, 3]))).toEqual({ values: { 'm.id': [1], 'm.temp': [20] }, open: ['unclear-id'] });
  expect(await run(round(1, [2, 3, 1]))).toMatchObject({
    values: { 'm.temp': [20, 20.1] },
    open: expect.arrayContaining(['unclear-sensor']),
  });
  const rules = [{ match: 'm', sensor: ['id'] }];
  await run([], rules);
  const values = { 'm.temp': [20, 20.1, 20.2], 'm.temp 2': [80, 80.1, 80.2], 'm.temp 3': [140, 140.1, 140.2] };
  expect(await run(round(2, [3, 2, 1]), rules)).toMatchObject({ values, open: [] });
});

test.each([
  [1000, 201],
  [600_000, 20],
])('a counter with a message every %d ms is stored after %d messages, and at once after a restart', async (stepMs, length) => {
  const { run } = broker(stepMs);
  expect((await run(counted(1, length - 1))).values['m.temp']).toHaveLength(1);
  expect(await run(counted(length, 2))).toMatchObject({ values: { 'm.temp': { length: length + 1 } }, open: [] });
  expect(await run(counted(5000, 1))).toMatchObject({ values: { 'm.temp': { length: length + 2 } }, open: [] });
});

test('drops the oldest kept messages beyond the limit, and says so', async () => {
  const { run } = broker();
  const padded = (temp: number) => `{"id":2,${' '.repeat(KEPT_BYTES_MAX / 20)}"temp":${temp}}`;
  expect((await run([{ id: 1, temp: 0 }, ...Array.from({ length: 21 }, (_, at) => padded(at))])).open).toContain('kept-too-long');
  const { values } = await run([], [{ match: 'm', sensor: ['id'] }]);
  expect(values['m.temp 2']).toEqual(Array.from({ length: 19 }, (_, at) => at + 2));
});

test('the first sensor claims a series that has no record of its sensor, also for later starts', async () => {
  const { run, openJournal } = broker();
  const journal = openJournal();
  const series = { name: 'm.temp', unit: null, origin: 'm\ntemp' };
  journal.series.noteStored({ ...series, kind: 'number' }, 0);
  const batch = journal.batch();
  batch.add(series, NOW, 0, 19);
  await journal.store(batch);
  journal.finishSegment();
  await run([{ slaveId: 1, temp: 20 }]);
  const { values } = await run([2, 1].map((slaveId) => ({ slaveId, temp: 20 + slaveId })));
  expect(values).toMatchObject({ 'm.temp': [19, 20, 21], 'm.temp 2': [22] });
});

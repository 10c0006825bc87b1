/** An owner imports a file without a zone. No command makes anything of it public until the zone is given. The tests build on each other. */
import { existsSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';

let scene: ShareScene;
let ada: Person;
let datasetId: string;

const failure = (code: string) => ({ error: { code } });

beforeAll(async () => {
  scene = await startShareScene();
  ada = await scene.member('ada');
});
afterAll(() => scene.end());

test('the import marks the dataset, and typed times mean the written ones', async () => {
  const rows = Array.from({ length: 48 }, (_, hour) => `${new Temporal.PlainDateTime(2026, 7, 15).add({ hours: hour })},${hour}.5\n`);
  writeFileSync(scene.at('local.csv'), `time,level\n${rows.join('')}`);
  const imported = await ada.cli('dataset', 'import', scene.at('local.csv'));
  expect(imported).toMatchObject({ isZoneUnknown: true, questions: [] });
  ({ datasetId } = imported);
  expect((await ada.run('dataset', 'list')).output).toContain('(zone unknown)');
  const view = await ada.cli('view', 'dataset', datasetId, '--from', '2026-07-16', '--rows', '1');
  expect(view).toMatchObject({ from: '2026-07-16T00:00:00.000', rows: [['2026-07-16T00:00:00', '24.5']] });
  expect(await ada.tries('view', 'dataset', datasetId, '--from', '2026-07-16T00:00+02:00')).toMatchObject(failure('ARGUMENT_INVALID'));
});

test('a cut includes the whole day of --until, and refuses a date alone for --to', async () => {
  expect(await ada.cli('dataset', 'cut', datasetId, '--until', '2026-07-15')).toMatchObject({ rows: 24, isZoneUnknown: true });
  const { errors } = await ada.run('dataset', 'cut', datasetId, '--to', '2026-07-16');
  expect(errors).toMatch(/--until 2026-07-16.*--to 2026-07-16T00:00/s);
});

test('every command that sends refuses the dataset, and leaves nothing behind', async () => {
  const carl = await scene.member('carl');
  const { requestId } = await carl.cli(...'request publish --column level --between 0 99 --price 1 --check-on-delivery'.split(' '));
  const before = [await scene.transactions(), await ada.cli('dataset', 'list')];
  const commands = [
    ['dataset', 'publish', datasetId],
    ['offer', 'make', requestId, datasetId],
    ['listing', 'add', datasetId],
    ['listing', 'add', datasetId, '--price', '1'],
    ['share', 'add', datasetId, '--with', 'Lab', '--out', scene.at('lab.vouchsafe-share')],
  ];
  for (const args of commands) expect.soft(await ada.tries(...args), args.join(' ')).toMatchObject(failure('DATASET_ZONE_UNKNOWN'));
  expect([await scene.transactions(), await ada.cli('dataset', 'list')]).toEqual(before);
  expect(existsSync(scene.at('lab.vouchsafe-share'))).toBe(false);
});

test('a dry run sets no zone', async () => {
  const dryRun = ['share', 'add', datasetId, '--with', 'Lab', '--dry-run', '--zone', 'UTC'];
  expect(await ada.tries(...dryRun)).toMatchObject(failure('ARGUMENT_INVALID'));
  expect(await ada.cli('dataset', 'show', datasetId)).toMatchObject({ isZoneUnknown: true });
});

test('--zone converts the times, and publishes the dataset under the same id', async () => {
  expect(await ada.cli('dataset', 'publish', datasetId, '--zone', 'Europe/Berlin')).toMatchObject({ datasetId, state: 'ready' });
  expect((await ada.run('listing', 'add', datasetId, '--zone', 'UTC')).errors).toContain('already has the time zone Europe/Berlin');
  expect(await ada.cli('view', 'dataset', datasetId, '--rows', '1')).toMatchObject({ rows: [['2026-07-14T22:00:00Z', '0.5']] });
  expect((await ada.run('dataset', 'list')).output).not.toContain('zone unknown');
});

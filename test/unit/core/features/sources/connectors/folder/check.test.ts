/** Tests that the questions of the import's check hold back the files of a new source, but stop no source of Vouchsafe 0.5.0 or earlier. */
import { expect, test } from 'vitest';
import { CHECKED } from '../../../../../../../core/dataset/import/topics.ts';
import { folderJournal } from '../../../../../../kit/sources/folder-journal.ts';

const name = 'wear [min]';
const ms = (minute: number) => Date.UTC(2025, 2, 16, 8, minute);
const log = (minute: number) => `time;${name}\n${new Date(ms(minute)).toISOString()};${minute}\n`;
const preset = (accepted: string[]) => ({ name: 'a', header: ['time', name], answers: {}, units: {}, columns: null, accepted });
const warning = { code: 'unclear-file', isStored: true, example: expect.stringContaining('the unit min') };

test.each([[[]], [[preset([CHECKED])]]])('a new source with the presets %j waits for an answer', async (presets) => {
  const folder = folderJournal(presets);
  expect(await folder.add({ 'log-1.csv': log(1) })).toMatchObject({ count: 0, error: { code: 'IMPORT_NEEDS_OWNER' } });
  expect(await folder.savePreset(preset([CHECKED, '["missed-unit","min"]']))).toMatchObject({ count: 1, open: [], error: null });
});

test('an earlier preset goes on with a warning, until a preset answers the question', async () => {
  const folder = folderJournal([preset([])]);
  expect(await folder.add({ 'log.csv': log(1) })).toMatchObject({ count: 1, open: [warning], error: null });
  await folder.savePreset(preset([CHECKED, '["missed-unit","min"]']));
  expect(await folder.add({ 'log.csv': `${new Date(ms(2)).toISOString()};2\n` })).toMatchObject({ count: 2, open: [] });
});

test('an earlier source goes on with a warning, also after its first files are gone, and the owner can dismiss it', async () => {
  const folder = folderJournal();
  await folder.readEarlier('log-2025-03-14.csv', log(1), [[name, { column: name, keys: [], labels: {} }, ms(1), 1]]);
  expect(await folder.add({ 'log-2025-03-15.csv': log(2) })).toMatchObject({ values: { [name]: [1, 2] }, open: [warning], error: null });
  folder.remove('log-2025-03-14.csv');
  await folder.answer('keep');
  expect(await folder.add({ 'log-2025-03-16.csv': log(3) })).toMatchObject({ values: { [name]: [1, 2, 3] }, open: [], error: null });
});

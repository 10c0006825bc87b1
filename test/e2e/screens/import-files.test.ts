/** Tests the import of several files, and the screen of Update. The files are real, and so is their inspection. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Locator } from '@playwright/test';
import { afterAll, describe, expect, test } from 'vitest';
import { AppError, cancelled } from '../../../core/base/app-error.ts';
import { openDoubts } from '../../../core/dataset/import/doubts.ts';
import type { Changes } from '../../../core/dataset/table/changes.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import type { DoubtsView } from '../../../core/platform/operations/import-doubts.ts';
import type { TaskView } from '../../../core/platform/operations/shapes.ts';
import { inspectTable } from '../../../core/platform/tables/import/inspect.ts';
import { contentView } from '../../../core/trade/datasets/inspection.ts';
import type { SimilarDataset } from '../../../core/trade/operations/datasets.ts';
import type { FileView } from '../../../electron/views.ts';
import { failure, fileNamed, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const folder = mkdtempSync(join(tmpdir(), 'import-files-'));
afterAll(() => rmSync(folder, { recursive: true }));
const dataset = recorded('owner', 'dataset.get', { datasetId: ids.newDataset });
const files = new Map<string, FileView>();

function file(name: string, text: string | Buffer): FileView {
  const view = { ...fileNamed(name), path: join(folder, name) };
  writeFileSync(view.path, text);
  files.set(view.token, view);
  return view;
}

const readings = (column: string, day = '2026-10-01') => `time,${column}\n${day} 10:00,1.5\n${day} 11:00,2.5\n`;
const ambiguous = (column: string) => readings(column, '03/04/2026');
const match = (reason: SimilarDataset['reason']) => ({ datasetId: dataset.datasetId, name: 'Boiler', reason });

/** Chooses `chosen` in the file dialog. `matches` has the similar datasets by file name. */
function responsesFor(chosen: FileView[], matches: Record<string, SimilarDataset[]> = {}): Responses {
  return {
    'file.choose': chosen,
    'preset.list': [],
    'dataset.similar': ({ file, more = [] }) => [file, ...more].map((token) => matches[files.get(token)?.name ?? ''] ?? []),
    'dataset.import': ({ name }) => ({ ...dataset, name }),
    'file.inspect': async ({ file, more = [], answers }) => {
      const paths = [file, ...more].map((token) => files.get(token)?.path ?? '');
      try {
        return { ...(await contentView(await inspectTable(paths, {}, answers))), file: files.get(file) as FileView };
      } catch (error) {
        return failure(viewOfError(error));
      }
    },
  };
}

async function choose(responses: Responses, route = '/datasets/import'): Promise<Screen> {
  const screen = await show(route, { responses });
  await screen.press('Choose files');
  return screen;
}

const imported = (screen: Screen) => screen.calls('dataset.import').map(({ name }) => name);
const entry = (screen: Screen, name: string) => screen.window.getByRole('listitem').filter({ hasText: name });
const dateQuestion = 'month first or the day first\\?';
const heading = (screen: Screen, name: string) => screen.window.getByRole('heading', { name, exact: true }).waitFor();

describe('several files', () => {
  test('one click imports the groups that raise no question, and the others follow one by one', async () => {
    const chosen = [
      file('flow 1.csv', readings('flow')),
      file('broken.csv', 'a,b\n1,2\n3,4,5\n'),
      file('flow 2.csv', readings('flow', '2026-10-02')),
      file('tank.csv', ambiguous('level')),
      file('speed.csv', 'time,speed\n2026-10-01T10:00Z,2.0847212059999998\n2026-10-01T11:00Z,8.5\n'),
      file('known.csv', readings('known')),
      file('boiler.csv', readings('heat')),
    ];
    const screen = await choose(responsesFor(chosen, { 'known.csv': [match('file')], 'boiler.csv': [match('name')] }));
    await entry(screen, 'flow 1.csv, flow 2.csv').getByText('2 files as one dataset · 4 rows').waitFor();
    await entry(screen, 'broken.csv')
      .getByText(/Line 3/)
      .waitFor();
    await entry(screen, 'known.csv').getByRole('link', { name: 'Boiler' }).waitFor();
    await screen.select('Times without a zone are in', 'UTC+02:00');
    await screen.sees('2 more follow one by one for your review. 2 files are left out.');
    await screen.check('import-groups');
    await screen.press('Import 2 datasets');

    await heading(screen, 'Import tank.csv');
    const [flow, speed] = screen.calls('dataset.import');
    expect(flow).toMatchObject({ name: 'flow', more: [chosen[2]?.token], answers: { zone: '+02:00' } });
    expect([speed?.name, speed?.answers]).toEqual(['speed', {}]);
    await screen.select(dateQuestion, 'day first');
    await screen.press('Import 2 rows');
    await heading(screen, 'Import boiler.csv');
    expect(screen.calls('dataset.import')[2]).toMatchObject({ name: 'tank', answers: { zone: '+02:00' } });
    expect(await screen.button('Skip this file').count()).toBe(0);
  });

  test('files with the same columns go straight to the form, and a preset answers the questions of each', async () => {
    const chosen = [file('tank 1.csv', ambiguous('level')), file('tank 2.csv', readings('level', '04/04/2026'))];
    const preset = {
      name: 'Tanks',
      header: ['time', 'level'],
      answers: { dateOrder: 'day-first' as const },
      units: {},
      columns: ['level'],
    };
    const screen = await choose({ ...responsesFor(chosen), 'preset.list': [preset] });
    await screen.button('Import 4 rows').waitFor();
    await screen.press('Import each by itself');
    await screen.press('Import 2 datasets');
    await screen.sees('2 datasets are imported.');
    const settings = { columns: ['level'], answers: { dateOrder: 'day-first' } };
    expect(screen.calls('dataset.import')).toMatchObject([settings, settings]);
  });

  test('files whose columns differ only in their units stay apart', async () => {
    const withUnit = (unit: string, day: string) => readings('pressure', day).replace('\n', `\n,${unit}\n`);
    const screen = await choose(responsesFor([file('a.csv', withUnit('bar', '2026-10-01')), file('b.csv', withUnit('psi', '2026-10-02'))]));
    await screen.button('Import 2 datasets').waitFor();
    expect(await screen.window.getByRole('alert').count()).toBe(0);
  });

  test('a failed import stops no other, and the work continues on another screen', async () => {
    const second = Promise.withResolvers<typeof dataset>();
    const screen = await choose({
      ...responsesFor(['a', 'b', 'c'].map((name) => file(`${name}.csv`, readings(name)))),
      'dataset.import': ({ name }) => (name === 'a' ? failure('DATASET_FILE_CHANGED') : name === 'b' ? second.promise : dataset),
    });
    await screen.press('Import 3 datasets');
    await screen.window.getByRole('progressbar', { name: 'Importing b' }).waitFor();
    await screen.sees('The step failed.');
    await screen.open('My data');
    second.resolve(dataset);
    await screen.sees('2 datasets are imported.');
    await screen.goTo('/datasets/import');
    await heading(screen, 'Import a.csv');
    expect(imported(screen)).toEqual(['a', 'b', 'c']);
  });

  test('Cancel stops the running import, and keeps the files that are not imported', async () => {
    const second = Promise.withResolvers<ReturnType<typeof failure>>();
    const task: TaskView = {
      id: 'abcdef0123456789',
      kind: 'dataset.import',
      subject: 'b',
      about: null,
      state: 'running',
      cancellable: true,
      progress: null,
      error: null,
      startedAtMs: nowMs,
      endedAtMs: null,
    };
    const screen = await choose({
      ...responsesFor(['a', 'b', 'c'].map((name) => file(`${name}.csv`, readings(name)))),
      'dataset.import': ({ name }) => (name === 'b' ? second.promise : dataset),
      'app.tasks': [task],
      'app.cancelTask': () => {
        second.resolve(failure(viewOfError(cancelled())));
        return {};
      },
    });
    await screen.press('Import 3 datasets');
    await expect.poll(() => imported(screen)).toEqual(['a', 'b']);
    await screen.press('Cancel');
    await screen.button('Import 2 datasets').waitFor();
    expect(imported(screen)).toEqual(['a', 'b']);
  });

  test('the reading of the files can be cancelled and continued', async () => {
    const responses = responsesFor(['a', 'b'].map((name) => file(`${name}.csv`, readings(name))));
    const screen = await choose({ ...responses, 'file.inspect': pending });
    await screen.window.getByRole('progressbar', { name: 'Reading a.csv' }).waitFor();
    await screen.press('Cancel');
    await screen.respond(responses);
    await screen.press('Continue');
    await screen.button('Import 2 datasets').waitFor();
  });

  test('the files and choices survive another screen and the lock', async () => {
    const screen = await choose(responsesFor([file('tank.csv', ambiguous('level')), file('pump.csv', ambiguous('flow'))]));
    await screen.press('Review one by one');
    await screen.select(dateQuestion, 'day first');
    await screen.type({ 'Name of the dataset': 'North tank', 'Unit of level': 'm' });
    await screen.open('My data');
    await screen.respond({}, { lock: 'locked' });
    await screen.respond({}, { lock: 'unlocked' });
    await screen.goTo('/datasets/import');
    await screen.sees('1 more file follows.');
    await screen.press('Import 2 rows');
    await heading(screen, 'Import pump.csv');
    expect(screen.calls('dataset.import')).toMatchObject([
      { name: 'North tank', answers: { dateOrder: 'day-first', units: { level: { unit: 'm' } } } },
    ]);
  });

  test('the button states no number of rows while the file is read again', async () => {
    const screen = await choose(responsesFor([file('tank.csv', readings('level'))]));
    await screen.button('Import 2 rows').waitFor();
    await screen.respond({ 'file.inspect': pending });
    await screen.select('Times without a zone are in', 'UTC+02:00');
    await expect.poll(() => screen.button('Import').isDisabled()).toBe(true);
  });
});

describe('one file', () => {
  test('is imported only when its question is answered and its loss is ticked', async () => {
    const text =
      'time,level,count\n03/04/2026 10:00,1.5,0.5\n03/04/2026 11:00,-9999,4000000000000.5\n03/04/2026 12:00,2.5,2000000000000.5\n';
    const screen = await choose(responsesFor([file('tank.csv', text)]));
    const start = screen.button('Import 3 rows');
    await screen.sees('Answer each question above first.');
    await screen.sees('1 assumption, which you can change');
    expect(await start.isDisabled()).toBe(true);
    await screen.check('import-doubts');
    await screen.select(dateQuestion, 'month first');
    await screen.sees('Agree to that above first.');
    expect(await start.isDisabled()).toBe(true);
    await screen.window.getByText('Import with these changes').click();
    await screen.select(dateQuestion, 'day first');
    await screen.press('Import 3 rows');
    await screen.sees('“tank” is imported');
    const { answers, accepted } = screen.calls('dataset.import')[0] ?? {};
    expect(answers).toMatchObject({ dateOrder: 'day-first' });
    expect(openDoubts(await inspectTable(join(folder, 'tank.csv'), {}, answers), { accepted, needsZone: true })).toEqual([]);
  });

  test('needs no answer about its encoding, which the user can change', async () => {
    const screen = await choose(responsesFor([file('oven.csv', Buffer.from(readings('Wärme (°C)'), 'latin1'))]));
    await screen.sees('1 assumption, which you can change');
    await screen.window.getByRole('button', { name: /^Wärme \(°C\) \(Windows-1252\)/ }).waitFor();
    await screen.check('import-encoding');
    expect(await screen.button('Import 2 rows').isDisabled()).toBe(false);
  });

  test('gets the time zone that was last chosen, unless it states its own', async () => {
    const screen = await choose(responsesFor([file('tank.csv', readings('level'))]));
    await screen.select('Times without a zone are in', 'UTC+02:00');
    await screen.press('Other files');
    for (const [name, text] of [
      ['pump', readings('flow')],
      ['zoned', readings('flow').replaceAll(':00', ':00+05:00')],
    ] as const) {
      await screen.goTo('/datasets/import');
      await screen.respond(responsesFor([file(`${name}.csv`, text)]));
      await screen.press('Choose files');
      await screen.press('Import 2 rows');
      await screen.sees(`“${name}” is imported`);
    }
    expect(screen.calls('dataset.import').map(({ answers }) => answers?.zone)).toEqual(['+02:00', undefined]);
  });

  test('shows a column beside a question in the smallest window', async () => {
    const screen = await choose(responsesFor([file('tank.csv', ambiguous('level'))]));
    await screen.app.evaluate(({ BrowserWindow }) => BrowserWindow.fromId(1)?.setContentSize(1024, 560));
    await screen.window.waitForFunction(() => innerHeight <= 561);
    await screen.sees('month first or the day first');
    const bottomOf = async (locator: Locator) => locator.evaluate((element) => element.getBoundingClientRect().bottom);
    const footerTop = () => screen.button('Import 2 rows').evaluate((button) => button.getBoundingClientRect().top);
    const column = screen.window.getByRole('row').filter({ hasText: 'level' });
    expect(await bottomOf(column)).toBeLessThanOrEqual(await footerTop());
    await screen.check('import-question');
  });
});

describe('a new version', () => {
  const october = { firstMs: Date.UTC(2026, 9, 1), lastMs: Date.UTC(2026, 9, 31, 23) };
  const november = { firstMs: Date.UTC(2026, 10, 1), lastMs: Date.UTC(2026, 10, 30, 23) };
  const addition: Changes = {
    before: { rows: 744, period: october },
    after: { rows: 1464, period: { ...october, lastMs: november.lastMs } },
    addedColumns: [],
    removedColumns: [],
    units: [],
    readings: { added: 720, overlapping: 0, changed: 0, removed: 0 },
    altersEarlier: false,
    spans: [
      { effect: 'kept', ...october },
      { effect: 'added', ...november },
    ],
  };
  const report = { decisions: [], questions: [], losses: [], columns: [] };
  const doubts = { questions: [], losses: [], lacksZone: false };
  const settings = {
    name: 'Boiler',
    header: ['time', 'heat', 'old'],
    answers: { dateOrder: 'day-first' as const, names: { heat: 'Heat', old: 'Old' } },
    units: { heat: 'kW' },
    columns: ['time', 'heat', 'old'],
  };
  const stored = { datasetId: dataset.datasetId, settings, refusals: { add: null, correct: null, replace: null } };
  const route = `/datasets/${dataset.datasetId}`;
  const updating = (matches: SimilarDataset[] = []): Responses => ({
    ...responsesFor([file('november.csv', ambiguous('heat'))], { 'november.csv': matches }),
    'dataset.importSettings': stored,
    'dataset.proposeUpdate': { mode: 'add', common: { equal: 0, different: 0 } },
    'dataset.previewUpdate': { changes: addition, report, doubts },
  });

  test('a file that is there already links to its dataset', async () => {
    const screen = await choose(updating([match('file')]));
    await screen.sees('november.csv is there already, in the dataset “Boiler”.');
    expect(await screen.button('Open the dataset').getAttribute('href')).toContain(route);
    expect(await screen.button('Update').count()).toBe(0);
  });

  test('a file with the same columns suggests an update, which starts from the stored settings', async () => {
    const screen = await choose(updating([match('columns'), { ...match('columns'), datasetId: ids.dataset, name: 'Kiln' }]));
    await screen.sees('The dataset “Boiler” has the same columns.');
    await screen.check('import-similar');
    await screen.press('Update');
    await screen.sees('Before: 744');
    await screen.check('add-readings');
    await screen.press('Add readings');
    await screen.sees(/now has version/);
    const [request] = screen.calls('dataset.import');
    expect(request).toMatchObject({
      update: { datasetId: dataset.datasetId, mode: 'add', acceptsChanges: false },
      columns: [0, 1],
      answers: { dateOrder: 'day-first', names: { heat: 'Heat' }, units: { heat: { unit: 'kW' } } },
    });
    expect(request?.answers).toEqual(screen.calls('dataset.previewUpdate').at(-1)?.answers);
    await expect.poll(() => screen.window.url().endsWith(route)).toBe(true);
  });

  test('adding asks about an overlap, and needs a confirmation if earlier readings change', async () => {
    const overlap: DoubtsView['questions'][number] = {
      topic: ['overlap', 'keep'],
      needsAnswer: true,
      about: 'The files cover the same time.',
      suggested: 0,
      choices: [
        { words: 'keep all rows', answer: { overlap: 'keep' } },
        { words: 'a correction', answer: { overlap: 'correction' } },
      ],
    };
    const changes = { ...addition, altersEarlier: true, readings: { added: 720, overlapping: 24, changed: 3, removed: 0 } };
    const screen = await choose(
      {
        ...updating(),
        'dataset.previewUpdate': ({ answers }) => ({
          changes,
          report,
          doubts: { ...doubts, questions: answers?.overlap ? [] : [overlap] },
        }),
      },
      `${route}/update`,
    );
    const accept = screen.window.getByText('they are right');
    await accept.click();
    await screen.sees('Answer each question above first.');
    await screen.select('The files cover the same time.', 'a correction');
    await expect.poll(() => screen.calls('dataset.previewUpdate').at(-1)?.answers?.overlap).toBe('correction');
    await screen.sees('Readings: 720 new, 3 changed, 0 removed.');
    expect(await screen.button('Add readings').isDisabled()).toBe(true);
    await screen.check('add-readings-overlap');
    await accept.click();
    await screen.press('Add readings');
    await expect
      .poll(() => screen.calls('dataset.import'))
      .toMatchObject([{ update: { acceptsChanges: true }, answers: { overlap: 'correction', names: { heat: 'Heat' } } }]);
  });

  test('a correction is proposed, and replacing instead shows the loss and needs a confirmation', async () => {
    const changed = { effect: 'changed', firstMs: Date.UTC(2026, 9, 12, 8), lastMs: Date.UTC(2026, 9, 12, 10) } as const;
    const changesOf = (effect: 'kept' | 'removed'): Changes => ({
      ...addition,
      before: addition.after,
      after: effect === 'kept' ? addition.after : addition.before,
      altersEarlier: true,
      readings: { added: 0, overlapping: 0, changed: 3, removed: effect === 'kept' ? 0 : 2880 },
      spans: [{ effect: 'kept', ...october }, changed, { effect, ...november }],
    });
    const responses: Responses = {
      ...updating(),
      'dataset.proposeUpdate': { mode: 'correct', common: { equal: 741, different: 3 } },
      'dataset.previewUpdate': ({ update }) =>
        update.mode === 'replace'
          ? { changes: changesOf('removed'), report, doubts, exclusiveSale: 'running' }
          : { changes: changesOf('kept'), report, doubts },
    };
    const screen = await choose(responses, `${route}/update`);
    await screen.sees('Readings: 0 new, 3 changed, 0 removed.');
    expect(await screen.window.getByRole('radio', { name: /^Correct that period \(proposed\)/ }).isChecked()).toBe(true);
    expect(await screen.button('Correct that period').isDisabled()).toBe(false);

    await screen.window.getByText('Replace everything').click();
    for (const text of ['2,880 readings leave the dataset', 'An exclusive sale will cover the whole dataset']) await screen.sees(text);
    expect(await screen.window.getByRole('list', { name: 'Periods' }).innerText()).toMatch(/Removed\s+.*Nov/);
    expect(await screen.button('Replace everything').isDisabled()).toBe(true);
    await screen.check('update-loss');
    await screen.window.getByText('Remove 2,880 readings from the dataset').click();
    await screen.press('Replace everything');
    await expect.poll(() => screen.calls('dataset.import')).toMatchObject([{ update: { mode: 'replace', acceptsChanges: true } }]);
    expect(screen.calls('dataset.import')[0]?.answers?.names).toEqual({ heat: 'Heat' });
  });

  test("a renamed column is matched with the dataset's, and gets its settings", async () => {
    const columns = [{ source: 1, name: 'Heat', unit: 'kW', type: 'number' as const, scale: 1 }];
    const renamed = responsesFor([file('december.csv', ambiguous('power'))]);
    const withKind = { ...stored, settings: { ...settings, answers: { ...settings.answers, kinds: { heat: 'number' as const } } } };
    const responses = { ...updating(), ...renamed, 'dataset.get': { ...dataset, columns }, 'dataset.importSettings': withKind };
    const screen = await choose(responses, `${route}/update`);
    await screen.sees('Were columns renamed?');
    await screen.select('“power” in the file is', 'Heat');
    await screen.sees('Before: 744');
    await screen.check('update-matches');
    await screen.press('Add readings');
    await expect
      .poll(() => screen.calls('dataset.import'))
      .toMatchObject([{ columns: [0, 1], answers: { matches: { power: 'heat' }, names: { heat: 'Heat' } } }]);
  });

  test('a file without new readings cannot be added', async () => {
    const changes = { ...addition, after: addition.before, readings: { ...addition.readings, added: 0 } };
    const screen = await choose({ ...updating(), 'dataset.previewUpdate': { changes, report, doubts } }, `${route}/update`);
    await screen.sees('The dataset has all these readings already.');
    expect(await screen.button('Add readings').isDisabled()).toBe(true);
  });

  test('a dataset without stored settings asks again, and says why a way to update it is refused', async () => {
    const correct = viewOfError(
      new AppError('DATASET_NOT_UPDATABLE', {
        what: 'It has no period to correct.',
        consequence: 'Nothing was imported.',
        remedy: 'Replace it.',
      }),
    );
    const units = [{ title: 'heat', before: 'kW', after: 'W' }];
    const screen = await show(`${route}/update`, {
      responses: {
        ...updating(),
        'dataset.importSettings': { ...stored, settings: null, refusals: { add: null, correct, replace: null } },
        'dataset.proposeUpdate': { mode: 'replace', common: { equal: 0, different: 0 } },
        'dataset.previewUpdate': { changes: { ...addition, altersEarlier: true, removedColumns: ['old'], units }, report, doubts },
      },
    });
    await screen.press('Choose files');
    await screen.sees('It has no period to correct.');
    expect(await screen.window.getByRole('radio', { disabled: true }).count()).toBe(1);
    await screen.select(dateQuestion, 'day first');
    for (const text of ['were not stored', 'heat: kW → W']) await screen.sees(text);
    await screen.window.getByText('they are right').click();
    await screen.press('Replace everything');
    await expect.poll(() => screen.calls('dataset.import')).toMatchObject([{ update: { mode: 'replace' }, columns: [0, 1] }]);
  });

  test('the files can become a new dataset instead', async () => {
    const screen = await choose(updating(), `${route}/update`);
    await screen.press('Import as a new dataset');
    await heading(screen, 'Import november.csv');
  });
});

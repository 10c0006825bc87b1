/** A machine in °F, without one sensor, supplies a template without promising its conditions. The template then gets a column. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { presses } from '../../kit/feeds/templates.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';

const HOUR_SECONDS = 3600;
const patiently = { timeout: 120_000, interval: 1000 };
const firstHour = Math.floor(Date.now() / 1000 / HOUR_SECONDS) - 5;
const at = (hour: number) => new Date(1000 * HOUR_SECONDS * (firstHour + hour)).toISOString();
const optional = (title: string, unit: string) => ({ title, unit, kind: 'number', optional: true }) as const;
const template: Template = { ...presses, columns: [...presses.columns.slice(0, 1), optional('Force', 'kN')] };
const wider: Template = { ...template, columns: [...template.columns, optional('Oil', 'bar')] };

let scene: ShareScene;
let plant: Person;
let maker: Person;
let source: InfluxSource;

function send(hour: number, heat: number, minutes = 60): Promise<void> {
  const line = (minute: number) => `press heat=${heat},oil=100,force=${hour} ${HOUR_SECONDS * (firstHour + hour) + 60 * minute}`;
  return sendLines(source, Array.from({ length: minutes }, (_, minute) => line(minute)).join('\n'));
}

/** Returns the different rows of a table without their times, and how often each occurs. */
function rowsIn(name: string): Record<string, number | undefined> {
  const lines = existsSync(scene.at(name)) ? readFileSync(scene.at(name), 'utf8').trim().split(/\r?\n/).slice(1) : [];
  const groups = Map.groupBy(lines, (line) =>
    line
      .split(',')
      .slice(1)
      .map((cell) => cell && Number(cell))
      .join()
      .replace(/,+$/, ''),
  );
  return Object.fromEntries([...groups].map(([row, same]) => [row, same.length]));
}

const periodsOf = async (feed: string) => (await plant.cli('feed', 'show', feed)).periods.slice(0, 3);

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  maker = await scene.member('maker');
  const port = await freePortsInARow(1);
  source = { port, token: (await plant.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`)).token };
  await plant.start();
  await send(0, 68);
  await send(1, 86, 20);
  await send(2, 212, 10);
  // No column can hold this fault code, so its row is empty.
  await sendLines(source, `press heat=3.4e38 ${HOUR_SECONDS * (firstHour + 2) + 1800}`);
  await plant.stop();
});
afterAll(() => scene.end());

test('each feed name creates a separate feed, without public conditions', async () => {
  const host = { notify: () => undefined, log: () => undefined, logHealth: () => undefined, translate: english };
  const program = await openProgram(await unlockMemberHome({ home: plant.home, lock }), host);
  try {
    const series = [
      { series: 'press.heat', title: 'Temperature', unit: '°F' },
      { series: null, title: 'Force' },
    ];
    const choice = { source: 'hall', template, series, unpromised: true, fromMs: 0, with: 'Maker', path: scene.at('press1.share') };
    await expect(program.call('share.add', { ...choice, price: '1' })).rejects.toMatchObject({ code: 'SHARE_INVALID' });
    const other = await program.call('share.add', { ...choice, feedName: 'press2' });
    const added = await program.call('share.add', { ...choice, feedName: 'press1' });
    expect(await program.call('share.add', { ...choice, feedName: 'press1' })).toMatchObject({ shareId: added.shareId, sealed: true });
    expect(other.listingId).not.toBe(added.listingId);
    await program.call('feed.end', { name: 'press2' });
  } finally {
    await program.close();
  }
});

test('an overheated hour is sent at once and an incomplete hour waits, even after a column is added', async () => {
  await plant.cli('feed', 'change', 'press1', '--grace', '1s', '--wait', '0');
  await plant.start();
  const waiting = { state: 'open', reason: expect.stringContaining(`waits for them until ${at(8).slice(0, 16)}`) };
  await expect
    .poll(() => periodsOf('press1'), patiently)
    .toMatchObject([{ state: 'waiting', coverage: 100 }, waiting, { state: 'waiting' }]);

  writeFileSync(scene.at('wider.json'), templateText(wider));
  const oil = ['--add-columns', 'press.oil=Oil', '--unit', 'Oil=psi'];
  const { columnNotes, warnings } = await plant.cli('feed', 'change', 'press1', '--template', scene.at('wider.json'), ...oil);
  expect([columnNotes.join(), warnings]).toEqual([
    expect.stringMatching(/°F to °C.*psi to bar.*No series is chosen for the column "Force"/),
    [],
  ]);
  expect((await plant.run('feed', 'change', 'press1', '--between', 'Oil=0..9')).errors).toContain('cannot have conditions');

  await maker.start();
  const { code } = await maker.cli('share', 'accept', scene.at('press1.share'), '--into', scene.at('press1.csv'));
  await plant.cli('share', 'confirm', 'Maker', '--code', code);
  await expect.poll(() => rowsIn('press1.csv'), patiently).toEqual({ 20: 60, 100: 10, '': 1 });
});

test('late readings are added to the waiting hour, and an empty column can be given a series', async () => {
  await plant.cli('feed', 'change', 'press1', '--add-columns', 'press.force=Force', '--unit', 'Force=kN');
  await send(1, 86);
  await expect.poll(() => rowsIn('press1.csv'), patiently).toEqual({ 20: 60, 100: 10, '': 1, '30,1,6.8948': 60 });
  // The listing announces the conversion, and so its rounding.
  expect(await maker.cli('subscription', 'list')).toMatchObject([{ warnings: [] }]);
});

test('a skipped hour is not sent after a restart, and an incomplete hour is sent once its wait ends', async () => {
  await plant.cli('feed', 'pause', 'press1');
  await send(4, 50, 5);
  const current = Math.floor(Date.now() / 1000 / HOUR_SECONDS) - firstHour;
  await send(current, 32, 1);
  await plant.cli('feed', 'resume', 'press1', '--skip-paused');
  await plant.stop();
  await plant.start();
  await plant.cli('feed', 'change', 'press1', '--gap-wait', '0');
  await expect.poll(() => rowsIn('press1.csv')['10,4,6.8948'], patiently).toBe(5);
  const { periods } = await plant.cli('feed', 'show', 'press1');
  expect(periods[current]).toMatchObject({ state: 'no-data', reason: expect.stringContaining('you chose not to send it') });
});

test('a public feed sells the hours from before a column was added, too', async () => {
  const columns = ['--source', 'hall', '--columns', 'press.heat=heat', '--check-on-delivery'];
  const { link } = await plant.cli('feed', 'add', 'sold', ...columns, '--period', '1h', '--grace', '1s', '--price', '0.1');
  await expect.poll(() => periodsOf('sold'), patiently).toMatchObject([{ state: 'waiting' }, {}, {}]);
  await plant.cli('feed', 'change', 'sold', '--add-columns', 'press.oil=oil');
  await maker.cli('subscription', 'add', link, '--budget', '0.1', '--from', at(0), '--until', at(100), '--into', scene.at('sold.csv'));
  await expect.poll(() => rowsIn('sold.csv'), patiently).toEqual({ 68: 60 });
});

/** An owner starts feeds from a buyer's template, in a script and at a terminal. `script` from util-linux provides the terminal. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { shellWord } from '../../../core/cli/command-hints.ts';
import { templateText } from '../../../core/sharing/listings/template.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { presses, pressLines } from '../../kit/feeds/templates.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const columns = ['--columns', 'press.state=State', 'press.count=Strokes', 'press.temperature=Temperature'];
const matched = [...columns, '--unit', 'Temperature=°C'];
const add = (name: string) => ['feed', 'add', name, '--template', scene.at('presses.json'), '--source', 'press'];

let scene: ShareScene;
let plant: Person;

beforeAll(async () => {
  scene = await startShareScene();
  plant = await scene.member('plant');
  const port = await freePortsInARow(1);
  const { token } = await plant.types('source', 'add', 'press', `influx://127.0.0.1:${port}`);
  await plant.start();
  await sendLines({ port, token }, pressLines());
  writeFileSync(scene.at('presses.json'), `\ufeff${templateText(presses)}`, 'utf16le');
});
afterAll(() => scene.end());

test.each([
  ["--columns 'press.temperature=Temperature' --columns 'SERIES=Strokes'", ['--yes']],
  ["--unit 'Temperature=°C'", [...columns, '--yes']],
  ['needs numbers in °C', [...columns, '--unit', 'Temperature=bar', '--yes']],
  ["--difference 'Temperature=yes'", [...columns, '--unit', 'Temperature=K', '--yes']],
  ['no optional column "State"', [...matched, '--without', 'State', '--yes']],
  ['has no column "press.recipe"', [...columns, 'press.recipe']],
  ['has no series "press.heat"', ['--columns', 'press.heat=Temperature']],
  ["cannot be used with option '--period", [...matched, '--yes', '--period', '1d']],
  ['sets the zone', [...matched, '--yes', '--zone', 'Asia/Tokyo']],
  ['add --yes', matched],
])('a script is refused: %s', async (words, options) => {
  expect((await plant.run(...add('press'), ...options)).errors).toContain(words);
  expect(await plant.types('feed', 'list')).toEqual([]);
});

test('a feed without a template needs a price', async () => {
  const { errors } = await plant.run('feed', 'add', 'press', '--source', 'press', ...columns, '--period', '1h');
  expect(errors).toContain("required option '--price <coins>' not specified");
});

test('a script starts an unlisted feed that can keep the deadline', async () => {
  const feed = await plant.types(...add('press'), ...matched, '--yes');
  expect(feed).toMatchObject({ template: 'presses', admits: 'link', price: '0', promise: presses.promise, waitSeconds: 1140 });
});

test('after a restart, the link and the invitations both fit the fleet', async () => {
  await plant.stop();
  const share = (partner: string) => ['share', 'add', 'press', '--with', partner, '--out', scene.at(partner)];
  expect(await plant.tries(...share('maker.vouchsafe-share'))).toMatchObject({ error: { code: 'SHARE_NEEDS_CONSENT' } });
  await plant.types(...share('maker.vouchsafe-share'), '--public-conditions');
  await plant.types(...share('lab.vouchsafe-share'));
  const [{ link }, ...twins] = await plant.types('feed', 'list');
  expect(twins).toMatchObject([{ partnersOnly: true, sealed: true, template: 'presses', warnings: [] }]);

  const maker = await scene.member('maker');
  await maker.types('fleet', 'create', 'presses', '--like', link, '--into', scene.at('table'), '--out', scene.at('again.json'));
  await maker.types('fleet', 'add', 'presses', link, '--as', 'SN-1');
  await maker.types('fleet', 'add', 'presses', scene.at('maker.vouchsafe-share'), '--as', 'SN-2');
  expect((await maker.types('fleet', 'show', 'presses')).machines).toHaveLength(2);
});

test('warns of a change that misses the template', async () => {
  const { warnings } = await plant.types('feed', 'change', 'press', '--between', 'Temperature=0..200');
  expect(warnings).toEqual([expect.stringContaining('does not fit the template "presses"')]);
});

test('at a terminal, the owner answers questions and sees what leaves before it agrees', async () => {
  writeFileSync(scene.at('passphrase'), lock.passphrase, { mode: 0o600 });
  const words = [
    process.execPath,
    'build/cli/main.js',
    ...add('asked'),
    '--accept-unsealed',
    '--home',
    plant.home,
    '--passphrase-file',
    scene.at('passphrase'),
  ];
  const terminal = spawn('script', ['--quiet', '--return', '--command', words.map(shellWord).join(' '), '/dev/null']);
  const answers = ['', '', 'press.state', 'press.count', '', 'yes', 'yes'];
  let screen = '';
  let answered = 0;
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => {
    screen += text;
    if (screen.split('? ').length - 1 > answered) terminal.stdin.write(`${answers[answered++] ?? '\u0004'}\n`);
  });
  const [code] = await once(terminal, 'close');
  expect(screen).toMatch(/press.recipe \(last value: 7\).*has texts, but.*°C\. Is that right/s);
  expect(screen).toMatch(/press.count as "Strokes".*Price: free.*when the machine ran.*Start this feed\?.*Send the link/s);
  expect(code).toBe(0);
});

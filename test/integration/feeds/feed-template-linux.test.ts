/** An owner follows a buyer's template, in a script and at a terminal. `script` from util-linux provides the terminal. */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import { atTerminal } from '../../kit/commands/terminal-dialogue.ts';
import { type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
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
  const { token } = await plant.cli('source', 'add', 'press', `influx://127.0.0.1:${port}`);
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
])('a script is refused: %s', async (command, options) => {
  expect((await plant.run(...add('press'), ...options)).errors).toContain(command);
  expect(await plant.cli('feed', 'list')).toEqual([]);
});

test('a feed without a template needs a price', async () => {
  const { errors } = await plant.run('feed', 'add', 'press', '--source', 'press', ...columns, '--period', '1h');
  expect(errors).toContain("required option '--price <coins>' not specified");
});

test('a script starts an unlisted feed that can keep the deadline', async () => {
  const feed = await plant.cli(...add('press'), ...matched, '--yes');
  expect(feed).toMatchObject({ template: 'presses', admits: 'link', price: '0', promise: presses.promise, waitSeconds: 1140 });
});

test('after a restart, the link and the invitations both fit the fleet', async () => {
  await plant.stop();
  const share = (partner: string) => ['share', 'add', 'press', '--with', partner, '--out', scene.at(partner)];
  expect(await plant.tries(...share('maker.vouchsafe-share'))).toMatchObject({ error: { code: 'SHARE_NEEDS_CONSENT' } });
  await plant.cli(...share('maker.vouchsafe-share'), '--public-conditions');
  await plant.cli(...share('lab.vouchsafe-share'));
  const [{ link }, ...twins] = await plant.cli('feed', 'list');
  expect(twins).toMatchObject([{ partnersOnly: true, sealed: true, template: 'presses', warnings: [] }]);

  const maker = await scene.member('maker');
  await maker.cli('fleet', 'create', 'presses', '--like', link, '--into', scene.at('table'), '--out', scene.at('again.json'));
  await maker.cli('fleet', 'add', 'presses', link, '--as', 'SN-1');
  await maker.cli('fleet', 'add', 'presses', scene.at('maker.vouchsafe-share'), '--as', 'SN-2');
  expect((await maker.cli('fleet', 'show', 'presses')).machines).toHaveLength(2);
});

test('warns if a change means that the feed does not fit its template', async () => {
  const { warnings } = await plant.cli('feed', 'change', 'press', '--between', 'Temperature=0..200');
  expect(warnings).toEqual([expect.stringContaining('does not fit the template "presses"')]);
});

test('at a terminal, the owner answers questions and sees what will be sent before agreeing', async () => {
  const { screen, code } = await atTerminal(plant, add('asked'), ['', '', 'press.state', 'press.count', '', 'yes', 'yes']);
  expect(screen).toMatch(/press.recipe \(last value: 7\).*has texts, but.*°C\. Is that right/s);
  expect(screen).toMatch(/press.count as "Strokes".*Price: free.*when the machine ran.*Start this feed\?.*Send the link/s);
  expect(code).toBe(0);
});

test('at a terminal, an invited customer can correct typing errors, and nothing is sent if it declines', async () => {
  const template: Template = {
    ...presses,
    name: 'ovens',
    columns: [
      { title: 'heat', unit: 'Cel', kind: 'number', take: 'mean' },
      { title: 'oil', unit: 'bar', kind: 'number', take: 'mean', optional: true },
    ],
    promise: { between: [], minRows: 1, coverage: null, maxGapSeconds: null },
  };
  writeFileSync(scene.at('ovens.json'), templateText(template));
  const maker = await scene.member('inviter');
  await maker.cli('fleet', 'create', 'ovens', '--template', scene.at('ovens.json'), '--into', scene.at('ovens'));
  const { code, invitations } = await maker.cli('fleet', 'invite', 'ovens', 'Plant', '--out', scene.at('out'));
  await plant.stop();
  await plant.start();
  const port = await freePortsInARow(1);
  const { token } = await plant.cli('source', 'add', 'hall', `influx://127.0.0.1:${port}`);
  await sendLines({ port, token }, ['oven1', 'oven2'].map((oven) => `${oven} t=293,fan=7 ${Math.floor(Date.now() / 1000)}`).join('\n'));
  const supply = ['fleet', 'supply', invitations[0].file, '--source', 'hall'];
  const machines = async () => (await plant.cli('fleet', 'supplied', 'list'))[0].machines;

  const refused = await atTerminal(plant, supply, ['1234', '']);
  expect(refused).toMatchObject({ code: 1, screen: expect.stringContaining('INVITATION_CODE_DIFFERS') });
  expect(await plant.cli('fleet', 'supplied', 'list')).toEqual([]);

  const names = ['hall/oven1', 'oven1, oven2'];
  const series = ['oven1.tt', 'oven1.t', '-'];
  const units = ['no', 'Kelwin', 'K', 'temprature', 'temperature'];
  const first = await atTerminal(plant, supply, ['1234', code.toLowerCase(), ...names, '', ...series, ...units, 'yes', 'no']);
  expect(first.screen).toMatch(
    /does not match this invitation.*no slash.*Nearest names: "oven1.t".*needs numbers in °C.*oven1.t \(in K\) as "heat".*"oil" stays empty/s,
  );
  expect(first.screen).toMatch(/oven2.t \(in K\).*not agreed to send this data from the machine oven2.*Repeat the command/s);
  expect(first.screen).toMatch(/What is sent.*Only you and .* can read this.*To stop sending.*supplied end \S+ oven1.*Start sending/s);
  expect(first.screen).not.toMatch(/\b(?:sold|paid|budget)\b/);
  expect(first.code).toBe(1);
  expect(await machines()).toMatchObject([{ name: 'oven1', columns: [{ series: 'oven1.t' }, { series: null }] }]);

  await maker.cli('fleet', 'change', 'ovens', '--add-column', 'fan');
  await maker.cli('fleet', 'customers', 'ovens');
  const shown = await maker.run('fleet', 'show', 'ovens');
  expect(shown.output).toContain('Plant/oven1');
  expect(shown.output).not.toMatch(/\b(?:paid|spent|budgets?)\b/);
  const answer = ['fleet', 'supplied', 'answer', 'ovens'];
  expect(await atTerminal(plant, answer, ['', 'no'])).toMatchObject({ code: 1 });
  expect(await machines()).toMatchObject([{ unanswered: ['fan'] }]);
  expect(await atTerminal(plant, answer, ['', 'yes'])).toMatchObject({ code: 0 });
  expect(await machines()).toMatchObject([{ unanswered: [], columns: [{}, {}, { series: 'oven1.fan' }] }]);
});

/** Tests how an owner learns of a problem and mends it, with a real broker and the sources' real processes. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { DAY_MS } from '../../../../../core/base/durations.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { mergeAccessForAddress } from '../../../../../core/features/sources/machine-access.ts';
import type { ProblemView } from '../../../../../core/features/sources/operations/sources.ts';
import { problemsOf } from '../../../../../core/features/sources/questions.ts';
import { answersTo } from '../../../../../core/features/sources/series-choice.ts';
import { requireSource } from '../../../../../core/features/sources/stored-sources.ts';
import { writeCertificate } from '../../../../kit/services/certificate.ts';
import { startBroker } from '../../../../kit/sources/broker.ts';
import { type SourceScene, sourceScene } from '../../../../kit/sources/source-scene.ts';

const login = { user: 'anna', password: 'planted password' };
let scene: SourceScene;
beforeAll(async () => {
  scene = await sourceScene();
});
afterAll(() => scene.close());
const values = async (name: string, series: string) => (await scene.read(name, series)).map(([, value]) => value);

test('a series is reset only while no feed sells it, and can be continued from another', async () => {
  const name = 'tank';
  const series = 'tank.level';
  const { write } = await scene.listener(name);
  await write('tank level="starting" 1700000000\ntank level=41 1700000001');
  expect(await scene.call('source.get', { name })).toMatchObject({ obstacle: {}, problems: [{ series, action: 'reset', isOpen: true }] });
  await scene.sources().use(name, 'feed', 0, [{ series, title: 'Level', kind: 'text', unit: '' }]);
  await expect(scene.call('source.resetSeries', { name, series })).rejects.toMatchObject({ code: 'SERIES_IN_USE' });
  await scene.sources().release(name, 'feed');
  expect(await scene.call('source.resetSeries', { name, series })).toMatchObject({ series: 0, problems: [{ isOpen: false }] });
  await write('tank level=42,height=1,state="on" 1700000002');

  const continueFrom = (from: string) => scene.call('source.continueSeries', { name, series, from });
  await expect(continueFrom('tank.state')).rejects.toThrow('another type');
  await expect(continueFrom('tank.hight')).rejects.toThrow('no series "tank.hight". Nearest names: "tank.height"');
  await expect(continueFrom(series)).rejects.toThrow('its own readings');
  await continueFrom('tank.height');
  // A refused change leaves the listener running.
  await expect(scene.call('source.change', { name, url: 'mqtt://127.0.0.1:1' })).rejects.toThrow('another kind');
  await write('tank height=43 1700000003');
  expect(await values(name, series)).toEqual(['42', '43']);

  const { address } = await scene.call('source.get', { name });
  const { certificate, privateKey: key } = writeCertificate(scene.home);
  expect(await scene.call('source.change', { name, tls: { certificate, key } })).toMatchObject({
    address,
    hasTls: true,
    state: 'receiving',
  });
  await scene.call('source.remove', { name });
}, 120_000);

test('a source asks about two values for one time, and moves to another broker with its journal', async () => {
  const name = 'plant';
  const [first, second] = await Promise.all([startBroker({ login }), startBroker({ login })]);
  for (const broker of [first, second]) onTestFinished(() => broker.close());
  const rules = [{ match: 'meter', time: 'time' }];
  await Promise.all([first.subscribed(), scene.call('source.add', { name, url: first.url, access: login, rules })]);
  for (const power of [400, 13]) await first.publish('meter', JSON.stringify({ power, time: 1700000000 }));
  await scene.until(async () => scene.notices.some(({ body }) => english(body).includes('meter.power')));
  expect(await scene.call('source.get', { name })).toMatchObject({ state: 'receiving', obstacle: { code: 'SOURCE_QUESTION' } });
  await expect(scene.call('source.answer', { name, answer: 'split' })).rejects.toThrow('no question');
  expect((await scene.call('source.answer', { name, answer: 'keep' })).obstacle).toBeNull();

  const { url } = second;
  const needed = { code: 'MACHINE_PASSWORD_NEEDED' };
  await expect(scene.call('source.change', { name, url })).rejects.toMatchObject(needed);
  await expect(scene.call('source.connect', { to: { source: name, url }, access: {} })).rejects.toMatchObject(needed);
  expect(second.packets).toEqual([]);
  await Promise.all([second.subscribed(), scene.call('source.change', { name, url, access: { ...login, clientId: 'only' } })]);
  await second.publish('meter', JSON.stringify({ power: 402, time: 1700000060 }));
  await scene.until(async () => (await values(name, 'meter.power')).join() === '400,402');

  const { connectionId } = await scene.call('source.connect', { to: { source: name }, access: {} });
  expect((await scene.call('source.get', { name })).state).toBe('stopped');
  expect(await scene.call('source.change', { name, connectionId })).toMatchObject({
    state: 'receiving',
    machine: { rules, clientId: 'only' },
  });

  await second.close();
  const health = async () => (await scene.call('source.get', { name })).health;
  await expect.poll(health, { timeout: 60_000 }).toMatchObject({ state: 'stopped', cause: 'error' });
}, 120_000);

test('feeds and imports wait for the answer about a doubtful reading, and leave it out after a repair', async () => {
  const name = 'oven';
  const { write } = await scene.listener(name);
  const nowMs = Date.now();
  const build = async (series: string, fromMs = 0) => (await scene.sources().settledJournalOf(name)).read([series], fromMs, nowMs);
  await write('oven heat=70,quality="Good" 1700000000');
  await write('oven heat=71,quality="K7" 1700000060\nfan speed=3 1700000060');
  await scene.call('source.change', { name, keepDays: 9999 });
  await expect(build('oven.heat')).rejects.toMatchObject({ code: 'SOURCE_QUESTION', data: { problem: 'unclear-quality' } });
  await expect(build('fan.speed')).resolves.toMatchObject([{ values: [3] }]);
  await expect(build('oven.heat', nowMs + DAY_MS)).resolves.toMatchObject([{ values: [] }]);

  const source = await requireSource(scene.documents, name);
  const contents = await (await scene.sources().journalOf(name)).contents();
  const later = { ...contents, series: contents.series.map((series) => ({ ...series, lastMs: nowMs + 2 * DAY_MS })) };
  expect(problemsOf(source, later, nowMs + 2 * DAY_MS)).toMatchObject([{ series: 'oven.heat', isOpen: true }]);

  const { problems } = await scene.call('source.change', { name, rules: [{ match: 'oven', quality: 'quality', good: ['Good'] }] });
  expect(problems).toMatchObject([{ isOpen: false, isLeftOut: true }]);
  await write('oven heat=72,quality="Good" 1700000120');
  expect(await build('oven.heat')).toMatchObject([{ values: [70, 72], leftOut: 1 }]);
  await scene.call('source.answer', { name, series: 'oven.heat', answer: 'keep' });
  expect(await build('oven.heat')).toMatchObject([{ values: [70, 71, 72] }]);
});

test("if the problem list is full, 'keep' applies to all series, but 'split' only to the listed ones", () => {
  const code = 'unclear-sensor';
  const problems = Array.from({ length: 50 }, (_, at) => ({ code, series: `${at}`, isOpen: true, action: 'answer' }) as ProblemView);
  expect(answersTo(problems, { name: 'a', answer: 'keep' })).toEqual([{ code, series: null, answer: 'keep' }]);
  expect(answersTo(problems, { name: 'a', answer: 'split' })).toHaveLength(50);
});

test.each([
  ['mqtt://a:1883/x', 'mqtt://a:1883/#', true],
  ['mqtt://a:1883/x', 'mqtts://a:8883/x', true],
  ['mqtt://a:1883/x', 'wss://a:443/x', true],
  ['mqtt://a:1883/x', 'mqtts://b:8883/x', false],
  ['mqtts://a:8883/x', 'mqtt://a:8883/x', false],
])('a stored password is reused when the address changes from %s to %s: %s', async (address, to, goes) => {
  const access = mergeAccessForAddress(to, { kind: 'mqtt', address, access: login });
  await (goes ? expect(access).resolves.toEqual(login) : expect(access).rejects.toThrow('another address'));
});

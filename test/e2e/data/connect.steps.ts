/** Connects an OPC UA server and an MQTT broker by following the screen alone, through mistakes and their cures, to a feed. */

import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { makeOwnCertificate } from '../../../core/features/sources/connectors/opcua/own-certificate.ts';
import { type Broker, startBroker } from '../../kit/sources/broker.ts';
import { freePort, type OpcuaServer, readingServices, startOpcuaServer } from '../../kit/sources/opcua-server.ts';
import { newFolder, picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { hands, running } from '../kit/journey.ts';
import { answered, confirmNewPhrase, secretPage } from '../kit/secret-page.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

let server: OpcuaServer;
let broker: Broker;
let heat: ReturnType<OpcuaServer['add']>;
let ticking: NodeJS.Timeout;

async function startPress(password: string, port?: number): Promise<void> {
  server = await startOpcuaServer({ users: { anna: password }, ...(port !== undefined && { port }) });
  heat = server.add('Press/Temperature', { type: 'Float', value: 61.3, unit: '°C', history: true });
  server.add('Press/Force', { value: 412.5, unit: 'kN' });
  server.add('Press/Program', { type: 'String', value: 'Door panel', history: true });
  for (let tool = 1; tool <= 250; tool++) server.add(`Tools/Wear ${tool}`, { value: tool });
}

beforeAll(async () => {
  await startPress('right');
  broker = await startBroker();
  ticking = setInterval(() => {
    const wave = Math.round(Math.sin(Date.now() / 2000) * 30);
    heat.set((600 + wave) / 10);
    void broker.publish('hall/oven', JSON.stringify({ measured: new Date().toISOString(), heat: 200 + wave, fan: 3 }));
    void broker.publish('hall/door', '1');
  }, 500);
});
afterAll(async () => {
  clearInterval(ticking);
  await Promise.all([server.stop(), broker.close()]);
});

const check = async (name: string) => expect.soft(await checkWindow(running, `machine-${name}`)).toEqual([]);
const snap = (name: string) => picture(running.app, `machine-${name}`, running.window);
/** Waits for the state beside the title of the open feed or source. */
const badge = (state: RegExp) => running.window.locator('h2 + *').getByText(state).filter({ visible: true }).waitFor();
const see = (text: string | RegExp) => running.window.getByText(text).filter({ visible: true }).first().waitFor();
const item = (name: RegExp) => running.window.getByRole('treeitem', { name });
const failsAt = (step: string) =>
  running.window.getByRole('listitem').filter({ hasText: step }).getByRole('img', { name: 'Failed' }).waitFor();

async function select(label: string, option: string): Promise<void> {
  await running.window.getByRole('button', { name: new RegExp(`${label}$`) }).click();
  await running.window.getByRole('option', { name: option }).click();
}

async function givePassword(password: string): Promise<void> {
  const page = await secretPage(running.app);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await answered(page, () => page.keyboard.press('Enter'));
}

async function openConnect(): Promise<void> {
  await hands.open('Feeds');
  await hands.press('Add a source');
  await snap('kinds');
  await hands.agree('Connect a machine');
}

async function confirmCertificate(name: string): Promise<void> {
  await hands.button('Confirm this certificate').waitFor();
  const shown = await running.window.getByRole('definition').first().innerText();
  expect(shown.replaceAll(/[:\s]/g, '').toLowerCase()).toBe(server.fingerprint);
  await hands.button('Confirm this certificate').scrollIntoViewIfNeeded();
  await (name === 'certificate' ? check(name) : snap(name));
  await hands.press('Confirm this certificate');
}

test('the connection test names each failing step, until an OPC UA server is connected', async () => {
  await openConnect();
  await hands.type({ Address: '127.0.0.1' });
  await hands.press('Test the connection');
  await see(/^Begin the address with/);
  await hands.type({ Address: `opc.tcp://127.0.0.1:${await freePort()}` });
  await hands.press('Test the connection');
  await failsAt('Port');
  await snap('port');
  server.trust.clients = false;
  await hands.type({ Address: server.address });
  await select('Login', 'User name and password');
  await hands.type({ 'User name': 'anna' });
  await hands.press('Test the connection');
  await givePassword('wrong');
  await confirmCertificate('certificate');
  await failsAt('Certificate');
  const file = join(newFolder(), 'vouchsafe.der');
  await willSaveTo(running.app, file);
  await snap('untrusted');
  await hands.press('Save the certificate');
  await see('The certificate is saved.');
  await see(new X509Certificate(readFileSync(file)).fingerprint256.slice(0, 23));
  server.trust.clients = true;
  await hands.press('Test the connection');
  await failsAt('Password');
  await snap('password');
  await hands.press('Enter the password again');
  await givePassword('right');
  await item(/^Press/).waitFor();
});

test('ticked values become a feed, with their units', async () => {
  const { window } = running;
  await item(/^Tools/).click();
  await item(/^Wear 1 /).waitFor();
  await window.getByRole('tree').evaluate((tree) => tree.scrollTo(0, tree.scrollHeight));
  await item(/^Show more \(50 left\)/).click();
  await item(/^Show more/).waitFor({ state: 'detached' });
  await window.getByRole('searchbox', { name: 'Search values' }).fill('force');
  await item(/Force.*412\.5\skN/).waitFor();
  await window.getByRole('tree').focus();
  await window.keyboard.press('Space');
  await see('1 value is ticked.');
  await window.getByRole('searchbox', { name: 'Search values' }).fill('');
  await item(/^Tools/).click();
  await item(/^Press/).click();
  await item(/^Temperature.*\d\s°C/).click();
  await hands.type({ 'Name of the source': 'Press 4' });
  await select('Also read the past', '1 hour');
  await window.getByRole('tree').focus();
  await check('values');
  await hands.press('Save and set up the feed');
  await hands.type({ 'Price per period': '0.5' });
  await snap('feed-form');
  await hands.press('Start the feed');
  await badge(/^(Working|Waiting)$/);
  expect((await ask(window, 'feed.get', { name: 'Press 4' })).columns.map(({ unit }) => unit)).toEqual(['kN', 'Cel']);
  expect(server.calls.filter((name) => !readingServices.test(name))).toEqual([]);
});

test("a broker's values are ticked with the keyboard, and their time is chosen", async () => {
  const { window } = running;
  await openConnect();
  await hands.type({ Address: `${broker.url}/hall/#` });
  await window.keyboard.press('Enter');
  await item(/^hall/).waitFor();
  await window.getByRole('tree').focus();
  await window.keyboard.press('ArrowRight');
  await item(/^oven/).click();
  await item(/heat/).click();
  await window.keyboard.press('Space');
  await see('If you tick nothing, the source keeps all values that arrive.');
  await window.keyboard.press('Space');
  await select('Time of a reading', 'The field “measured”');
  await hands.type({ 'Name of the source': 'Oven' });
  await item(/heat/).waitFor();
  expect(await item(/measured/).count()).toBe(0);
  await broker.publish('hall/batch', '7');
  await item(/^batch/).click();
  await snap('topics');
  await hands.press('Save and set up the feed');
  await window.getByText('Waiting for the first reading of hall/batch', { exact: true }).scrollIntoViewIfNeeded();
  await snap('waiting');
  await broker.publish('hall/batch', '8');
  await hands.button('Start the feed').waitFor();
  expect(await ask(window, 'source.get', { name: 'Oven' })).toMatchObject({ series: 2, machine: { timeField: 'measured' } });
  expect(broker.packets).not.toContain('publish');
});

test("a source's page shows how to fix a changed certificate and a changed password", async () => {
  const { window } = running;
  await server.stop();
  await startPress('newer', server.port);
  await hands.open('Feeds');
  await hands.choose(/Press 4/, 'Sources');
  await see('The server has another certificate than the one that you confirmed.');
  await snap('failed-source');
  await hands.press('Repair the connection');
  await confirmCertificate('changed-certificate');
  await hands.press('Enter the password again');
  await givePassword('newer');
  await item(/^Press/).click();
  await item(/^Program/).click();
  await window.getByText('Show only the ticked').click();
  await snap('change');
  await hands.press('Save the changes');
  await badge(/^Working$/);
  await see('Door panel');
  await window.getByText(/^Gaps/).click();
  await snap('source');
  expect(await ask(window, 'source.get', { name: 'Press 4' })).toMatchObject({ series: 3, obstacle: null });
  await hands.pick('More for Press.Temperature', 'Choose the time');
  await select('Time of a reading', 'The server’s time');
  await snap('time');
  await hands.agree('Save the rule');
  await see('Rules (1)');
});

test("answering a source's question creates a rule, and a series continues from another broker and topic", async () => {
  const { window } = running;
  const next = await startBroker();
  const sending = setInterval(() => {
    for (const topic of ['yard/tank', 'yard/well']) void broker.publish(topic, '{"value":41.5,"quality":"<b>K7</b>"}');
    void next.publish('yard/basin', '43.5');
  }, 500);
  onTestFinished(() => {
    clearInterval(sending);
    return next.close();
  });
  await ask(window, 'source.add', { name: 'Yard', url: `${broker.url}/yard/#` });
  await hands.open('Feeds');
  await hands.choose(/Yard.*Question/, 'Sources');
  await see('<b>K7</b>');
  await check('question');
  await hands.press('Keep it as it is');
  await snap('keep');
  await hands.agree('Cancel');
  await hands.press('Name the fields');
  await see(/^Stored, but possibly wrong: /);
  await select('Quality', 'The field “quality”');
  await hands.type({ Topic: 'yard/+', 'Good codes': '<b>K7</b>' });
  await expect.poll(() => window.getByText(/^Stored, but possibly wrong: /).count(), { timeout: 60_000 }).toBe(0);
  await see(/^41\.5\s*$/);
  await check('rule');
  await hands.agree('Save the rule');
  await badge(/^Working$/);
  const tank = async () => (await ask(window, 'source.series', { name: 'Yard', search: 'tank.value' })).items[0];
  await expect.poll(tank, { timeout: 60_000 }).toMatchObject({ last: '41.5' });

  await hands.pick('More for this source', 'Change values, address or login');
  await hands.press('Change the connection');
  await window.getByText('More security settings').click();
  await hands.type({ Address: `${next.url}/yard/#`, 'Client id': 'yard-reader' });
  await snap('address');
  await hands.press('Test the connection');
  await hands.press('Save the changes');
  const menu = 'More for yard/tank.value';
  await hands.pick(menu, 'Continue the series');
  await window.getByRole('dialog').getByText('yard/basin').click();
  await snap('continue');
  await hands.agree('Continue the series');
  await expect.poll(tank, { timeout: 60_000 }).toMatchObject({ last: '43.5' });
  await window.getByText(/^Rules/).click();
  await window.getByText('Continued from yard/basin').scrollIntoViewIfNeeded();
  await snap('mended');
  await hands.pick(menu, 'Reset the series');
  await snap('reset');
  await hands.agree('Cancel');
});

test('the warning about a missed Sparkplug birth message offers to request a new one', async () => {
  // Sparkplug B: the metric with alias 1 has the value 5.
  const data = Buffer.from('1204100150051801', 'hex');
  const sending = setInterval(() => void broker.publish('spBv1.0/hall/NDATA/saw', data), 500);
  onTestFinished(() => clearInterval(sending));
  await ask(running.window, 'source.add', { name: 'Saw', url: `${broker.url}/spBv1.0/#` });
  await hands.press('Close details');
  await hands.choose(/Saw.*Question/);
  await hands.press('Allow rebirth requests');
  await snap('rebirth');
  expect(broker.packets).not.toContain('publish');
  await hands.agree('Allow rebirth requests');
  await expect.poll(() => broker.packets, { timeout: 60_000 }).toContain('publish');
  await hands.button('Stop rebirth requests').waitFor();
});

test('a listener moves to another port', async () => {
  await ask(running.window, 'source.add', { name: 'Gateway', url: 'influx://127.0.0.1:0' });
  await hands.press('Close details');
  await hands.choose(/Gateway/);
  await hands.pick('More for this source', 'Change address or certificate');
  const address = `127.0.0.1:${await freePort()}`;
  await hands.type({ Address: address });
  await snap('listener');
  await hands.agree('Save the changes');
  await see(`influx://${address}`);
});

test('the user answers questions about files with overlapping times, long lists and unknown codes', async () => {
  const { window } = running;
  const seriesOf = async (name: string) => (await ask(window, 'source.series', { name })).items.map((series) => series.name);
  const folder = newFolder();
  for (const press of [1, 2]) writeFileSync(join(folder, `press${press}.csv`), `time,heat\n2025-03-16T08:00:00Z,${press}\n`);
  await willChoose(running.app, folder);
  await ask(window, 'source.add', { name: 'Logger', url: null });
  await hands.open('Feeds');
  await hands.choose(/Logger/, 'Sources');
  await see('It is a correction');
  await check('files');
  await hands.press('They are other sensors');
  await snap('files-answer');
  await hands.agree('They are other sensors');
  await see('These series belong to "press1": heat');
  expect(await seriesOf('Logger')).toEqual(['heat', 'press2 heat']);

  const burst = () => JSON.stringify({ timestamp: Date.now(), sampleRate: 1000, x: [...Array(70).keys()] });
  const sending = setInterval(() => void broker.publish('mill/shaft', burst()), 1000);
  onTestFinished(() => clearInterval(sending));
  await ask(window, 'source.add', { name: 'Mill', url: `${broker.url}/mill/#` });
  await hands.press('Close details');
  await hands.choose(/Mill/, 'Sources');
  await hands.press('Name the fields');
  await select('Long lists', 'Samples that start at the message’s time');
  await see('mill/shaft.x');
  await check('lists');
  await hands.agree('Save the rule');
  await expect.poll(() => seriesOf('Mill'), { timeout: 60_000 }).toContain('mill/shaft.x');

  const port = await freePort();
  const listener = await ask(window, 'source.add', { name: 'Tanks', url: `influx://127.0.0.1:${port}` });
  const write = (code: string) =>
    fetch(`http://127.0.0.1:${port}/write?p=${listener?.token}`, { method: 'POST', body: `tank value=4,quality="${code}"` });
  expect((await write('K7')).status).toBe(204);
  await hands.press('Close details');
  await hands.choose(/Tanks/, 'Sources');
  await hands.press('Name the good codes');
  await hands.type({ 'Good codes': 'K7' });
  await snap('codes');
  await hands.agree('Save the rule');
  const problemsAfterWrite = async () => {
    await write('K8');
    return (await ask(window, 'source.get', { name: 'Tanks' })).problems.map(({ code }) => code);
  };
  await expect.poll(problemsAfterWrite, { timeout: 60_000 }).toContain('bad-quality');
});

test('a user logs in with a certificate', async () => {
  const identity = await makeOwnCertificate();
  const folder = newFolder();
  const mill = await startOpcuaServer({ userCertificates: [identity.certificate] });
  onTestFinished(mill.stop);
  mill.add('Mill/Speed', { value: 900 });
  await openConnect();
  await hands.type({ Address: mill.address });
  await select('Login', 'Certificate');
  for (const name of ['certificate', 'key'] as const) {
    writeFileSync(join(folder, `${name}.pem`), identity[name]);
    await willChoose(running.app, join(folder, `${name}.pem`));
    await hands.press(`Choose the ${name}`);
    await see(`${name}.pem`);
  }
  await running.window.getByText('More security settings').click();
  await check('login');
  await hands.press('Test the connection');
  await hands.press('Confirm this certificate');
  await item(/^Mill/).click();
  await item(/^Speed 900/).waitFor();
  expect(await hands.button('Save and set up the feed').isDisabled()).toBe(true);
});

test('a new owner can start to connect a machine from the empty Feeds page', async () => {
  const { app, window } = running;
  const own = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const profile = { name: 'Nora', realName: 'Nora', contact: 'sample', network: { own }, restore: false };
  await Promise.all([ask(window, 'profile.create', { ...profile, roles: ['owner'] }), confirmNewPhrase(app)]);
  await hands.profile('Nora').waitFor();
  await hands.open('Feeds');
  await see('No feed yet');
  await snap('no-feed');
  await hands.press('Connect a machine');
  await hands.type({ Address: `${broker.url}/hall/door` });
  await hands.press('Test the connection');
  await item(/^hall/).waitFor();
  expect(await window.getByRole('alert').count()).toBe(0);
});

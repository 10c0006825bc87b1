/** Gateways without coins share feeds with partners without coins. All periods close together, within the validators' shared quota. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { lock, type Person, type ShareScene, startShareScene } from '../../kit/feeds/share-scene.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';

const GATEWAYS = 4;
const PARTNERS = 2;
const patiently = { timeout: 600_000, interval: 5000 };
const firstHour = Math.floor(Date.now() / 3_600_000) - 5;
const range = (length: number) => Array.from({ length }, (_, place) => place);

let scene: ShareScene;
beforeAll(async () => {
  scene = await startShareScene();
});
afterAll(() => scene.end());

/** Shares one series with each partner, so each share has a feed of its own. */
async function addGateway(name: string, plant: Person, partners: readonly Person[]) {
  const passphrase = 'the passphrase of a gateway';
  const gateway = scene.personAt(name, passphrase);
  const create = ['delegate', 'create', gateway.home, '--coins', '0', '--home', plant.home];
  expect(await vouchsafe(create, { passphrase: `${lock.passphrase}\n${passphrase}` })).toMatchObject({ code: 0 });
  await makeOpeningCheap(gateway.home, passphrase);
  await gateway.start();
  const port = await freePortsInARow(1);
  const source = { port, token: (await gateway.types('source', 'add', 'press', `influx://127.0.0.1:${port}`)).token };
  const send = (hour: number) =>
    sendLines(source, partners.map((_, place) => `press heat${place}=${hour} ${(firstHour + hour) * 3600}`).join('\n'));
  await send(0);
  for (const [place, partner] of partners.entries()) {
    const options = ['--columns', `press.heat${place}`, '--with', `P${place}`, '--out', scene.at(`${name}-${place}.vouchsafe-share`)];
    const { file, title } = await gateway.types('share', 'add', 'source:press', ...options);
    await gateway.types('feed', 'change', title, '--grace', '1s');
    const { code } = await partner.types('share', 'accept', file);
    await gateway.types('share', 'confirm', `P${place}`, '--code', code);
  }
  return { gateway, send };
}

test('every period of every feed arrives', { timeout: 1_800_000 }, async () => {
  const plant = await scene.member('plant', undefined, 0n);
  const partners: Person[] = [];
  for (const place of range(PARTNERS)) partners.push(await scene.member(`partner-${place}`, undefined, 0n));
  for (const partner of partners) await partner.start();
  const plants = [];
  for (const place of range(GATEWAYS)) plants.push(await addGateway(`gateway-${place}`, plant, partners));

  await Promise.all(plants.map(({ send }) => send(1).then(() => send(2))));
  const flowing = { delivered: 3, obstacle: null, delivery: { state: 'working' } };
  for (const partner of partners)
    await expect.poll(() => partner.types('share', 'list'), patiently).toMatchObject(Array(GATEWAYS).fill(flowing));
  for (const { gateway } of plants)
    await expect.poll(() => gateway.types('share', 'list'), patiently).toMatchObject(Array(PARTNERS).fill(flowing));
});

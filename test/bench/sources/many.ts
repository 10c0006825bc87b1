/** Measures the memory of the sources' processes when each machine has a source of its own. Needs Linux's /proc. */
import { setTimeout as delay } from 'node:timers/promises';
import { HOUR_MS, hourOfLines } from '../../kit/feed-scene.ts';
import { sendLines } from '../../kit/line-protocol.ts';
import { startOpcuaServer } from '../../kit/opcua-server.ts';
import { type SourceScene, sourceScene } from '../../kit/source-scene.ts';
import { freePortsInARow } from '../../kit/story-network.ts';
import { usageOf } from '../feeds/usage.ts';
import { figure } from '../figures.ts';

/** In this time, a process returns the memory that its start has needed. */
const REST_MS = 45_000;

export async function manySources(): Promise<void> {
  const lastHourMs = (Math.floor(Date.now() / HOUR_MS) - 1) * HOUR_MS;
  await measure(50, 'with the write API', async (scene, name) => {
    const port = await freePortsInARow(1);
    const { token } = await scene.call('source.add', { name, url: `influx://127.0.0.1:${port}` });
    await sendLines({ port, token: token ?? '' }, hourOfLines(lastHourMs, 1));
  });
  const server = await startOpcuaServer();
  try {
    const picks = [server.add('Press/Heat', { value: 0 }).id];
    await measure(8, 'for OPC UA', (scene, name) =>
      scene.call('source.add', { name, url: server.address, access: { fingerprint: server.fingerprint }, picks }),
    );
  } finally {
    await server.stop();
  }
}

async function measure(count: number, kind: string, add: (scene: SourceScene, name: string) => Promise<unknown>): Promise<void> {
  const scene = await sourceScene();
  try {
    for (let machine = 0; machine < count; machine++) await add(scene, `m${machine}`);
    await scene.until(async () => (await scene.call('source.list', {})).every(({ readings }) => readings > 0));
    await delay(REST_MS);
    const children = usageOf(process).megabytes.slice(1);
    const megabytes = children.reduce((sum, each) => sum + each);
    const what = `Memory of ${count} separate sources ${kind}, at rest`;
    const result = `${megabytes} MB, or ${Math.round(megabytes / count)} MB each`;
    process.stdout.write(`${what}: ${result}\n`);
    figure(what, result);
  } finally {
    await scene.close();
  }
}

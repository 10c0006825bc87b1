/** Measures an OPC UA source over a signed and encrypted connection, and its memory under load. Needs Linux's /proc. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { startOpcuaServer } from '../../kit/sources/opcua-server.ts';
import { type SourceScene, sourceScene } from '../../kit/sources/source-scene.ts';
import { descendants } from '../trade/meter.ts';

/** Each variable changes ten times a second, which is twice the goal in all. */
const VARIABLES = 1000;
const TICK_MS = 100;
const name = 'plant';
const rounded = (rate: number) => Number(rate.toPrecision(2)).toLocaleString('en');

export async function opcua(): Promise<void> {
  await opcuaLoad(1, false);
  await opcuaLoad(2, true);
}

/** A tenth of the load, so that it can run beside other work. */
export const opcuaHour = (minutes: number) => opcuaLoad(minutes, false, VARIABLES / 10);

/** Compares the most memory in the second quarter of the time with that in the last quarter. */
async function opcuaLoad(minutes: number, isDiskSlow: boolean, count = VARIABLES): Promise<void> {
  const server = await startOpcuaServer();
  const scene = await sourceScene();
  try {
    const variables = Array.from({ length: count }, (_, index) => server.add(`Press${index >> 4}/Heat${index}`, { value: 0 }));
    const { NODE_OPTIONS = '' } = process.env;
    if (isDiskSlow) process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import=${import.meta.resolve('./slow-disk.ts')}`;
    const picks = variables.map(({ id }) => id);
    await scene.call('source.add', { name, url: server.address, access: { fingerprint: server.fingerprint }, picks });
    await scene.until(async () => (await readings(scene)) >= count);
    process.env.NODE_OPTIONS = NODE_OPTIONS;
    const pid = descendants(String(process.pid)).find((id) => readFileSync(`/proc/${id}/cmdline`, 'utf8').includes('source-process'));
    const megabytes: number[] = [];
    const begun = performance.now();
    const busyBefore = busySeconds(pid);
    for (let tick = 1; performance.now() - begun < minutes * 60_000; tick++) {
      for (const [index, { set }] of variables.entries()) set(50 + 20 * Math.sin(tick / 50 + index));
      await delay(Math.max(0, begun + TICK_MS * tick - performance.now()));
      megabytes.push((Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024) / 1e6);
    }
    const seconds = (performance.now() - begun) / 1000;
    const busy = busySeconds(pid) - busyBefore;
    const most = (quarter: number) => Math.max(...megabytes.filter((_, at) => Math.floor((4 * at) / megabytes.length) === quarter));
    const rates = `${rounded(((await readings(scene)) - count) / seconds)} of ${rounded((megabytes.length * count) / seconds)}`;
    const memory = `${most(1).toFixed(0)} MB, then ${most(3).toFixed(0)} MB after ${minutes} min`;
    const what = `Memory of an OPC UA source${isDiskSlow ? ' whose disk is too slow' : ''}`;
    if (isDiskSlow || count < VARIABLES) return console.log(`${what}: ${memory}; ${rates} a second stored. Goal: flat`);
    const result = `${rates} offered, with ${((100 * busy) / seconds).toFixed(0)}% of a core`;
    console.log(`OPC UA values a second on disk: ${result}. Goal: 5,000`);
  } finally {
    await scene.close();
    await server.stop();
  }
}

const readings = async (scene: SourceScene) => (await scene.call('source.get', { name })).readings;

function busySeconds(pid: string | undefined): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

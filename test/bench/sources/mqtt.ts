/** Measures an MQTT source beside `mosquitto_sub`, and its memory under load. Needs Linux's /proc. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { mosquittoProgram, run, startMosquitto } from '../../kit/sources/mosquitto.ts';
import { type SourceScene, sourceScene } from '../../kit/sources/source-scene.ts';
import { figure } from '../figures.ts';
import { descendants } from '../trade/meter.ts';

const GOAL = 20_000;
const MACHINES = 100;
const GROUP = 1000;
const WARM_UP = 20_000;
const name = 'plant';
const rounded = (rate: number) => Number(rate.toPrecision(2)).toLocaleString('en');

export async function mqtt(): Promise<void> {
  await mqttRate();
  await mqttMemory(2, true, GOAL);
}

/** A tenth of the load, so that it can run beside other work. */
export const mqttHour = (minutes: number) => mqttMemory(minutes, false, GOAL / 10);

/** Each message is JSON with a time and one value, and has QoS 1. Both subscribers have MQTT 5 and the same window. */
function mqttRate(messages = 400_000): Promise<void> {
  return withBroker(0, async (port, scene, publish) => {
    const timed = async (arrived: () => Promise<unknown>) => {
      const begun = performance.now();
      await Promise.all([publish(messages), arrived()]);
      return (messages * 1000) / (performance.now() - begun);
    };
    const program = await mosquittoProgram('mosquitto_sub');
    const session = `-h 127.0.0.1 -p ${port} -V 5 -q 1 -t plant/# -c -i theirs -D connect receive-maximum 20000`.split(' ');
    await run(program, [...session, '-E']);
    const other = spawn(program, [...session, '-x', '0', '-C', String(messages)], { stdio: 'ignore' });
    const theirs = await timed(async () => assert.equal((await once(other, 'exit'))[0], 0));
    await addSource(scene, port, publish);
    const stored = async (count: number) => scene.until(async () => (await readings(scene)) >= count);
    const warm = await readings(scene);
    await publish(WARM_UP).then(() => stored(warm + WARM_UP));
    const ours = await timed(() => stored(warm + WARM_UP + messages));
    const peer = `\`mosquitto_sub\` ${rounded(theirs)}, without a disk`;
    console.log(`MQTT messages a second on disk: ${rounded(ours)}; ${peer}; ratio ${(ours / theirs).toFixed(2)}. Goal: ${rounded(GOAL)}`);
    figure('MQTT messages a second', rounded(ours), peer);
  });
}

/** Compares the most memory in the second quarter of the time with that in the last quarter. */
function mqttMemory(minutes: number, isDiskSlow: boolean, rate: number): Promise<void> {
  return withBroker(200_000, async (port, scene, publish) => {
    const { NODE_OPTIONS = '' } = process.env;
    if (isDiskSlow) process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import=${import.meta.resolve('./slow-disk.ts')}`;
    await addSource(scene, port, publish);
    process.env.NODE_OPTIONS = NODE_OPTIONS;
    const pid = descendants(String(process.pid)).find((id) => readFileSync(`/proc/${id}/cmdline`, 'utf8').includes('source-process'));
    const megabytes: number[] = [];
    const begun = performance.now();
    for (let tenth = 1; tenth <= minutes * 600; tenth++) {
      await publish(rate / 10);
      await delay(Math.max(0, begun + 100 * tenth - performance.now()));
      megabytes.push((Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024) / 1e6);
    }
    const seconds = (performance.now() - begun) / 1000;
    const most = (quarter: number) => Math.max(...megabytes.filter((_, at) => Math.floor((4 * at) / megabytes.length) === quarter));
    const rates = `${rounded((await readings(scene)) / seconds)} of ${rounded((minutes * 60 * rate) / seconds)} a second stored`;
    const text = `${most(1).toFixed(0)} MB, then ${most(3).toFixed(0)} MB after ${minutes} min; ${rates}`;
    console.log(`Memory of an MQTT source${isDiskSlow ? ' whose disk is too slow' : ''}: ${text}. Goal: flat`);
  });
}

type Publish = (count: number) => Promise<void>;
const readings = async (scene: SourceScene) => (await scene.call('source.get', { name })).readings;

async function addSource(scene: SourceScene, port: number, publish: Publish): Promise<void> {
  await scene.call('source.add', { name, url: `mqtt://127.0.0.1:${port}/plant/#` });
  await scene.until(async () => (await readings(scene)) > 0 || publish(1).then(() => false));
  await delay(1000);
}

/** The broker queues up to `queued` messages for a subscriber. With 0 it drops none. */
async function withBroker(queued: number, work: (port: number, scene: SourceScene, publish: Publish) => Promise<void>): Promise<void> {
  const broker = await startMosquitto(['allow_anonymous true', `max_queued_messages ${queued}`]);
  const scene = await sourceScene();
  // The packets are written by hand, which leaves the processor to the broker and the subscriber.
  const socket = connect(broker.port, '127.0.0.1').resume();
  socket.write(Buffer.from('\x10\x0d\0\x04MQTT\x04\x02\0\0\0\x01p', 'latin1'));
  const firstMs = Date.now() - 86_400_000;
  let sent = 0;
  const packet = () => {
    const topic = `plant/north/m${++sent % MACHINES}`;
    const body = `\0${String.fromCharCode(topic.length)}${topic}${String.fromCharCode(1 + (sent % 255), (sent >> 8) & 255)}`;
    const json = `{"timestamp":${firstMs + sent},"temperature":${(50 + 20 * Math.sin(sent / 500)).toFixed(2)}}`;
    return `\x32${String.fromCharCode(body.length + json.length)}${body}${json}`;
  };
  const publish = async (count: number) => {
    for (let left = count; left > 0; left -= GROUP)
      if (!socket.write(Array.from({ length: Math.min(left, GROUP) }, packet).join(''), 'latin1')) await once(socket, 'drain');
  };
  try {
    await work(broker.port, scene, publish);
  } finally {
    socket.destroy();
    await scene.close();
    await broker.close();
  }
}

/** An MQTT 3.1.1 broker on loopback that resumes a session as AWS IoT does: ten queued messages a second, without DUP. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { packetTypes } from './broker.ts';

const PAUSE_MS = 100;

/** After the queue, it sends `live` with each answer to a ping. A topic and its message may have 120 bytes. */
export async function startSlowBroker(topic: string, queued: readonly string[], live: string) {
  const serve = (socket: Socket) => {
    const startMs = performance.now();
    let sent = 0;
    const send = (type: number, ...body: number[]) => socket.write(Buffer.from([type, body.length, ...body]));
    const publish = (text: string) => {
      sent++;
      send(0x32, 0, topic.length, ...Buffer.from(topic), sent >> 8, sent & 255, ...Buffer.from(text));
    };
    // The rate follows the clock, so a busy computer does not lower it.
    const catchUp = () => {
      for (const text of queued.slice(sent, Math.ceil((performance.now() - startMs) / PAUSE_MS))) publish(text);
    };
    const answer = (type: string, body: Buffer) => {
      if (type === 'connect' && body[6] === 5) socket.destroy();
      else if (type === 'connect') {
        send(0x20, 1, 0);
        const timer = setInterval(catchUp, PAUSE_MS);
        socket.once('close', () => clearInterval(timer));
      } else if (type === 'subscribe') send(0x90, ...body.subarray(0, 2), 1);
      else if (type === 'pingreq') {
        catchUp();
        send(0xd0);
        if (sent >= queued.length) publish(live);
      }
    };
    socket.on('data', packetTypes(answer)).on('error', () => socket.destroy());
  };
  const server = createServer(serve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { url: `mqtt://127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => void server.close() };
}

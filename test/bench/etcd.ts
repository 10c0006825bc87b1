/**
 * Measures Debian's etcd, for comparison with one validator group. etcd runs as three local nodes that are connected over TLS.
 * By default, etcd syncs each log entry to disk before it commits the entry.
 * The client sends one value at a time to the leader over gRPC.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { concatBytes, utf8 } from '../../core/base/bytes.ts';
import { freePortsInARow } from '../kit/networks/story-network.ts';

const nodes = 3;
const startMsMax = 60_000;
const outputLengthMax = 2_000;
const put = '/etcdserverpb.KV/Put';

/** Returns null if etcd is not installed. */
export function etcdVersion(): string | null {
  const { error, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return error === undefined ? (/etcd Version: (\S+)/.exec(stdout)?.[1] ?? 'of an unknown version') : null;
}

/**
 * Returns how many milliseconds etcd took to commit each value, and how many values it committed per second.
 * etcd keeps its data in `folder`.
 */
export async function measureEtcd(
  folder: string,
  { valueBytes, warmMs, measureMs }: { valueBytes: number; warmMs: number; measureMs: number },
): Promise<{ readonly perSecond: number; readonly latenciesMs: readonly number[] }> {
  const first = await freePortsInARow(2 * nodes);
  const clientUrl = (node: number) => `http://127.0.0.1:${first + node}`;
  const peerUrl = (node: number) => `https://127.0.0.1:${first + nodes + node}`;
  const all = Array.from({ length: nodes }, (_, node) => node);
  const children = all.map((node) =>
    spawn(
      'etcd',
      [
        ...['--name', `n${node}`, '--data-dir', join(folder, `n${node}`), '--logger', 'zap', '--log-level', 'error', '--peer-auto-tls'],
        ...['--listen-client-urls', clientUrl(node), '--advertise-client-urls', clientUrl(node)],
        ...['--listen-peer-urls', peerUrl(node), '--initial-advertise-peer-urls', peerUrl(node)],
        ...['--initial-cluster', all.map((other) => `n${other}=${peerUrl(other)}`).join()],
      ],
      { stdio: ['ignore', 'ignore', 'pipe'] },
    ),
  );
  let output = '';
  for (const { stderr } of children)
    stderr.on('data', (text: Buffer) => {
      output = `${output}${text}`.slice(-outputLengthMax);
    });
  try {
    const session = connect(await leaderOf(all.map(clientUrl)));
    const body = putRequest(utf8('block'), new Uint8Array(valueBytes).fill(7));
    const send = async (): Promise<void> => {
      const stream = session.request({ ':method': 'POST', ':path': put, 'content-type': 'application/grpc', te: 'trailers' });
      let status: unknown;
      stream.on('trailers', (trailers) => {
        status = trailers['grpc-status'];
      });
      stream.resume().end(body);
      await once(stream, 'end');
      if (status !== '0') throw new Error(`etcd refused a value: status ${status}`);
    };
    for (const begunMs = performance.now(); performance.now() - begunMs < warmMs;) await send();
    const latenciesMs: number[] = [];
    const begunMs = performance.now();
    for (let now = begunMs; now - begunMs < measureMs;) {
      await send();
      latenciesMs.push(performance.now() - now);
      now = performance.now();
    }
    const perSecond = (1_000 * latenciesMs.length) / (performance.now() - begunMs);
    session.destroy();
    return { perSecond, latenciesMs };
  } catch (cause) {
    throw new Error(`etcd could not be measured; it said: ${output}`, { cause });
  } finally {
    await Promise.all(
      children.map(async (child) => {
        if (child.exitCode !== null) return;
        child.kill('SIGTERM');
        await once(child, 'exit');
      }),
    );
  }
}

interface EndpointStatus {
  readonly Endpoint: string;
  readonly Status: { readonly header: { readonly member_id: number }; readonly leader?: number };
}

async function leaderOf(urls: readonly string[]): Promise<string> {
  const args = ['--endpoints', urls.join(), 'endpoint', 'status', '-w', 'json'];
  for (const begunMs = performance.now(); performance.now() - begunMs < startMsMax; await delay(100)) {
    try {
      const text = execFileSync('etcdctl', args, {
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'ignore'],
        env: { ETCDCTL_API: '3', ...process.env },
      });
      const statuses = JSON.parse(text) as EndpointStatus[];
      const leader = statuses.find(({ Status }) => Status.leader === Status.header.member_id);
      if (statuses.length === urls.length && leader !== undefined) return leader.Endpoint;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') throw error;
      // etcd is still starting.
    }
  }
  throw new Error('etcd did not elect a leader');
}

/**
 * Encodes etcd's PutRequest as an uncompressed gRPC frame, which states its length in 4 bytes.
 * Field 1 is the key, and field 2 is the value.
 */
function putRequest(key: Uint8Array, value: Uint8Array): Uint8Array {
  const message = concatBytes(field(1, key), field(2, value));
  const head = new Uint8Array(5);
  new DataView(head.buffer).setUint32(1, message.length);
  return concatBytes(head, message);
}

/** Encodes bytes as a protobuf field. */
function field(number: number, value: Uint8Array): Uint8Array {
  const length: number[] = [];
  let rest = value.length;
  for (; rest > 127; rest >>= 7) length.push((rest & 127) | 128);
  return concatBytes(Uint8Array.of((number << 3) | 2, ...length, rest), value);
}

/** Says whether a storage node would take a file now. */
import type { FastifyInstance } from 'fastify';
import type { BlobStore } from '../../adapters/blobs/blob-store.ts';
import { toHex } from '../../base/bytes.ts';
import type { ChainReader } from '../../sharing/chain-reader.ts';
import { addReadinessRoute, probe, type Reporter, ROOM_BYTES_MIN } from '../health/readiness.ts';
import type { ProxyUploads } from './uploads.ts';
import type { StorageUsage } from './usage.ts';

interface ReadinessPorts extends Reporter {
  readonly chain: ChainReader;
  readonly uploads: ProxyUploads;
  readonly usage: StorageUsage;
  readonly blobs: BlobStore;
}

const unusedHash = toHex(new Uint8Array(32));
const unusedPseudonym = toHex(new Uint8Array(20));

/** The checks make the same calls as the start of an upload. */
export function addProxyReadiness(app: FastifyInstance, ports: ReadinessPorts): void {
  const { clock, chain, uploads, usage, blobs } = ports;
  addReadinessRoute(app, ports, {
    disk: async () => (await uploads.roomOnDisk()) >= ROOM_BYTES_MIN,
    quota: () => usage.room() >= ROOM_BYTES_MIN,
    bucket: probe(() => blobs.size(unusedHash), 60_000, clock),
    chain: probe(() => chain.entity(unusedPseudonym), 5000, clock),
  });
}

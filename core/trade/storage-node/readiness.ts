/**
 * Adds the readiness route of a storage node (proxy), which reports to the network's health check whether the node could accept an upload
 * now.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { type Hex, toHex } from '../../base/bytes.ts';
import { DAY_MS } from '../../base/durations.ts';
import { addReadinessRoute, probe, probeDisk, type Reporter, ROOM_BYTES_MIN } from '../../platform/monitoring/readiness.ts';
import { partialSuffix } from '../../platform/system/atomic-file.ts';
import type { NodeBasics } from './node-basics.ts';

type ReadinessPorts = NodeBasics & Reporter;

const unusedPseudonym = toHex(new Uint8Array(20));

/** Checks the disk, the quota, the bucket and the chain, with the same calls that an upload makes. */
export function addProxyReadiness(app: FastifyInstance, ports: ReadinessPorts): void {
  const { home, scheduler, log, clock, chain, disk, usage, hasBucket } = ports;
  addReadinessRoute(app, ports, {
    disk: async () => disk.room() >= ROOM_BYTES_MIN,
    unwritable: probeDisk(home, scheduler, log),
    quota: () => usage.room() >= ROOM_BYTES_MIN,
    ...(hasBucket && { bucket: probe(() => writeToBucket(ports), 60_000, clock) }),
    chain: probe(() => chain.entity(unusedPseudonym), 5000, clock),
  });
}

/**
 * Writes and deletes a test object. Its name changes once a day, so a versioned bucket collects only a limited number of versions of each
 * object, and failures leave few objects behind.
 */
async function writeToBucket({ home, blobs, clock }: ReadinessPorts): Promise<void> {
  const day = Math.floor(clock.nowMs() / DAY_MS);
  const name: Hex = `0x${day.toString(16).padStart(64, '0')}`;
  const path = join(home, `.bucket-probe${partialSuffix}`);
  await writeFile(path, 'probe');
  await blobs.adopt(name, path);
  await blobs.size(name);
  await blobs.remove(name);
}

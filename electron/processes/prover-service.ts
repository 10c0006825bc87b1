/**
 * The prover service makes and verifies proofs for other services.
 * If the service crashes, only the running jobs fail, and the main process restarts the service.
 */
import { z } from 'zod';
import { hexOfLength } from '../../core/base/hex-shapes.ts';
import type { CallContext } from '../../core/platform/hosting/link.ts';
import { type ProofJob, ProofJobs } from '../../core/platform/proving/proof-jobs.ts';
import type { StartedService } from './service-process.ts';

const file = z.strictObject({ path: z.string().min(1).max(4096), sha256: hexOfLength(32), bytes: z.int().min(0) });
const publicSignals = z.array(z.string().max(80)).max(64);
const jobShape = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('prove'),
    inputs: z.record(z.string(), z.unknown()),
    publicSignals,
    witnessCalculator: file,
    provingKey: file,
  }),
  z.strictObject({ kind: z.literal('verify'), verifyingKey: z.unknown(), publicSignals, proof: z.unknown() }),
  z.strictObject({ kind: z.literal('engine') }),
]);

export async function startProver(): Promise<StartedService> {
  const stopping = new AbortController();
  const jobs = new ProofJobs();
  return {
    handlers: {
      engine: async () => ({ engine: jobs.engine() }),
    },
    peerHandlers: {
      perform(value: unknown, { signal }: CallContext) {
        const job: ProofJob = jobShape.parse(value);
        return jobs.perform(job, AbortSignal.any([signal, stopping.signal]));
      },
    },
    async stop() {
      stopping.abort();
      await jobs.close();
    },
  };
}

/**
 * The entry point of the child process that makes and verifies zero-knowledge proofs. prover.ts starts it, and sends it jobs over IPC.
 * The child exits when its parent exits.
 */
import { flushCompileCache } from 'node:module';
import { type ProofJob, ProofJobs, type ProofResponse } from './proof-jobs.ts';

export type ProverRequest = { readonly id: number; readonly job: ProofJob } | { readonly cancelled: number };
export interface ProverResponse {
  readonly id: number;
  readonly answer: ProofResponse;
}

// Node saves its compile cache only at a normal exit, but the parent kills this process.
flushCompileCache();

const jobs = new ProofJobs();
const running = new Map<number, AbortController>();

async function perform(id: number, job: ProofJob): Promise<void> {
  const controller = new AbortController();
  running.set(id, controller);
  try {
    const response = await jobs.perform(job, controller.signal);
    process.send?.({ id, answer: response } satisfies ProverResponse);
  } catch (error) {
    // A cancelled job needs no response, so its error is ignored.
    if (!controller.signal.aborted) throw error;
  } finally {
    running.delete(id);
  }
}

process.on('message', (request: ProverRequest) => {
  if ('cancelled' in request) running.get(request.cancelled)?.abort();
  else void perform(request.id, request.job);
});
process.on('disconnect', () => process.exit(0));

/**
 * Lets the members and in-process commands of a test file share one prover process for each circuit.
 * Starting a prover and loading a circuit cost more than a quick proof, and each command or reopened home would pay for them again.
 * The jobs run in the product's own prover-process.ts. A command in a child process still starts a prover of its own.
 */
import childProcess, { type ChildProcess } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import type { ProverRequest, ProverResponse } from '../../../core/platform/proving/prover-process.ts';

interface Job {
  readonly client: ProverClient;
  /** The job's id at its client. */
  readonly id: number;
  readonly prover: ChildProcess;
}

const { spawn } = childProcess;
/** The running provers, by the hash of their circuit's program. */
const provers = new Map<string, ChildProcess>();
/** The unanswered jobs, by their id at the prover. */
const jobs = new Map<number, Job>();
let nextId = 0;

/** Applies to the provers that this process starts from now on, also from the bundled command line. */
export function shareProvers(): void {
  childProcess.spawn = new Proxy(spawn, {
    apply(_, self, args) {
      const start = (): ChildProcess => Reflect.apply(spawn, self, args);
      return /prover-process\.[jt]s$/.test(String(args[1]?.[0])) ? new ProverClient(start) : start();
    },
  });
  syncBuiltinESMExports();
}

/** Undoes {@link shareProvers} for the provers that are started from now on. */
export function stopSharingProvers(): void {
  childProcess.spawn = spawn;
  syncBuiltinESMExports();
}

export async function endSharedProvers(): Promise<void> {
  for (const prover of [...provers.values()]) {
    const exit = once(prover, 'exit');
    prover.kill('SIGKILL');
    await exit;
  }
}

/** Has the members of a `ChildProcess` that core/platform/proving/prover.ts uses. */
class ProverClient extends EventEmitter {
  readonly #start: () => ChildProcess;

  constructor(start: () => ChildProcess) {
    super();
    this.#start = start;
  }

  send(request: ProverRequest, onSent: (error: Error | null) => void): void {
    if ('cancelled' in request) {
      this.#cancel(request.cancelled);
      return;
    }
    const { id, job } = request;
    const circuit = job.kind === 'prove' ? job.witnessCalculator.sha256 : job.kind;
    const prover = proverFor(circuit, this.#start);
    const sharedId = nextId++;
    jobs.set(sharedId, { client: this, id, prover });
    prover.send({ id: sharedId, job } satisfies ProverRequest, onSent);
  }

  kill(signal: NodeJS.Signals): void {
    for (const { client, id } of jobs.values()) if (client === this) this.#cancel(id);
    setImmediate(() => this.emit('exit', null, signal));
  }

  ref(): void {}

  unref(): void {}

  #cancel(clientId: number): void {
    for (const [sharedId, { client, id, prover }] of jobs) {
      if (client !== this || id !== clientId) continue;
      jobs.delete(sharedId);
      prover.send({ cancelled: sharedId } satisfies ProverRequest);
    }
  }
}

function proverFor(key: string, start: () => ChildProcess): ChildProcess {
  const running = provers.get(key);
  if (running !== undefined) return running;

  const prover = start();
  provers.set(key, prover);
  prover.stderr?.pipe(process.stderr, { end: false });
  prover.on('message', ({ id, answer }: ProverResponse) => {
    const job = jobs.get(id);
    jobs.delete(id);
    job?.client.emit('message', { id: job.id, answer } satisfies ProverResponse);
  });
  prover.once('exit', (code, signal) => {
    provers.delete(key);
    for (const [id, job] of jobs) {
      if (job.prover !== prover) continue;
      jobs.delete(id);
      job.client.emit('exit', code, signal);
    }
  });
  return prover;
}

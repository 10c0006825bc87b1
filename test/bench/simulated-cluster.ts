/**
 * Runs the real consensus state machines on a virtual clock, so the results are the same on every machine and under every load.
 * Each validator runs on a simulated core, which does one task at a time. A task takes as long as its signatures and messages cost.
 */
import type { Hex } from '../../core/base/bytes.ts';
import { decodeEnvelope, encodeEnvelope } from '../../core/consensus/envelope-encoding.ts';
import { tickMs } from '../../core/consensus/limits.ts';
import type { Runtime } from '../../core/consensus/runtime.ts';
import { rememberingVerifier } from '../../core/platform/system/node-ed25519.ts';
import { Cluster, type Counts, countingVerifier, medianFinalMs } from './no-op-cluster.ts';
import type { Speed } from './speeds.ts';

const warmBlocks = 5;
const simulatedMsMax = 120_000;

/** The processor time of each piece of work, in milliseconds. */
export interface Costs {
  readonly signature: number;
  readonly verification: number;
  /** The sender and the receiver each pay this for a batch of messages, and `kilobyte` for its size. */
  readonly envelope: number;
  readonly kilobyte: number;
}

/** Where the validators run. They are numbered from 0, group by group. */
export interface Setting {
  readonly costs: Costs;
  readonly coreOf: (validator: number) => number;
  /** The time that a message travels, one way. */
  readonly delayMs: (from: number, to: number) => number;
}

export interface SimulatedFigures extends Speed {
  /** The average work for one block. `bytes` is the size of the encoded messages, without TLS. */
  readonly perBlock: Readonly<Counts & { bytes: number }>;
}

interface Task {
  readonly dueMs: number;
  readonly validator: number;
  readonly run: () => void;
}

/** Measures `blocks` full blocks in a row, once the leaders are elected. Throws if the cluster stalls or changes its view. */
export function simulateCluster(groups: readonly number[], setting: Setting, blocks: number): SimulatedFigures {
  const simulation = new Simulation(groups, setting);
  const { cluster, runtimes } = simulation;
  const { counts, finalBlocks } = cluster;
  simulation.runUntil(() => runtimes.every(({ machine }) => machine?.status.leader !== null));
  simulation.startLoad();
  simulation.runUntil(() => finalBlocks.length === warmBlocks);
  const before = { ...counts, bytes: simulation.bytes };
  simulation.runUntil(() => finalBlocks.length === warmBlocks + blocks);
  if (runtimes.some(({ machine }) => machine?.status.view !== 0)) throw new Error('the cluster has changed its view');

  const endsMs = finalBlocks.slice(warmBlocks - 1).map(({ lastMs }) => lastMs);
  return {
    blocksPerSecond: (1_000 * blocks) / (Math.max(...endsMs) - Math.min(...endsMs)),
    finalMs: medianFinalMs(finalBlocks.slice(warmBlocks)),
    perBlock: {
      messages: (counts.messages - before.messages) / blocks,
      otherMessages: (counts.otherMessages - before.otherMessages) / blocks,
      signatures: (counts.signatures - before.signatures) / blocks,
      verifications: (counts.verifications - before.verifications) / blocks,
      bytes: (simulation.bytes - before.bytes) / blocks,
    },
  };
}

class Simulation {
  readonly cluster: Cluster;
  readonly runtimes: readonly Runtime[];
  bytes = 0;
  readonly #setting: Setting;
  readonly #names: readonly Hex[];
  /** The earliest task comes first. */
  readonly #queue: Task[] = [];
  /** For each core, the time at which its last task ends. */
  readonly #busyUntilMs = new Map<number, number>();
  #transportWorkMs = 0;
  /** When the running task began, and how much work all validators had done by then. */
  #begun = { atMs: 0, workMs: 0 };

  constructor(groups: readonly number[], setting: Setting) {
    this.#setting = setting;
    this.cluster = new Cluster(groups, () => this.#nowMs);
    const { identities, counts } = this.cluster;
    this.#names = identities.map(({ name }) => name);
    // The shared cache only saves real time. Each validator pays for its own checks.
    const verify = rememberingVerifier();
    this.runtimes = identities.map((identity, validator) =>
      this.cluster.runtime(
        identity,
        (to, envelope) => {
          for (const encoding of encodeEnvelope(envelope)) this.#send(validator, this.#names.indexOf(to), encoding);
        },
        { verify: countingVerifier(counts, verify) },
      ),
    );
    for (const [validator, runtime] of this.runtimes.entries()) this.#keepTicking(validator, runtime);
  }

  startLoad(): void {
    this.cluster.isOn = true;
    for (const [validator, runtime] of this.runtimes.entries()) this.#schedule(validator, 0, () => runtime.notifyExecutable());
  }

  runUntil(isReached: () => boolean): void {
    while (!isReached()) {
      const task = this.#queue.shift();
      if (task === undefined || task.dueMs > simulatedMsMax) throw new Error('the cluster makes no progress');
      const core = this.#setting.coreOf(task.validator);
      this.#begun = { atMs: Math.max(task.dueMs, this.#busyUntilMs.get(core) ?? 0), workMs: this.#workMs };
      task.run();
      this.#busyUntilMs.set(core, this.#nowMs);
    }
  }

  get #workMs(): number {
    const { signatures, verifications } = this.cluster.counts;
    const { costs } = this.#setting;
    return signatures * costs.signature + verifications * costs.verification + this.#transportWorkMs;
  }

  /** The time on the core of the running task. It advances as the task works. */
  get #nowMs(): number {
    return this.#begun.atMs + (this.#workMs - this.#begun.workMs);
  }

  #schedule(validator: number, afterMs: number, run: () => void): void {
    const dueMs = this.#nowMs + afterMs;
    const position = this.#queue.findLastIndex((task) => task.dueMs <= dueMs) + 1;
    this.#queue.splice(position, 0, { dueMs, validator, run });
  }

  #keepTicking(validator: number, runtime: Runtime): void {
    this.#schedule(validator, tickMs, () => {
      this.#keepTicking(validator, runtime);
      runtime.tick();
    });
  }

  #send(from: number, to: number, encoding: Uint8Array): void {
    const { costs, delayMs } = this.#setting;
    const costMs = costs.envelope + (costs.kilobyte * encoding.length) / 1_000;
    this.bytes += encoding.length;
    this.#transportWorkMs += costMs;
    this.#schedule(to, delayMs(from, to), () => {
      this.#transportWorkMs += costMs;
      this.runtimes[to]?.receive(this.#names[from] as Hex, decodeEnvelope(encoding));
    });
  }
}

/**
 * Compares our prover with snarkjs and rapidsnark on `readings` and `quality`, with the same key and witness. Needs Linux's /proc.
 * Also times the app's whole path from inputs to a verified proof. On that path, our prover runs in a separate process.
 * `--proofs N` (default 5) sets the number of measured proofs per prover. Each prover first makes one warm-up proof.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { groth16 } from 'snarkjs';
import { SEGMENT_CELLS } from '../../core/dataset/table/constants.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { createProver } from '../../core/platform/proving/prover.ts';
import { createWasmProver } from '../../core/platform/proving/wasm-prover.ts';
import type { Statement } from '../../core/proofs/proof.ts';
import { QUALITY_CELLS } from '../../core/proofs/quality/statements.ts';
import { chainOf, exampleColumn, inIntegers } from '../circuits/quality-example.ts';
import { provingFiles, readingsExample } from '../circuits/readings-example.ts';
import { calculateWitness } from '../circuits/witness.ts';
import { figure } from './figures.ts';

const OURS = 'our prover';
const PRODUCT = 'the product, inputs to verified proof';
/** /proc reports processor time in ticks. This is the number of ticks per second. */
const TICKS_A_SECOND = 100;

/** The wall-clock time and the processor time of one proof, in seconds. */
interface Figures {
  readonly wall: number;
  readonly processor: number;
}

const { values } = parseArgs({ options: { proofs: { type: 'string', default: '5' } } });
const proofs = Number(values.proofs);
/**
 * Set the environment variable RAPIDSNARK=/path/to/prover to also measure rapidsnark, the fastest native prover.
 * See github.com/iden3/rapidsnark for how to build it.
 * rapidsnark starts once per proof and memory-maps the key file, while the other provers keep the key in memory.
 */
const rapidsnark = process.env.RAPIDSNARK;

const hash = await loadPoseidon();
const notFlat = inIntegers({ test: 'flat', readings: 60, tolerance: '1' });
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-proof-'));
try {
  const readings = await compareProvers('readings', readingsExample('readings', hash));
  figure('One proof of 3,024 readings', seconds(readings[OURS]!.wall), peersIn(readings));
  const test = chainOf('quality', exampleColumn(QUALITY_CELLS), notFlat, hash).statement(0);
  const quality = await compareProvers('quality', test);
  figure('One proof of a quality test on 1,008 readings', seconds(quality[OURS]!.wall), peersIn(quality));
  row('readings a second, quality/readings', 'by wall time', 'by processor');
  for (const name of [OURS, PRODUCT]) {
    const ratio = (of: keyof Figures) => (QUALITY_CELLS / SEGMENT_CELLS) * (readings[name]![of] / quality[name]![of]);
    row(name, times(ratio('wall')), times(ratio('processor')));
  }
  console.log("Goals: a tenth of snarkjs's time, half of rapidsnark's time, and 500 MB.");
  console.log('The product may take 1.1 times as long as our prover alone.');
  console.log('A quality test must prove at least 0.35 times as many readings a second as `readings`.');
} finally {
  await (globalThis as { curve_bn128?: { terminate(): Promise<void> } }).curve_bn128?.terminate();
  rmSync(folder, { recursive: true });
}

/** Measures every prover on one statement, prints the medians, and returns them by the prover's name. */
async function compareProvers(circuit: string, statement: Statement): Promise<Record<string, Figures>> {
  const witness = await calculateWitness(circuit, statement.inputs);
  const files = await provingFiles(circuit);
  const key = readFileSync(files.provingKey.path);
  const witnessFile = join(folder, 'witness');
  writeFileSync(witnessFile, witness);

  const engine = createWasmProver();
  if (engine === undefined) throw new Error('our prover does not work on this machine');
  await engine.load(files.provingKey);
  const product = createProver(async () => files);
  await product.engine();
  const productProcess = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim();

  const candidates: Readonly<Record<string, () => Promise<Figures>>> = {
    [OURS]: () => measure(() => engine.prove(witness, new AbortController().signal)),
    ...(rapidsnark !== undefined && {
      rapidsnark: () =>
        measure(async () => execFileSync(rapidsnark, [files.provingKey.path, witnessFile, join(folder, 'proof'), join(folder, 'signals')])),
    }),
    snarkjs: () => measure(() => groth16.prove({ type: 'mem', data: key }, { type: 'mem', data: witness })),
    // Make two proofs at a time, as the product does for an offer.
    [PRODUCT]: async () => {
      const prove = () => product.prove(circuit, statement);
      const { wall, processor } = await measure(() => Promise.all([prove(), prove()]), productProcess);
      return { wall: wall / 2, processor: processor / 2 };
    },
  };
  try {
    for (const run of Object.values(candidates)) await run();
    const results = Object.entries(candidates).map(([name, run]) => ({ name, run, figures: [] as Figures[] }));
    for (let proof = 0; proof < proofs; proof++) {
      for (const { run, figures } of results) figures.push(await run());
    }
    const medians = results.map(({ name, figures }) => ({ name, wall: median(figures, 'wall'), processor: median(figures, 'processor') }));
    const [ours] = medians;
    row(`${circuit}, medians of ${proofs}`, 'wall time', 'ours/this', 'processor time', 'ours/this');
    for (const { name, wall, processor } of medians)
      row(name, seconds(wall), times((ours?.wall ?? 0) / wall), seconds(processor), times((ours?.processor ?? 0) / processor));
    const peak = megabytes(productProcess, 'VmHWM');
    const shared = megabytes(productProcess, 'RssFile');
    console.log(`peak memory of the prover process: ${peak} MB, ${shared} MB of which are program files shared with other processes\n`);
    return Object.fromEntries(medians.map(({ name, ...figures }) => [name, figures]));
  } finally {
    await product.close();
    await engine.close();
  }
}

function peersIn(figures: Record<string, Figures>): string {
  const peers = Object.entries(figures).filter(([name]) => name !== OURS && name !== PRODUCT);
  return peers.map(([name, { wall }]) => `${name} ${seconds(wall)}`).join('; ');
}

/** Runs `work`. Returns the wall-clock time, and the processor time that the process `processId` used meanwhile. */
async function measure(work: () => Promise<unknown>, processId = 'self'): Promise<Figures> {
  const begin = performance.now();
  const processorBegin = processorSeconds(processId);
  await work();
  return { wall: (performance.now() - begin) / 1000, processor: processorSeconds(processId) - processorBegin };
}

/** Returns the processor time of a process, including its threads and exited children. */
function processorSeconds(processId: string): number {
  const fields = readFileSync(`/proc/${processId}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_A_SECOND;
}

/** Reads a memory figure of a process from /proc. */
function megabytes(processId: string, field: 'VmHWM' | 'RssFile'): number {
  const status = readFileSync(`/proc/${processId}/status`, 'utf8');
  return Math.round((Number(new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]) * 1024) / 1e6);
}

function median(figures: readonly Figures[], of: keyof Figures): number {
  return figures.map((each) => each[of]).sort((left, right) => left - right)[figures.length >> 1] ?? Number.NaN;
}

function row(name: string, ...cells: readonly string[]): void {
  process.stdout.write(`${name.padEnd(40)}${cells.map((cell) => cell.padStart(16)).join('')}\n`);
}

function seconds(value: number): string {
  return `${value.toFixed(2)} s`;
}

function times(value: number): string {
  return `${value.toFixed(2)} times`;
}

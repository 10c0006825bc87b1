/**
 * Times a ceremony's computations for the circuits `readings` and `requirement`, then makes a proof with a new key. Needs Linux's /proc.
 * Phase 1 (the powers of tau) runs only with `--phase-one`. Otherwise the benchmark uses a phase 1 test file whose secrets are known.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { assert } from '../../core/base/assert.ts';
import * as ceremony from '../../core/platform/proving/ceremony/ceremony.ts';
import { checkTranscript } from '../../core/platform/proving/ceremony/transcript.ts';
import { constraintsOf } from '../../core/platform/proving/circuit-artifacts.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { createProver } from '../../core/platform/proving/prover.ts';
import { provingFiles, readingsExample } from '../circuits/readings-example.ts';
import { cachedKnownPowers } from '../kit/crypto/ceremony-files.ts';

/** /proc reports processor time in ticks. This is the number of ticks in a second. */
const TICKS_A_SECOND = 100;

const { values } = parseArgs({ options: { 'phase-one': { type: 'boolean' }, members: { type: 'string', default: '5' } } });
const constraints = [(await constraintsOf('readings')).path, (await constraintsOf('requirement')).path];
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-ceremony-'));
const keyPaths = (index: number) => ({ first: join(folder, `first-${index}`), latest: join(folder, `latest-${index}`) });

try {
  printRow('', 'seconds', 'processor', 'peak MB');
  await runPhaseTwo(values['phase-one'] ? await runPhaseOne() : await cachedKnownPowers(17));
  console.log("Goals on two idle cores: 300 s for the first keys, 120 s and 650 MB for a contribution, and 1 s for a client's check.");
} finally {
  rmSync(folder, { recursive: true });
}

async function runPhaseOne(): Promise<string> {
  const out = join(folder, 'powers');
  await ceremony.beginPowers({ constraints, out });
  await measure('phase 1: check and contribute', () => ceremony.contributeToPowers({ latest: out, name: 'Member', out }));
  await measure('phase 1: check and prepare', () => ceremony.preparePowers({ latest: out, out }));
  return out;
}

async function runPhaseTwo(powers: string): Promise<void> {
  const circuits = constraints.map((path, index) => ({ constraints: path, out: keyPaths(index).first }));
  await measure('check the phase 1 file, compute first keys', () => ceremony.computeFirstKeys({ powers, circuits }));
  const { fixedParts } = await measure('check the phase 1 file, compute fixed parts', () =>
    ceremony.computeFixedParts({ powers, constraints }),
  );
  for (let member = 1; member <= Number(values.members); member++) {
    await measure(`member ${member}: check both keys and contribute`, async () => {
      for (const { first, latest } of [keyPaths(0), keyPaths(1)])
        await ceremony.contribute({ first, latest: member === 1 ? first : latest, name: `Member ${member}`, out: latest });
    });
  }
  const keys = await measure(
    'check both keys',
    async () => [await ceremony.checkKey(keyPaths(0)), await ceremony.checkKey(keyPaths(1))] as const,
  );
  await measure("a client's check of both transcripts", async () => {
    for (const [index, key] of keys.entries())
      assert((await checkTranscript({ ...key, fixedPart: fixedParts[index] ?? '0x' })) !== null, 'the transcript must be valid');
  });
  await proveReadings(keys[0], keyPaths(0).latest);
}

async function proveReadings({ sha256, bytes, verifyingKey }: ceremony.KeyFacts, path: string): Promise<void> {
  const prover = createProver(async (circuit) => ({ ...(await provingFiles(circuit)), provingKey: { path, sha256, bytes } }));
  const statement = readingsExample('readings', await loadPoseidon());
  const proof = await prover.prove('readings', statement);
  assert(await prover.verify(verifyingKey, statement.publicSignals, proof), 'the proof must be valid');
  process.stdout.write('A proof made with the new key for the circuit "readings" is valid.\n');
  await prover.close();
}

async function measure<Result>(label: string, work: () => Promise<Result>): Promise<Result> {
  const startMs = performance.now();
  const startSeconds = processorSeconds();
  let peak = 0;
  const sampling = setInterval(() => {
    peak = Math.max(peak, childMegabytes());
  }, 100);
  const result = await work().finally(() => clearInterval(sampling));
  const processor = processorSeconds() - startSeconds;
  printRow(label, ((performance.now() - startMs) / 1000).toFixed(1), processor.toFixed(1), peak > 0 ? peak.toFixed(0) : '-');
  return result;
}

/** Returns the processor time of this process and its finished children. */
function processorSeconds(): number {
  const ticks = readFileSync('/proc/self/stat', 'utf8').split(' ').slice(13, 17);
  return ticks.reduce((sum, value) => sum + Number(value), 0) / TICKS_A_SECOND;
}

/** Returns the peak memory of the child process that runs the current computation, in MB. Returns 0 if there is no child process. */
function childMegabytes(): number {
  const child = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim();
  const status = child === '' ? '' : readFileSync(`/proc/${child}/status`, 'utf8');
  return (Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? 0) * 1024) / 1e6;
}

function printRow(label: string, ...cells: string[]): void {
  process.stdout.write(`${label.padEnd(46)}${cells.map((cell) => cell.padStart(11)).join('')}\n`);
}

/** The second vitest (typescript.ts) loads this file first. It makes Node load the sources with their mutants, and defines the probe. */
import { registerHooks } from 'node:module';
import { afterAll, beforeEach, inject } from 'vitest';

/** A mutant that is reached this often has made a loop endless. */
const CALLS_MAX = 1_000_000;

const sources = inject('mutatedSources');
const activeProbe = inject('activeProbe');
const outsideTests = new Set<number>();
let reached = outsideTests;
let calls = 0;

function mutantProbe(probe: number): boolean {
  reached.add(probe);
  if (probe === activeProbe && ++calls > CALLS_MAX) throw new Error('the mutant loops forever');
  return probe === activeProbe;
}

Object.assign(globalThis, { mutantProbe });

registerHooks({
  load: (url, context, nextLoad) => {
    const loaded = nextLoad(url, context);
    const source = sources[url];
    return source === undefined ? loaded : { ...loaded, source };
  },
});

beforeEach(({ task, onTestFinished }) => {
  reached = new Set();
  onTestFinished(() => {
    task.meta.probes = [...reached];
    reached = outsideTests;
  });
});

// biome-ignore lint/correctness/noEmptyPattern: vitest requires a pattern as the first parameter
afterAll(({}, file) => {
  file.meta.probes = [...outsideTests];
});

/**
 * Measures the processor time of a repeated `npm run demo`, in all and outside the prover.
 * The figure is the mean of three runs. A first run fills the caches, and is not counted.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { projectRoot } from '../tidy/project.ts';
import { descendants, processorSeconds, procFile } from './trade/meter.ts';

const ROUNDS = 3;
const TICKS_A_SECOND = 100;
/** The demo kills its provers, so their time is read while they run. */
const POLL_MS = 100;

interface Cost {
  readonly total: number;
  readonly outsideProver: number;
}

async function measureDemo(): Promise<Cost> {
  const provers = new Map<string, number>();
  const polling = setInterval(() => {
    for (const id of descendants('self').filter((each) => procFile(`${each}/cmdline`).includes('prover-process'))) {
      const [user, system] = procFile(`${id}/stat`).split(') ')[1]?.split(' ').slice(11, 13) ?? [];
      if (user !== undefined) provers.set(id, (Number(user) + Number(system)) / TICKS_A_SECOND);
    }
  }, POLL_MS);
  const before = processorSeconds();
  const env = { ...process.env, NODE_COMPILE_CACHE: undefined };
  await promisify(execFile)('npm', ['run', 'demo'], { cwd: projectRoot, env }).finally(() => clearInterval(polling));
  const total = processorSeconds() - before;
  return { total, outsideProver: total - provers.values().reduce((sum, seconds) => sum + seconds, 0) };
}

function describeMean(costs: readonly Cost[]): string {
  const mean = (part: keyof Cost) => (costs.reduce((sum, cost) => sum + cost[part], 0) / costs.length).toFixed(1);
  return `${mean('total')} s, of which ${mean('outsideProver')} s outside the prover`;
}

const costs: Cost[] = [];
for (let round = 0; round <= ROUNDS; round++) {
  costs.push(await measureDemo());
  console.log(`Run ${round + 1}: ${describeMean(costs.slice(-1))}`);
}
console.log(`A repeated demo: ${describeMean(costs.slice(1))}`);

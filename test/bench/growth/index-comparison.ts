/** Compares the index with that of c9ea441, which believes its node. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { projectRoot } from '../../tidy/project.ts';
import { figure } from '../figures.ts';
import type { BuildCosts, StoreCosts } from './index-costs.ts';
import { foldersOf, withLedger } from './network.ts';

const SALE_BYTES_MAX = 2500;
const BYTES_RATIO_MAX = 1.5;
const BUILDS = 3;

/** Returns whether the size and the fetched bytes meet their goals. `folder` has a filled network. */
export async function compareIndexes(folder: string, releasedCheckout: string): Promise<boolean> {
  const own = measure<StoreCosts>(projectRoot);
  const released = measure<StoreCosts>(releasedCheckout);
  report('The index for one sale of a feed with four series', beside(own.year.saleBytes, released.year.saleBytes, 'bytes'));
  const statement = ({ month, year }: StoreCosts) => `${month.statementMs.toFixed(0)} / ${year.statementMs.toFixed(0)} ms`;
  report("Processor time for one month's statement, in an index of 1 / 12 months", `${statement(own)}; c9ea441 ${statement(released)}`);

  return withLedger(folder, 'http', async () => {
    const verified = quickestBuild(projectRoot, folder);
    // A released validator compresses nothing. This ledger would, also for a released member.
    const believed = quickestBuild(releasedCheckout, folder, 'no-gzip');
    const compressed = measure<BuildCosts>(releasedCheckout, foldersOf(folder).networkFile);
    report(`Processor time to build a verified index of ${verified.blocks} blocks`, beside(verified.cpuMs, believed.cpuMs, 'ms'));
    report('The same: fetched bytes', beside(verified.bytes / 1000, believed.bytes / 1000, 'kB'));
    report('The same, if c9ea441 reads from a validator with gzip', beside(verified.bytes / 1000, compressed.bytes / 1000, 'kB'));
    return own.year.saleBytes <= SALE_BYTES_MAX && verified.bytes <= BYTES_RATIO_MAX * believed.bytes;
  });
}

function quickestBuild(checkout: string, folder: string, ...options: string[]): BuildCosts {
  const builds = Array.from({ length: BUILDS }, () => measure<BuildCosts>(checkout, foldersOf(folder).networkFile, ...options));
  return builds.reduce((best, build) => (build.cpuMs < best.cpuMs ? build : best));
}

function measure<Costs>(...words: string[]): Costs {
  return JSON.parse(execFileSync(process.execPath, [join(import.meta.dirname, 'index-costs.ts'), ...words], { encoding: 'utf8' }));
}

function beside(own: number, released: number, unit: string): string {
  return `${own.toFixed(0)} ${unit}; c9ea441 ${released.toFixed(0)} ${unit}; ratio ${(own / released).toFixed(2)}`;
}

function report(what: string, result: string): void {
  console.log(`${what}: ${result}`);
  figure(what, result);
}

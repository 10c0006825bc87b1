/**
 * Lets a buyer try out a draft request before publishing it, by checking whether the buyer's own sample files meet its conditions.
 * The files' tables are cached, so editing the request does not read a file again.
 */
import { stat } from 'node:fs/promises';
import { readSample } from '../../platform/tables/import/sample.ts';
import { inNewestEdition } from '../../proofs/conditions/requirement.ts';
import { type Sample, trySample } from '../../proofs/conditions/sample-trial.ts';
import type { DryRunView, RequirementDescriptionView } from '../operations/requests.ts';
import { trialView } from './trial-view.ts';

/** Returns a function that reads one file. It remembers the tables of the latest `filesMax` files. */
export function sampleReader(filesMax: number): (file: string) => Promise<Sample> {
  const known = new Map<string, Promise<Sample>>();
  return async (file) => {
    const status = await stat(file).catch(() => null); // reading the file reports the error
    const key = `${status?.ctimeMs} ${status?.size} ${file}`;
    const reading = known.getOrInsertComputed(key, () => readSample(file));
    for (const old of [...known.keys()].slice(0, -filesMax)) known.delete(old);
    return reading;
  };
}

export async function sampleTrialView(requirement: RequirementDescriptionView, sample: Sample): Promise<DryRunView> {
  return trialView(await trySample(inNewestEdition(requirement), sample), sample.columns);
}

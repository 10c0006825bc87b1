/** Gives a dataset its time zone before a command sends it, and tells the user about a dataset that still lacks one. */
import { AppError, isAppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import type { RepeatedHour } from '../../dataset/import/time/zone-clock.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { argumentInvalid, timeArgument, zoneArgument } from '../input/arguments.ts';
import { canAsk } from '../input/questions.ts';
import { printMessage, warn } from '../output/output.ts';
import { askForZone, choose } from './import-questions.ts';

export interface ZoneOptions {
  readonly zone?: string;
  readonly repeatedHour?: RepeatedHour;
}

/** Sets the zone from `--zone`, or asks at a terminal. Without an answer it changes nothing, and the step that sends then refuses. */
export async function settleZone(call: Call, datasetId: string, options: ZoneOptions): Promise<void> {
  let zone = options.zone === undefined ? null : zoneArgument(options.zone, '--zone').name;
  if (zone === null && !canAsk()) return;
  const { isZoneUnknown, name } = await call('dataset.get', { datasetId });
  if (isZoneUnknown) zone ??= await askForZone(`In which time zone are the times of "${name}"?`);
  if (zone === null || zone === 'unknown') return;
  const { notes, ...dataset } = await call('dataset.setZone', { datasetId, zone, repeatedHour: options.repeatedHour }).catch(
    async (error: unknown) => call('dataset.setZone', { datasetId, zone, repeatedHour: await askForHour(error) }),
  );
  if (isZoneUnknown) printMessage(`The time zone of "${name}" is now ${dataset.zone ?? 'UTC'}.`);
  warn(...notes.map(english));
}

/** Answers the error `DATASET_HOUR_UNCLEAR` at a terminal, and throws any other error. */
async function askForHour(error: unknown): Promise<RepeatedHour> {
  if (!isAppError(error, 'DATASET_HOUR_UNCLEAR')) throw error;
  const choices = [
    { text: 'summer time', hour: 'summer' },
    { text: 'standard time', hour: 'standard' },
  ] as const;
  const chosen = canAsk() ? await choose(`${error.text.what} ${error.text.remedy}`, choices) : null;
  if (chosen !== null) return chosen.hour;
  const remedy = `${error.text.remedy} To answer, add --repeated-hour summer or --repeated-hour standard.`;
  throw new AppError('DATASET_HOUR_UNCLEAR', { ...error.text, remedy });
}

/** Refuses an offset in the times that are typed for a dataset of unknown zone, because they can only mean its written times. */
export function requireWrittenTimes(typed: Readonly<Record<string, string | undefined>>): void {
  for (const [option, text] of Object.entries(typed))
    if (text !== undefined && /T.*[+-](?!00:00)/.test(timeArgument(text, option, 'start').written))
      throw argumentInvalid(`the time zone of this dataset is unknown, so write ${option} as in its file, without a zone`);
}

/** Turns the options of `vouchsafe requirement publish` into a requirement. */
import { parseRequirement, type Requirement } from '../proofs/conditions/words.ts';
import { parseRequirementDocument } from '../version-1/requirement-document.ts';
import { numberSlot, requirementOfDocument, timeSlot } from '../version-1/requirement-words.ts';
import { argumentInvalid, jsonFile, wholeNumber } from './arguments.ts';
import { warn, warnIgnored } from './output.ts';
import type { PublishOptions } from './requirement-actions.ts';

export const DAY_SECONDS = 24 * 3600;

/**
 * Reads the requirement from the file given with `--file`, or builds it from the other options. Warns about options that have no effect.
 */
export async function requirementAsked(options: PublishOptions): Promise<Requirement> {
  warnIgnored('--scale', options.scale, 'all decimal places are compared');
  warnIgnored('--width', options.width, 'all numbers have the same width');
  warnIgnored('--offers', options.offers, 'you can buy any number of offers, and the price is locked each time you buy');
  warnIgnored('--bond', options.bond, "the owner's deposit is a tenth of the price");
  for (const step of ['grant', 'deliver', 'confirm'] as const)
    warnIgnored(`--${step}-hours`, options[`${step}Hours`], 'the market sets the time limits');
  const requirement = checked({ ...(await conditionsAsked(options)), ...(options.title ? { title: options.title } : {}) });
  if (requirement.keywords.length > 0) warn('Keywords only help owners find the request. Offered data is not checked against them.');
  return requirement;
}

async function conditionsAsked(options: PublishOptions): Promise<Requirement> {
  if (options.file !== undefined) {
    const content = await jsonFile(options.file, 'a request');
    if ((content as { version?: unknown } | null)?.version === 1) return fromFirstVersion(content);
    return checked(content);
  }
  const { column, between, mean, timeFrom, timeTo, minRows, minDays } = options;
  if (column === undefined || between?.length !== 2)
    throw argumentInvalid('a request needs --column NAME and --between LOW HIGH, or --file');
  if (mean !== undefined && mean.length !== 2) throw argumentInvalid('--mean takes two numbers');
  if ((timeFrom === undefined) !== (timeTo === undefined)) throw argumentInvalid('--time-from and --time-to must be used together');
  const days = wholeNumber(minDays, '--min-days');
  const time = timeSlot(timeFrom, timeTo, days * DAY_SECONDS);
  const number = numberSlot({ name: column, unit: options.unit, between, mean }, wholeNumber(minRows, '--min-rows'));
  return checked({ version: 2, slots: [number, ...(time === null ? [] : [time])], keywords: options.keyword });
}

/** Converts a version 1 requirement to version 2. */
function fromFirstVersion(content: unknown): Requirement {
  const requirement = requirementOfDocument(parseRequirementDocument(content));
  if (requirement === null) throw argumentInvalid('this request asks for more columns than the market allows');
  return requirement;
}

function checked(content: unknown): Requirement {
  const read = parseRequirement(content);
  if ('problem' in read) throw argumentInvalid(`this is not a request: ${read.problem}`);
  return read.requirement;
}

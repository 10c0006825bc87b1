/**
 * Converts a preset of Vouchsafe 0.7.0 or earlier, which stored rules of detection instead of decisions.
 * It is not among the migrations, because a preset file of that age can be loaded at any time.
 */
import { z } from 'zod';
import { tryParseJson } from '../../base/json.ts';
import { keyOf } from '../../dataset/import/topics.ts';

/** The fields that the conversion reads. The caller checks the result with today's schema. */
export const oldPresetShape = z.looseObject({
  answers: z.looseObject({ badUnknowns: z.array(z.string()).optional(), codes: z.record(z.string(), z.string()).optional() }),
  accepted: z.array(z.string()).optional(),
});
type OldPreset = z.infer<typeof oldPresetShape>;

const oldOptions = ['legacyDetection', 'legacySeries', 'earlierRules', 'badUnknowns', 'largestTable', 'acceptsNewTimes', 'knownSentinels'];

/** Version 0.1.0 stored the text of a question or loss instead of its topic. The groups are the topic's subjects. */
const sentences: Readonly<Record<string, RegExp>> = {
  encoding: /^The file does not name its encoding\./,
  sheet: /^Which sheet holds the data\?$/,
  'side-by-side': /^The file seems to hold tables side by side/,
  header: /^Line (\d+) \("(.*)"\) looks different from the rows below it\./,
  'untimed-rows': /^The rows between the header and line (\d+) have no time\./,
  'missing-number': /^Does "(.*)" stand for a missing number\?$/,
  'missing-text': /^Does "(.*)" stand for a missing value in a column of texts\?$/,
  sentinel: /^Is (\S+) a reading\? It is far from all other values/,
  'mixed-column': /^The column "(.*)" holds numbers, but cannot be read as numbers alone\./,
  'mixed-columns': /^Many columns hold numbers, but/,
  'no-numbers': /^No column holds numbers, although/,
  'time-column': /^Which column says when the values of a row were measured\?$/,
  zone: /^In which time zone are the times\?$/,
  'chosen-zone': /^The time zone "(.*)" has more than one meaning\./,
  'stated-zone': /^The file gives its time zone as "(.*)"\. Which zone is meant\?$/,
  'partial-unit': /^Only some cells of "(.*)" have the unit (.*)\. Are the other numbers/,
  'too-large': /^The column "\{0\}" is stored as text, because .*\n(.*)$/,
  'rounded-to-places': /^The column "\{0\}" is rounded to \{1\} decimal places.*\n(.*)$/,
  'rounded-to-steps': /^The column "\{0\}" is rounded to steps.*\n(.*)$/,
  'rounded-times': /^The times in "\{0\}" are rounded to steps.*\n(.*)$/,
};

/** Returns the topic of a stored key. A sentence without a pattern above gives nothing, so its question is asked once more. */
function topicsIn(key: string): [string, ...string[]][] {
  const parts = z.tuple([z.string()], z.string()).safeParse(tryParseJson(key)).data;
  if (parts !== undefined && !parts[0].includes(' ')) return [parts];
  // A loss was stored as its template and the name of its column.
  const text = parts?.join('\n') ?? key;
  return Object.entries(sentences).flatMap(([kind, pattern]) => {
    const found = pattern.exec(text);
    return found === null ? [] : [[kind, ...found.slice(1)]];
  });
}

/**
 * Returns the preset in today's form. `known` holds the decisions that earlier datasets show. A preset that has decisions is unchanged.
 * Times without a zone stay UTC if the preset had accepted that. One without accepted topics was saved from a form that showed UTC.
 */
export function upgradePreset(preset: OldPreset, known: object = {}): OldPreset {
  if ('decided' in preset.answers) return preset;
  const topics = (preset.accepted ?? [keyOf(['zone'])]).flatMap(topicsIn);
  const has = (wanted: string) => topics.some(([kind]) => kind === wanted);
  const answers = Object.fromEntries(Object.entries(preset.answers).filter(([name]) => !oldOptions.includes(name)));

  const acceptedAsBad = topics.flatMap(([kind, code = '', verdict]) => (kind === 'quality-code' && verdict === 'bad' ? code : []));
  const badCodes = (preset.answers.badUnknowns ?? acceptedAsBad).map((code) => [code, 'bad']);
  if (badCodes.length > 0) answers.codes = { ...Object.fromEntries(badCodes), ...preset.answers.codes };
  if (has('zone') && answers.zone === undefined) answers.defaultsToUtc = true;
  const missing = topics.flatMap(([kind, value = '']) => (kind === 'sentinel' ? value : []));
  answers.decided = missing.length > 0 ? { ...known, missing } : known;

  // Before the key "checked", the suggestion among several tables was the largest one. No option says that, so the owner is asked again.
  const dropped = ['checked', 'detection', 'zone', ...(has('checked') ? [] : ['table'])];
  return { ...preset, answers, accepted: topics.filter(([kind]) => !dropped.includes(kind)).map(keyOf) };
}

/**
 * An import can ask the owner questions, and can report losses such as rounding.
 * A *topic* identifies such a question or loss independently of its wording: it has a kind, followed by subjects such as a column name.
 * A *preset*, which is a saved set of import options, stores the topics that the owner has accepted, so that later files can be imported
 * unattended. Because topics are stored, never change a kind or its subjects.
 */

/** The kinds of questions that Vouchsafe 0.5.0 did not ask, or asked less often. For its presets and sources, they are only warnings. */
export const checkKinds = [
  'shifted-names',
  'unused-header',
  'unused-columns',
  'skipped-rows',
  'invalid-times',
  'repeated-times',
  'small-steps',
  'missed-unit',
  'skipped-units',
] as const;
/** A preset has this key if it was saved by a version that asks those questions. */
export const CHECKED = '["checked"]';
/** A preset has this key unless it reads files with the option `legacyDetection`. Older versions ignore a key, but refuse a new option. */
export const DETECTION_2 = '["detection","2"]';

export type Topic = readonly [kind: string, ...subjects: string[]];

/** Returns the text that a preset stores for a topic. */
export function keyOf(topic: Topic): string {
  return JSON.stringify(topic);
}

/** Returns whether an unattended import may continue despite this question or loss. `accepted` holds the keys that the preset stores. */
export function isAccepted(topic: Topic, accepted: readonly string[]): boolean {
  const [kind, ...subjects] = topic;
  // The owner has accepted this quality code for a file in which it came with placeholder values.
  // That also covers a file without placeholders, in which the same answer keeps every value.
  if (kind === 'quality-code' && accepted.includes(keyOf([kind, subjects[0] ?? '', 'placeholders']))) return true;
  const writers: Partial<Record<Topic[0], KeyWriter>> = legacyKeys;
  const legacyKey = writers[kind]?.(...subjects);
  return accepted.some((key) => key === keyOf(topic) || key === legacyKey);
}

export function codesAcceptedAsBad(accepted: readonly string[]): string[] {
  return accepted.filter((key) => /^\["quality-code","(?:[^"\\]|\\["\\])*","bad"\]$/.test(key)).map((key) => JSON.parse(key)[1]);
}

type KeyWriter = (...subjects: string[]) => string;

/**
 * Version 0.1.0 stored the English text of an accepted question in presets, instead of its topic. These functions rebuild those texts, so
 * that such presets keep working. The texts are stored data, and must not change when a message is reworded.
 */
const legacyKeys = {
  encoding: () => 'The file does not name its encoding. Which of these texts is right?',
  sheet: () => 'Which sheet holds the data?',
  table: () => 'Which table holds the data?',
  'side-by-side': () => 'The file seems to hold tables side by side, each with its own times. How should they be read?',
  header: (line, names) => `Line ${line} ("${names}") looks different from the rows below it. Is it the header or a row of data?`,
  'untimed-rows': (line) =>
    `The rows between the header and line ${line} have no time. Are they readings, or do they describe the columns?`,
  scale: (cell, stored, shown) => `Cell ${cell} stores ${stored}, and its format shows this as ${shown}. How should such numbers be read?`,
  'decimal-mark': (example) => `Is "${example}" a number with three decimals, or a number above a thousand?`,
  'missing-number': (word) => `Does "${word}" stand for a missing number?`,
  'missing-text': (word) => `Does "${word}" stand for a missing value in a column of texts?`,
  sentinel: (value) => `Is ${value} a reading? It is far from all other values in its column.`,
  outlier: (name, value, cells) => `Is ${value} in "${name}" a reading? It is far from the other values (cells like it: ${cells}).`,
  'rounding-outlier': (name, value, cells) =>
    `Is ${value} in "${name}" a reading? It is far from the other values (cells like it: ${cells}), and keeping it rounds them.`,
  'time-outlier': (name, time, rows) =>
    `Is ${time} a real time? It is more than ten years from the other times in "${name}" (rows like it: ${rows}).`,
  'mixed-column': (name) => `The column "${name}" holds numbers, but cannot be read as numbers alone. How should it be read?`,
  'mixed-columns': () => 'Many columns hold numbers, but cannot be read as numbers alone. How should they be read?',
  'no-numbers': () =>
    'No column holds numbers, although the cells have digits. Check the delimiter, the header and the notation of the numbers. How should the cells be read?',
  'time-column': () => 'Which column says when the values of a row were measured?',
  'date-order': (date, order, other) => `Is "${date}" written with the ${order.replace('-', ' ')} or the ${other.replace('-', ' ')}?`,
  zone: () => 'In which time zone are the times?',
  'chosen-zone': (zone) => `The time zone "${zone}" has more than one meaning. In which zone are the times?`,
  'stated-zone': (zone) => `The file gives its time zone as "${zone}". Which zone is meant?`,
  'repeated-hour': (hours) =>
    `One hour repeats when summer time ends, but the file has that hour only once (number of such hours: ${hours}). Is that hour in summer time or standard time?`,
  'partial-unit': (name, unit) => `Only some cells of "${name}" have the unit ${unit}. Are the other numbers in that unit too?`,
  'several-units': (units, ...names) => `The file gives different units for ${list(names)}: ${units}. In which unit are the numbers?`,
  'lost-unit': (...names) => `The file gives no unit for ${list(names)}, but an earlier file did. In which unit are the numbers?`,
  'other-unit': (unit, expected, ...names) =>
    `The file gives the unit ${unit} for ${list(names)}, but the request or preset has ${expected}. In which unit are the numbers?`,
  'ambiguous-unit': (unit, ...names) => `The unit "${unit}" of ${list(names)} has several meanings. Which one is right?`,
  'temperature-difference': (...names) => `Are the numbers in ${list(names)} temperatures, or differences between temperatures?`,
  'too-large': loss('The column "{0}" is stored as text, because its numbers are too large: from {1} to {2}.'),
  'rounded-to-places': loss(
    'The column "{0}" is rounded to {1} decimal places: {2} becomes {3}. More places do not fit its range from {4} to {5}.',
  ),
  'rounded-to-steps': loss(
    'The column "{0}" is rounded to steps of {1}: {2} becomes {3}. Finer steps do not fit its range from {4} to {5}.',
  ),
  'rounded-times': loss(
    'The times in "{0}" are rounded to steps of {1} s, because some lie far apart: {2} becomes {3}. Different times can become equal.',
  ),
} satisfies Record<string, KeyWriter>;

function loss(template: string): KeyWriter {
  return (name) => JSON.stringify([template, name]);
}

function list(names: readonly string[]): string {
  const shown = `"${names.slice(0, 3).join('", "')}"`;
  return names.length > 3 ? `${shown} and ${names.length - 3} more` : shown;
}

/**
 * Guesses whether a column holds a measurement, a counter, a code or a state, from its name, unit and values
 * (docs/spec/feeds.md#a-rule-for-each-column). This matters when a machine's readings are resampled, so that several readings become one
 * row. Only measurements should be averaged: the mean of two error codes, for example, is a value that never occurred.
 */

export type ColumnRole = 'counter' | 'code' | 'state' | 'measurement';

export interface NamedColumn {
  readonly title: string;
  readonly unit: string;
  readonly series?: string | null;
}

/**
 * Each pattern tests one word in lower case. Its first half matches only the word's ending, because the last part of a German compound, or
 * of a name without separators, carries the meaning.
 */
const rolePatterns: readonly (readonly [ColumnRole, RegExp])[] = [
  [
    'counter',
    /(count(er|s)?|cnt|z(ä|ae|a)hler(stand)?|st(ü|ue)ck(zahl)?|anzahl|stunden|teile|totali[sz]er|odometer|uptime|runtime)$|^(parts|pieces|pcs|stk|qty|ctr|cycles|zyklen|strokes|shots|rejects|scrap|ausschuss|produced|pulses|hours|seq|sequence|energy|energie|[km]?wh)$/,
  ],
  [
    'code',
    /(codes?|nummer|fehler(nr)?|st(ö|oe)rung|meldung|word|wort)$|^(err(or|no)?s?|faults?|alarms?|alm|warning|reason|id|no|nr|number|programm?|recipe|rezept|batch|lot|job|order|auftrag|tool|werkzeug|flags?|bits|mask)$/,
  ],
  [
    'state',
    /(state|status|zustand|mode|modus|betriebsart|schritt)$|^(sts|step|stage|gear|shift|running|enabled|active|aktiv|ready|busy|on|open|closed)$/,
  ],
  [
    'measurement',
    /(temp|temperature?|pressure|druck|leistung|spannung|drehzahl|feuchte|kraft|durchfluss)$|^(heat|power|kw|current|strom|volt(age)?|speed|rpm|torque|force|load|flow|level|position|humidity|vibration|frequency|rate|ratio|percent|per|avg|mean|duration|time|charge)$/,
  ],
];
/** These words suggest a counter only if the values also rise. For example, `flow total` is a counter, and `total power` is not. */
const sumWords = /^(total|tot|sum|summe|gesamt|cum|cumulative|accumulated|run|operating|meter)$/;
/**
 * Next to the name of a measurement, these words only specify that measurement, as in `power active` and `temp tool 2`.
 * So they decide the role only if no other word does.
 */
const qualifiers = /^(id|no|nr|number|tool|werkzeug|batch|order|stage|step|gear|active|aktiv|running|on|open|closed|produced)$/;
const energyUnit = /^[kMG]?(W|V\.?A|var)[.·]?h$/i;
/** The units in which a meter can count, apart from energy. */
const amountUnit = /^(|1|\{.*\}|pcs|stk|counts?|[kMG]?J|N?m[3³]|l|.*gal.*|kg|t|k?m|m?s|min|h|d)$/i;

const CHANGES_MIN = 8;
/** If a counter falls below this fraction of its value, we assume that it was reset. */
const RESET_FRACTION = 0.5;
const LEVELS_MAX = 12;
/** A code or a state stays the same for this many readings, on average. */
const RUN_MIN = 4;

function splitIntoWords(name: string): string[] {
  const spaced = name.normalize('NFC').replace(/(?<=\p{Ll})(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll}{2})/gu, ' ');
  return (
    spaced
      .toLowerCase()
      .replace(/\b([km]) wh\b/g, '$1wh')
      .match(/\p{L}+/gu) ?? []
  );
}

/**
 * Returns the words of the last meaningful part of a series' path.
 * Earlier parts and tags are ignored, because they name the machine or the message, as in `press/status/oil`.
 */
function lastPartWords(path: string): string[] {
  const parts = path
    .replace(/[\w-]+=[^,./]*/g, '')
    .split(/[./]/)
    .map(splitIntoWords);
  return parts.findLast((part) => !/^(|value|val|wert|pv|cv|acc)$/.test(part.join(''))) ?? [];
}

/**
 * Guesses the role from the unit and the names, or returns null if they give no hint.
 * The last known word decides, so the title takes precedence over the series' name.
 */
export function roleByName({ title, unit, series }: NamedColumn): ColumnRole | null {
  if (energyUnit.test(unit)) return 'counter';
  if (!amountUnit.test(unit)) return 'measurement';
  const all = [series ?? '', title].flatMap(lastPartWords);
  const lastRole = (some: string[]) => some.flatMap((word) => rolePatterns.find(([, pattern]) => pattern.test(word))?.[0] ?? []).at(-1);
  return lastRole(all.filter((word) => !qualifiers.test(word))) ?? lastRole(all) ?? null;
}

/**
 * Guesses the role from values in time order. Returns null if they are too few or too alike to decide.
 * `reportsChanges` means that the machine sends a value only when it changes.
 */
export function roleByValues(values: readonly number[], reportsChanges = false): ColumnRole | null {
  let rises = 0;
  let resets = 0;
  let dips = 0;
  for (const [index, value] of values.entries()) {
    const before = values[index - 1] ?? value;
    if (value > before) rises++;
    else if (value < before && value < RESET_FRACTION * before) resets++;
    else if (value < before) dips++;
  }
  const changes = rises + resets + dips;
  // Allow one dip for every 100 rises, because a meter's last digit can step back once in a while.
  if (rises >= CHANGES_MIN * Math.max(1, resets) && rises >= 100 * dips) return 'counter';
  const levels = [...new Set(values)].sort((left, right) => left - right);
  if (levels.length > LEVELS_MAX || !levels.every(Number.isInteger)) return changes >= CHANGES_MIN ? 'measurement' : null;
  if (levels.join() === '0,1') return 'state';
  if (changes === 0 || (!reportsChanges && values.length < RUN_MIN * (changes + 1))) return null;
  if (levels.every((level) => Math.abs(level) <= LEVELS_MAX)) return 'state';
  // Widely spaced integers are codes. Neighbouring ones may just come from a coarse sensor.
  return (levels.at(-1) as number) - (levels[0] as number) >= 2 * levels.length ? 'code' : null;
}

/** Weighs the name against the values. Without values, the name decides. */
export function roleOf(column: NamedColumn, values: readonly number[] = [], reportsChanges = false): ColumnRole {
  const nameRole = roleByName(column);
  const valuesRole = roleByValues(values, reportsChanges);
  if (nameRole === null) return valuesRole ?? 'measurement';
  if (nameRole === 'measurement') {
    const isSum = amountUnit.test(column.unit) && lastPartWords(column.title).some((word) => sumWords.test(word));
    return isSum && valuesRole === 'counter' ? valuesRole : nameRole;
  }
  if (values.every(Number.isInteger)) return nameRole;
  // Fractional values contradict the name, so the values decide.
  // For example, a drive's `following error` is not a code, and an `energy` that goes up and down is not a counter.
  if (valuesRole === 'counter' || (nameRole === 'counter' && valuesRole === null)) return 'counter';
  return 'measurement';
}

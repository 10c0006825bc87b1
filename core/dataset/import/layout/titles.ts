/**
 * Reads settings from the title lines of an imported file, which are the lines above the table's header.
 * Loggers often state the start time, the time zone and the placeholders for missing values there.
 */
import type { ImportOptions } from '../options.ts';
import type { Layout, TimePlan } from '../plan.ts';
import { type Moment, TimeScanner } from '../time/times.ts';
import { Zone } from '../time/zones.ts';

type Titled = Pick<Layout, 'titles'>;

/** The name of a column or of a title line that gives the time zone. */
export const zoneName = /^(tz|tz_cd|utc.?offset|time.?zone|zeitzone)$/i;
const startName = /start|begin|trigger/i;
/** Matches words for "start" in running text. Unlike `startName`, it matches only whole words. */
const startWord =
  /(?<!\p{L})(?:start(?:ed|ing|time|zeit)?|beg[aiu]n|\p{L}*beginn|anfang|d[ée]but|in[ií][cz]io|t0)(?!\p{L})|[開开]始|시작/iu;
const otherEvent = /(?<!\p{L})(?:end|ende|ended|fin|stop|stopped|finish|finished)(?!\p{L})|export|print|sav|modif|calib|kalib/iu;
const MOMENT_WORDS_MAX = 7;
const LINE_WORDS_MAX = 30;
const FILE_TIME_1970 = 116_444_736_000_000_000n;

/** The start of a measurement, in local time. */
interface Start extends Moment {
  /** Minutes east of UTC, if the text specifies a zone. */
  readonly offset: number | null;
  /** Set if the start date is ambiguous: swapping its day and month gives a different valid date. */
  readonly ambiguity: Pick<TimePlan, 'order' | 'otherOrder' | 'example'> | null;
}

/** Finds title lines of the form `name: value`. Returns the value of each line whose name matches `label`. */
function entries({ titles }: Titled, label: RegExp): readonly string[] {
  return titles.flatMap(({ cells }) => {
    const [, name = '', value = ''] = /^[^\p{L}\d]{0,9}(\p{L}[\p{L} _/]{0,40})[:=\t]+(.*)$/u.exec(cells.join('\t')) ?? [];
    return label.test(name.trim()) ? [value.replaceAll('\t', ' ').trim()] : [];
  });
}

/** Finds the first date with a time of day in each title line, and the words before it. */
function momentsIn({ titles }: Titled): readonly { readonly label: string; readonly text: string }[] {
  const scanner = new TimeScanner();
  const isMoment = (text: string) => (scanner.date(text, 'day-first') || scanner.date(text, 'month-first')) && scanner.hasClock;
  return titles.flatMap(({ cells }) => {
    const line = cells.join(' ');
    if (!/\d:\d\d/.test(line)) return [];
    const words = line.split(/\s+|(?<=[\p{L})\]][:=])(?=\d)|(?<==)/u, LINE_WORDS_MAX).filter((word) => word !== '');
    for (let first = 0; first < words.length; first++)
      for (let end = Math.min(words.length, first + MOMENT_WORDS_MAX); end > first; end--) {
        // Some recorders write the fraction of a second in a separate cell, as in `08:00:00`, `0.250`. Join it to the time.
        const phrase = words.slice(first, end).join(' ');
        const text = phrase.replace(/(?<=:\d\d:\d\d) 0(?=\.\d+$)|[.,;)\]]$/, '');
        if (isMoment(text)) return [{ label: words.slice(0, first).join(' '), text }];
      }
    return [];
  });
}

/**
 * Guesses the start: the earliest time in the titles that is not labelled as another event, such as the end.
 * The guess is used only if the owner chooses the time column.
 */
export function likelyStartOf(layout: Titled, { dateOrder }: ImportOptions, isEuropean: boolean): Start | null {
  const moments = momentsIn(layout).filter(({ label }) => !otherEvent.test(label));
  const starts = moments.flatMap(({ text }) => startIn([text], dateOrder, isEuropean) ?? []);
  return starts.toSorted((left, right) => left.seconds - right.seconds)[0] ?? null;
}

/** Returns the start time of the measurement, or null if unknown. If the user entered a start, it overrides the title lines. */
export function startOf(layout: Titled, { start, dateOrder }: ImportOptions, isEuropean: boolean): Start | null {
  if (start !== undefined) return startIn([start], dateOrder, isEuropean, false);
  const named = entries(layout, startName);
  const plain = [/^(date|datum|date.?time)$/i, /^(time|zeit|uhrzeit)$/i].map((label) => entries(layout, label)[0] ?? '');
  // TwinCAT gives the start as a Windows file time, which counts steps of 100 ns in UTC.
  const fileTime = /^1[23]\d{16}\b/.exec(named[0] ?? '')?.[0];
  if (fileTime !== undefined) {
    const steps = BigInt(fileTime) - FILE_TIME_1970;
    return { seconds: Number(steps / 10_000_000n), nanos: Number(steps % 10_000_000n) * 100, offset: 0, ambiguity: null };
  }
  const labelled = startIn([...named, named.join(' '), `${plain[0]} ${named[0]}`, plain.join(' ')], dateOrder, isEuropean);
  if (labelled !== null) return labelled;
  const worded = momentsIn(layout).flatMap(({ label, text }) => (startWord.test(label) && !otherEvent.test(label) ? text : []));
  return startIn(worded, dateOrder, isEuropean);
}

function startIn(texts: readonly string[], dateOrder: ImportOptions['dateOrder'], isEuropean: boolean, needsClock = true): Start | null {
  const scanner = new TimeScanner();
  for (const text of texts) {
    const example = text.trim();
    const hasPoints = /^\d+\./.test(example);
    const likely = dateOrder ?? (isEuropean || hasPoints ? 'day-first' : 'month-first');
    const order = ([likely, 'day-first', 'month-first'] as const).find((each) => scanner.date(example, each));
    const { days, clock, nanos, hasClock } = scanner;
    // Ignore a zone abbreviation that has several meanings, such as `CST`. `zoneHintOf` handles that case.
    const offset = scanner.ambiguousZone === null ? scanner.offset : null;
    if (order === undefined || (!hasClock && needsClock)) continue;
    const otherOrder = order === 'day-first' ? 'month-first' : 'day-first';
    const isAmbiguous = !hasPoints && scanner.date(example, otherOrder) && scanner.days !== days;
    const ambiguity = isAmbiguous ? ({ order, otherOrder, example } as const) : null;
    // Truncate to microseconds. LabVIEW writes the rows' times with six decimal places, but the start time with many more.
    return { seconds: days * 86_400 + clock, nanos: nanos - (nanos % 1000), offset, ambiguity };
  }
  return null;
}

/**
 * Returns the time zone from the title lines, if the zone has a form such as `UTC+01:00` or `Europe/Berlin`.
 * Ignores a form such as `(UTC+01:00) Berlin`, because that form does not say whether summer time applies.
 */
export function zoneInTitles(layout: Titled): Zone | null {
  const [text = ''] = entries(layout, zoneName);
  const name = text.replace(/^(UTC|GMT) ?(?=[+-])/, '').replace(/^GMT$/, 'UTC');
  return /^(UTC|[+-][\d:]+|\w+\/[\w/-]+)$/.test(name) ? Zone.named(name) : null;
}

/** Returns the texts that may name a zone: the values of lines such as `Time zone: CST`, and `others` such as `All times are in CST`. */
export function zoneTexts(layout: Titled): { readonly labelled: readonly string[]; readonly others: readonly string[] } {
  const phrase =
    /(?:time(?:stamp)?s?|zone|zeit(?:en|angaben|stempel)?)\W+(?:(?:are|is|sind|given|shown|reported|in)\W+){0,3}([a-z]{3,4}(?:\/[a-z]{3,4})?(?:[ /]?[-+−–] ?\d[\w:.,]*(?: min\w*)?)*)\b/gi;
  const phrases = layout.titles.flatMap(({ cells }) => [...cells.join(' ').matchAll(phrase)].map(([, zone = '']) => zone));
  const starts = entries(layout, startName).flatMap((text) => /\d ([A-Z]{3,4})$/.exec(text)?.[1] ?? []);
  return { labelled: entries(layout, zoneName), others: [...phrases, ...starts] };
}

export function missingInTitles(layout: Titled): readonly string[] {
  return entries(layout, /^((missing|fill|no.?data).?value|no.?data|fehlwert|fehlkennung)$/i);
}

/** The start of a measurement whose rows count the seconds since then. */
import type { ReadingAnswers } from './answers.ts';
import type { Layout } from './layout.ts';
import { type Moment, TimeScanner } from './times.ts';

/** On its own clock, with minutes east of UTC if it names a zone. */
type Start = Moment & { readonly offset: number | null };

/** What the answers say, or the lines above the header. */
export function startOf({ titles }: Pick<Layout, 'titles'>, { start, dateOrder }: ReadingAnswers, isEuropean: boolean): Start | null {
  const entries = (label: RegExp) =>
    titles.flatMap(({ cells }) => {
      const [, name = '', value = ''] = /^[#\s]{0,9}(\p{L}[\p{L} _/]{0,40})[:=\t]+(.*)$/u.exec(cells.join('\t')) ?? [];
      return label.test(name.trim()) ? [value.replaceAll('\t', ' ').trim()] : [];
    });
  const named = entries(/start|begin|trigger/i);
  const plain = [entries(/^(date|datum|date.?time)$/i)[0] ?? '', entries(/^(time|zeit|uhrzeit)$/i)[0] ?? ''];
  const scanner = new TimeScanner();
  for (const text of start === undefined ? [...named, named.join(' '), `${plain[0]} ${named[0]}`, plain.join(' ')] : [start]) {
    const likely = dateOrder ?? (isEuropean || /^\d+\./.test(text) ? 'day-first' : 'month-first');
    const isDate = ([likely, 'day-first', 'month-first'] as const).some((order) => scanner.date(text.trim(), order));
    const { days, clock, nanos, offset, hasClock } = scanner;
    // LabVIEW writes far more decimals than the six of its rows.
    if (isDate && (hasClock || start !== undefined))
      return { seconds: days * 86_400 + clock, nanos: Math.floor(nanos / 1000) * 1000, offset };
  }
  return null;
}

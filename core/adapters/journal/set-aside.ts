/** Tells the user why readings were set aside. */

import { type Said, say } from '../../base/sentence.ts';
import type { SetAside } from '../../dataset/readings/readings.ts';
import { NAME_LENGTH_MAX, SERIES_MAX, type SetAsideCounts, TEXT_LENGTH_MAX } from './batch.ts';

const reasons: Readonly<Record<SetAside, Said>> = {
  unreadable: say`The line cannot be read.`,
  future: say`The time is more than 5 minutes in the future. Check the clock of the machine and the clock of this computer.`,
  'no-time': say`The time is missing or lies before 1971. Check the clock of the machine and the precision of its times.`,
  'no-value': say`The value is not a finite number.`,
  'long-text': say`The text has more than ${TEXT_LENGTH_MAX} characters.`,
  name: say`The name of the series has invisible characters, or more than ${NAME_LENGTH_MAX} characters.`,
  'other-kind': say`The series has another type or unit than its earlier readings.`,
  'other-series': say`Another series has the same name, but other tags.`,
  'too-many': say`The source already has ${SERIES_MAX} series.`,
};

export function setAsideList(counts: SetAsideCounts): { reason: Said; count: number }[] {
  return (Object.entries(counts) as [SetAside, number][]).map(([reason, count]) => ({ reason: reasons[reason], count }));
}

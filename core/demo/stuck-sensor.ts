/** Makes up the readings of a broken sensor, for `vouchsafe demo --quality` and the app's sample. */

const FIRST_STUCK_ROW = 400;
const STUCK_ROWS = 300;

/** Takes the lines of the sample file, and lets its sensor repeat one reading for 25 hours. */
export function withStuckSensor(lines: readonly string[]): string[] {
  const [, stuck] = (lines[FIRST_STUCK_ROW] as string).split(',');
  const isStuck = (row: number) => row >= FIRST_STUCK_ROW && row < FIRST_STUCK_ROW + STUCK_ROWS;
  return lines.map((line, row) => (isStuck(row) ? `${line.split(',')[0]},${stuck}` : line));
}

/** Shows how far the data of an earlier release is encrypted. Only a terminal gets these lines, so scripts see the same output as always. */
import { warn } from './output.ts';

let shown = -1;

export function showSealing(done: number, total: number): void {
  const percent = 10 * Math.floor((10 * done) / total);
  if (percent === shown || !process.stderr.isTTY) return;
  warn(shown < 0 ? `Encrypting the data in this home. You can interrupt this safely. ${percent} %` : `  ${percent} %`);
  shown = percent;
}

/** Shows how far the data of an earlier release is encrypted. */
import { tellTerminal } from './output.ts';

let shown = -1;

export function showSealing(done: number, total: number): void {
  const percent = 10 * Math.floor((10 * done) / total);
  if (percent === shown) return;
  tellTerminal(shown < 0 ? `Encrypting the data in this home. You can interrupt this safely. ${percent} %` : `  ${percent} %`);
  shown = percent;
}

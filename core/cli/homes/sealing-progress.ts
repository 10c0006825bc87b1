/** Shows the progress while a home's unencrypted files from an earlier release are being encrypted. */
import { invocation } from '../invocation.ts';
import { printToTerminal } from '../output/output.ts';

export function showSealing(done: number, total: number): void {
  const percent = 10 * Math.floor((10 * done) / total);
  const shown = invocation().sealedPercent;
  if (percent === shown) return;
  printToTerminal(shown === undefined ? `Encrypting the data in this home. You can interrupt this safely. ${percent} %` : `  ${percent} %`);
  invocation().sealedPercent = percent;
}

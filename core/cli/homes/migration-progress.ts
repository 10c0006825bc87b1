/** Shows the progress of a home's migration. */
import { invocation } from '../invocation.ts';
import { printToTerminal } from '../output/output.ts';

export function showMigration(done: number, total: number): void {
  const percent = 10 * Math.floor((10 * done) / total);
  const shown = invocation().migratedPercent;
  if (percent === shown) return;
  printToTerminal(shown === undefined ? `Converting the data in this home. You can interrupt this safely. ${percent} %` : `  ${percent} %`);
  invocation().migratedPercent = percent;
}

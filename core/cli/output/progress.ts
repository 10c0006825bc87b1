/**
 * Prints the progress of a long operation, such as publishing or downloading a dataset.
 * It also reports any storage node (*proxy*) that sent invalid data.
 */
import { english } from '../../base/sentence.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { Progress } from '../../platform/member/work/progress.ts';
import { invocation } from '../invocation.ts';
import { printMessage, printToTerminal, warn } from './output.ts';

const TRANSFER_LINE_MS = 10_000;

export function printProgress({ step, state, count, faultyProxy }: Progress): void {
  if (state !== undefined) printMessage(state);
  if (count !== undefined && count.total > 0) printMessage(`  ${step} ${count.done} of ${count.total}`);
  if (faultyProxy !== undefined)
    printMessage(`Storage node ${faultyProxy} sent invalid data, which was not used. Tell the network's operator.`);
}

/** Returns a `call` that prints the progress of long transfers to standard error, whichever operation makes them. */
export function withTransferLines(call: Call): Call {
  let printedAtMs = Number.NEGATIVE_INFINITY;
  return (name, request, caller) =>
    call(name, request, {
      ...caller,
      onProgress(progress) {
        if (progress.transfer === undefined) return caller?.onProgress?.(progress);
        const isUnderWay = progress.fraction !== null && progress.fraction < 1;
        if (isUnderWay && performance.now() - printedAtMs < TRANSFER_LINE_MS) return;
        printedAtMs = performance.now();
        warn(`  ${english(progress.transfer)}`);
      },
    });
}

export function showMigration(done: number, total: number): void {
  const percent = 10 * Math.floor((10 * done) / total);
  const shown = invocation().migratedPercent;
  if (percent === shown) return;
  printToTerminal(shown === undefined ? `Converting the data in this home. You can interrupt this safely. ${percent} %` : `  ${percent} %`);
  invocation().migratedPercent = percent;
}

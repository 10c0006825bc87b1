/** Prints the recorded events of an offer. */
import { addResult, print } from '../output/output.ts';

export function printTimeline(timeline: readonly { event: string; blockNumber: number; transactionHash: string }[]): void {
  addResult('activity', { events: timeline });
  for (const { event, blockNumber, transactionHash } of timeline)
    print(`block ${String(blockNumber).padStart(6)}  ${event.padEnd(22)}  ${transactionHash}`);
}

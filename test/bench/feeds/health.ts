/** Measures on a virtual clock how soon the user hears that data does not flow. */
import { intervalText } from '../../../core/dataset/table/intervals.ts';
import { deadMachineMs, HOUR_MS, MINUTE_MS, missingDeliveryMs } from '../../kit/feeds/health-scene.ts';

export async function measureHealth(): Promise<void> {
  await report('A dead machine until the owner is told, by its interval', deadMachineMs, [1000, MINUTE_MS, 15 * MINUTE_MS]);
  await report('The last delivery until the buyer is told, by the period', missingDeliveryMs, [15 * MINUTE_MS, HOUR_MS]);
}

async function report(what: string, measure: (ms: number) => Promise<number>, intervalsMs: readonly number[]): Promise<void> {
  const results: string[] = [];
  for (const ms of intervalsMs) results.push(`${intervalText(ms)}: ${((await measure(ms)) / MINUTE_MS).toFixed(1)} min`);
  process.stdout.write(`${what}: ${results.join(', ')}\n`);
}

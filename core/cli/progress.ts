/** Prints the progress of a member's operation. */
import type { Progress } from '../services/member/progress.ts';
import { tell } from './output.ts';

export function tellProgress({ step, state, count, faultyProxy }: Progress): void {
  if (state !== undefined) tell(state);
  if (count !== undefined && count.total > 0) tell(`  ${step} ${count.done} of ${count.total}`);
  if (faultyProxy !== undefined) tell(`Proxy ${faultyProxy} sent invalid data, which was not used. Tell the network's operator.`);
}

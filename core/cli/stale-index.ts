/** Warns if a command has printed data from an index that is not up to date. */
import type { Call } from '../services/member/work/member.ts';
import { formatMs, warn } from './output.ts';

const reasons = {
  offline: 'The chain does not answer.',
  busy: 'The chain node is busy or slow.',
  unknown: 'The chain has not answered yet.',
  reading: "The network's history is still being read.",
};

export async function warnIfStale(call: Call): Promise<void> {
  const { state, checkedAtMs } = await call('network.freshness', {});
  if (state === 'current') return;
  const age = checkedAtMs === null ? 'incomplete' : `from ${formatMs(checkedAtMs)}`;
  warn(`${reasons[state]} This output is ${age}.`);
}

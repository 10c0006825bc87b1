/**
 * Implements `vouchsafe queue list|cancel`. Work that a member starts while the network is unreachable is queued, and is sent once the
 * connection is back. These commands show that work, or cancel an entry before it is sent.
 */
import { english } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, formatMs, print } from '../output/output.ts';

export async function listQueue(options: HomeOptions): Promise<void> {
  const entries = await withMember(options, (call) => call('queue.list', {}));
  addEntries('queue list', entries);
  for (const { id, state, kind, sinceMs, title, error } of entries) {
    print(`${id}  ${state.padEnd(7)}  since ${formatMs(sinceMs)}  ${kind}  ${visibleLine(title)}`);
    if (error !== null) print(`  ${visibleLine(english(error.what))}`);
  }
  print(
    entries.length === 0 ? 'Nothing is queued.' : `Queued work is sent when you are online and this runs: ${command('run', options.home)}`,
  );
}

export async function cancelQueued(id: string, options: HomeOptions): Promise<void> {
  const entry = await withMember(options, (call) => call('queue.cancel', { id }));
  addResult('queue cancel', entry);
  print(`The ${entry.kind} is cancelled, and will not be sent.`);
}

/** The jobs and the background work of a member's program. A command that only reads never loads this module. */
import { scheduleNewKeys } from '../ceremony/new-keys.ts';
import type { ChainWatch } from './chain-watch.ts';
import { unfinishedDeletions } from './deletion/records.ts';
import type { Member } from './member.ts';
import { keepMembership } from './membership/upkeep.ts';
import type { OnFault } from './part.ts';

export { goOn } from './agenda/jobs.ts';
export { underWay } from './agenda/under-way.ts';
export { ChainWatch } from './chain-watch.ts';

export async function beginWork(member: Member, chainWatch: ChainWatch, onFault: OnFault): Promise<void> {
  const { participant, agenda } = member;
  // Opening the tables cleans up the dataset folders after a crash. That must finish before any job uses those folders.
  await participant.tables;
  agenda.takeUp((await unfinishedDeletions(participant.documents)).map((id) => ({ kind: 'deletion', id })));
  agenda.begin();
  chainWatch.begin();
  await scheduleNewKeys(participant, (id) => agenda.add({ kind: 'dataset', id })).catch(onFault);
  keepMembership(member, onFault);
}

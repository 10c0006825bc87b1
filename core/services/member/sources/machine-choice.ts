/** Checks what the user chose for a source that connects to a machine, when the source is added or changed. */

import { AppError } from '../../../base/app-error.ts';
import { type Said, say } from '../../../base/sentence.ts';
import type { RequestOf } from '../../../operations/table.ts';
import type { Connections, Machine } from './connections.ts';
import { accessWith } from './machine-access.ts';
import type { StoredMachine } from './stored-sources.ts';

export type MachineChange = Omit<RequestOf<'source.change'>, 'name'>;

/** Returns the settings to store. What `change` leaves out stays as it was. @throws AppError `SOURCE_CHOICE_INVALID` */
export async function machineWith(
  before: Machine & Partial<StoredMachine>,
  change: MachineChange,
  connections: Connections,
): Promise<StoredMachine> {
  const { kind, address } = before;
  const { connectionId, access: given, historyFromMs = before.historyFromMs } = change;
  if (connectionId !== undefined && given !== undefined)
    throw choiceInvalid(say`A tested connection brings its own login.`, say`Give only one of them.`);
  const from = connectionId === undefined ? before : connections.tested(connectionId, address);
  const timeField = change.timeField === null ? undefined : (change.timeField ?? from.timeField);
  const picks = [...new Set(change.picks ?? before.picks)];
  if (kind === 'opcua' && picks.length === 0)
    throw choiceInvalid(say`No value of the OPC UA server is chosen.`, say`Browse the server, and choose at least one value.`);
  if (kind === 'opcua' && timeField !== undefined)
    throw choiceInvalid(say`An OPC UA server sends the time with each value.`, say`Leave out the time field.`);
  if (kind === 'mqtt' && historyFromMs !== undefined)
    throw choiceInvalid(say`A broker keeps no history.`, say`Leave out the start of the history.`);
  if ((change.historyFromMs ?? 0) > Date.now())
    throw choiceInvalid(say`The start of the history lies in the future.`, say`Choose an earlier time.`);
  return { access: await accessWith(kind, from.access, given), picks, timeField, historyFromMs };
}

export function choiceInvalid(what: Said, remedy: Said): AppError {
  return new AppError('SOURCE_CHOICE_INVALID', { what, consequence: 'Nothing was done.', remedy });
}

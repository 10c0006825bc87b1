/** Handles the connection test. It runs in the member's program, whose web proxy can differ from a command's. */
import { testConnection } from '../../network/connection-test.ts';
import type { Handlers, Member } from '../member.ts';

export function connectionHandlers({ participant, closing }: Member): Handlers<'connection.'> {
  return { 'connection.test': () => testConnection(participant.network, { clock: participant.clock, signal: closing }) };
}

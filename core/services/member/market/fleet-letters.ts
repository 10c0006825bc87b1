/** What a maker and its customers have in common: their pseudonym, their sent letter, and the words for a refusal. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { InvitationKey } from '../../../sharing/fleets/invitation.ts';
import type { RefusalCause } from '../../../sharing/fleets/limits.ts';
import type { Mailbox } from '../../../sharing/mailboxes/letter.ts';
import { whileOnline } from '../../../sharing/while-online.ts';
import type { Participant } from '../home/participant.ts';

/** Both sides use their first pseudonym, which is a delegate's only one. */
export const FLEET_PSEUDONYM = 0;

export const mailboxOf = ({ maker, key }: InvitationKey): Mailbox => ({ opener: maker, secret: key });

/** The last letter that enough nodes have taken. `digest` tells whether the state has changed since. */
export const sentSchema = z.strictObject({ serial: z.int(), digest: z.string() }).nullable();

export const digestOf = (content: object): string => hash('sha256', JSON.stringify(content));

export async function hasRole({ chain, applied, keysOf }: Participant, role: number): Promise<boolean> {
  const entity = await whileOnline(() => chain.entity(keysOf(FLEET_PSEUDONYM).account.address), null);
  return ((entity?.roles ?? applied.roles) & role) !== 0;
}

/** Both sides read the same sentence. */
export const refusalTexts: Readonly<Record<RefusalCause, Sentence>> = {
  limit: say`The invitation allows no more machines. The maker can raise the limit, or remove a machine.`,
  removed: say`The maker has removed this machine. Only the maker can admit it again.`,
  'name-taken': say`Another machine has this name. The customer must end one of them, or choose another name.`,
  'not-free': say`The feed has a price, but an invited machine must be free.`,
  'not-sealed': say`The feed is not sealed.`,
  'other-terms': say`The feed has other terms of use than the invitation.`,
  misfit: say`The feed does not fit the template.`,
  unusable: say`The feed cannot be read at the storage nodes, has ended, or belongs to somebody else.`,
};

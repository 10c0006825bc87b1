/**
 * Describes a member's request for a confirmed name, which is a company name that the network's authorities sign for a pseudonym.
 * The view shows each authority's decision, and lists the trades that others will be able to link to the company.
 * These can include the trades of its delegates, the homes that trade for it on unattended computers.
 */
import { type Sentence, say } from '../../../../base/sentence.ts';
import type { NamingView } from '../../../operations/naming.ts';
import type { ErrorView } from '../../../operations/shapes.ts';
import { panelOf } from '../../../rules/authorities/panel.ts';
import type { LocalHome } from '../../home/ports.ts';
import { delegatesIn } from '../delegate-records.ts';
import { type Holder, hasMajority, isFixed, type NameRecord } from './own-name-records.ts';

export async function namingView(home: LocalHome, record: NameRecord, blockingError: ErrorView | null): Promise<NamingView> {
  const { holder, name, reason, decisions, signatures } = record;
  const { members, threshold } = panelOf(home.network, null);
  const state = record.state === 'confirmed' && !hasMajority(home, record) ? 'pending' : record.state;
  return {
    address: holder.address,
    pseudonymIndex: holder.kind === 'pseudonym' ? holder.number : null,
    delegate: holder.kind === 'delegate' ? holder.number : null,
    name,
    state,
    reason,
    isFixed: isFixed(record),
    needed: threshold,
    companies: members.map(({ name, account }) => ({ name, state: account in signatures ? 'confirmed' : (decisions[account] ?? null) })),
    becomesPublic: await revealedBy(home, holder),
    obstacle: state === 'pending' ? blockingError : null,
  };
}

/** Lists what a name makes public. Payments on the chain link a delegate to its funder, and so to that funder's other delegates. */
async function revealedBy({ documents, keysOf, pseudonyms }: LocalHome, { address, number }: Holder): Promise<Sentence[]> {
  const delegates = await delegatesIn(documents);
  const named = delegates.find((delegate) => delegate.address === address);
  const funderIndex = named?.pseudonymIndex ?? number;
  const funder = keysOf(funderIndex).account.address;
  const revealed = [say`All past and future trades, requests and subscriptions of ${address}, including those of unlisted listings.`];
  if (named !== undefined)
    revealed.push(
      say`The account (pseudonym) ${funder} from which this delegate gets its coins, the trades of that account, and the payout address ${named.payout}.`,
    );
  const linked = delegates.filter(
    (other) => other !== named && (other.pseudonymIndex === funderIndex || other.payout === (named?.payout ?? address)),
  );
  for (const { name } of linked)
    revealed.push(say`The trades and subscriptions of the delegate ${name}, because payments link it to this name.`);
  if (pseudonyms.length > 1)
    revealed.push(
      say`Probably your other pseudonyms (accounts) and their trades, because others can compare the times at which the accounts were registered.`,
    );
  return revealed;
}

/**
 * A monthly statement lists a member's trades. This file builds the invoice-like parts of its printed page, which bookkeeping needs: the
 * issuer and the recipient, the number, the dates, and one line for each feed or dataset.
 */

import { isFree } from '../../base/coins.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { EntryView, OwnStatement } from '../../network/operations/statements.ts';
import type { RoleName } from '../../platform/operations/shapes.ts';
import { dayOf } from '../../platform/rules/accounting/rates.ts';
import { type Cell, type Letter, moneyTotal, weiTotal } from './statement-file.ts';

export type Translate = (sentence: Sentence) => string;
/** Names the other party of a trade. */
export type NameOf = (entry: EntryView) => string;

const headings = {
  bought: say`Purchases`,
  sold: say`Sales`,
  'deposit-lost': say`Deposits lost`,
  'deposit-received': say`Deposits received`,
};

export function otherRole({ kind }: EntryView): RoleName {
  return kind === 'bought' || kind === 'deposit-received' ? 'owner' : 'consumer';
}

/** Returns a label such as "Owner 3F2A" for the other party, as the app shows for a member whose name is unknown. */
export function pseudonymOf(entry: EntryView): Sentence {
  const code = entry.other.slice(2, 6).toUpperCase();
  return otherRole(entry) === 'owner' ? say`Owner ${code}` : say`Buyer ${code}`;
}

interface LetterParts extends Pick<Letter, 'sections' | 'closing'> {
  readonly issuer: string;
  readonly recipient: string | null;
}

export function buildLetter(
  { number, month, isOver }: Pick<OwnStatement, 'number' | 'month' | 'isOver'>,
  { issuer, recipient, sections, closing }: LetterParts,
  translate: Translate,
  nowMs: number,
): Letter {
  const field = (label: Sentence, text: string) => ({ label: translate(label), text });
  const lastDay = dayOf(Date.UTC(Number(month.slice(0, 4)), Number(month.slice(5)), 0) / 1000);
  const facts = [
    field(say`Statement number`, number),
    field(say`Date of issue`, dayOf(nowMs / 1000)),
    field(say`Billing month`, `${month}-01 – ${lastDay}`),
  ];
  if (!isOver) facts.push(field(say`Provisional`, translate(say`This month is not over yet.`)));
  return {
    number,
    issuer: field(say`Issued by`, issuer),
    recipient: recipient === null ? null : field(say`Issued to`, recipient),
    facts,
    sections,
    closing,
    tradesHeading: translate(say`Every trade, with costs as negative amounts`),
  };
}

/**
 * Returns one table for each kind of entry, such as purchases and sales.
 * The amounts have no sign, because the table's heading says who pays.
 */
export function sectionsOf(
  entries: readonly EntryView[],
  currency: string | null,
  translate: Translate,
  nameOf: NameOf,
): Letter['sections'] {
  const columns = [say`Description`, say`Other party`, say`Deliveries`, say`Coins`].map((name) => translate(name));
  if (currency !== null) columns.push(currency);
  const amountCells = (trades: readonly EntryView[]): Cell[] => [
    { decimal: String(trades.length) },
    trades.every(({ wei }) => isFree(wei))
      ? { wei: '0', label: translate(say`Free`) }
      : weiTotal(trades.map(({ wei }) => wei.replace('-', ''))),
    ...(currency === null ? [] : [moneyTotal(trades.map(({ money }) => money?.replace('-', '') ?? null))]),
  ];
  const partyOf = (trades: readonly EntryView[]) => {
    const parties = [...new Map(trades.map((entry) => [entry.other, entry])).values()];
    return parties.length > 3 ? translate(say`${parties.length} members`) : parties.map((entry) => nameOf(entry).slice(0, 300)).join(', ');
  };
  return Object.entries(headings).flatMap(([kind, heading]) => {
    const ofKind = entries.filter((entry) => entry.kind === kind);
    if (ofKind.length === 0) return [];
    const lines = [...Map.groupBy(ofKind, ({ listingId, offerId }) => listingId ?? offerId).values()];
    return {
      heading: translate(heading),
      columns,
      rows: lines.map((line) => [descriptionOf(line, translate), partyOf(line), ...amountCells(line)]),
      total: [translate(say`Total`), '', ...amountCells(ofKind)],
    };
  });
}

/** Returns the description of one line: its subject, its dates, and its listing or offer. `entries` are the line's trades, oldest first. */
function descriptionOf(entries: readonly EntryView[], translate: Translate): Cell {
  const first = entries[0] as EntryView;
  const { subject, listingId, offerId, atSeconds } = entries.at(-1) as EntryView;
  const days = [...new Set([dayOf(first.atSeconds), dayOf(atSeconds)])].join(' – ');
  const reference = listingId === null ? say`Offer #${offerId.slice(0, 12)}` : say`Listing ${listingId.slice(0, 10)}`;
  return { title: subject || translate(say`Dataset`), detail: `${days} · ${translate(reference)}` };
}

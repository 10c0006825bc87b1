/** Builds a statement of what members bought and sold in one month. The operator can save this statement as a file. */
import type { TFunction } from 'i18next';
import type { Language } from '../../../core/operations/shapes.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { localeOf } from '../../../electron/language.ts';
import type { SettlementLineView, StatementView } from '../../../electron/views.ts';

export type Month = ResponseOf<'ownNetwork.settlement'>[number];

const amounts = ['bought', 'sold', 'deposits', 'owed', 'paid', 'open'] as const;

/** Formats `2026-03` as "March 2026". */
export function monthName(month: string, language: Language): string {
  return new Intl.DateTimeFormat(localeOf[language], { month: 'long', year: 'numeric', timeZone: 'UTC' }).format(new Date(month));
}

/** Returns the sum of one column, in wei. */
export function totalOf(lines: readonly SettlementLineView[], amount: (typeof amounts)[number]): string {
  return String(lines.reduce((sum, line) => sum + BigInt(line[amount]), 0n));
}

/** `subject` is the name of the network or of a single member. The statement's title includes this name. */
export function statementOf({ month, isOver, lines }: Month, subject: string, t: TFunction): Omit<StatementView, 'language'> {
  return {
    title: t('statement.title', { month, subject: subject.slice(0, 100) }),
    notes: [t('statement.note'), ...(isOver ? [] : [t('running')])],
    columns: [t('member'), t('contact'), ...amounts.map((amount) => t(amount)), t('note')],
    rows: lines.map((line) => [line.name, line.contact, ...amounts.map((amount) => ({ wei: line[amount] })), line.note]),
    total: lines.length > 1 ? [t('total'), '', ...amounts.map((amount) => ({ wei: totalOf(lines, amount) })), ''] : null,
  };
}

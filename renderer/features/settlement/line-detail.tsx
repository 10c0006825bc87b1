/**
 * The detail pane that shows how much one member owes or is owed for one month.
 * This amount is paid outside the network, and the operator can mark it as paid.
 */

import { Check, Undo2 } from 'lucide-react';
import { useState } from 'react';
import type { SettlementLineView } from '../../../core/network/operations/statements.ts';
import { noteLengthMax } from '../../../core/network/rules/settlement.ts';
import { settlementSheet } from '../../../core/program/operations/statement-sheets.ts';
import { call, useAction } from '../../api/client.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Badge,
  Button,
  ConfirmDialog,
  DetailPane,
  ErrorPanel,
  formatTime,
  KeyValueList,
  Notice,
  Row,
  SaveStatement,
  Stack,
  TextField,
} from '../../ui/index.ts';
import { LetterheadButton } from './letterhead.tsx';
import { type Month, monthName } from './statement.ts';
import { useDebt, useSumRows } from './sums.tsx';

interface LineProps {
  readonly networkId: string;
  readonly month: Month;
  readonly line: SettlementLineView;
  readonly onClose: () => void;
}

export function LineDetail({ networkId, month, line, onClose }: LineProps) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const translate = useLocalizedText();
  const debtOf = useDebt();
  const undoing = useAction('ownNetwork.markPaid');
  // The dialog works on a copy of the member's amounts from when it opened.
  // So a trade that ends while the dialog is open is not marked as paid.
  const [asked, setAsked] = useState<SettlementLineView | null>(null);
  const [isUndoing, setUndoing] = useState(false);
  const { applicationId, name, markedAtMs, money, isSettled } = line;
  const { currency } = month;
  const which = { networkId, month: month.month, applicationId };
  const unmarked = { ...which, outside: null };
  const undo = () => (line.note === '' ? undoing.start(unmarked) : setUndoing(true));
  const paid = debtOf({ wei: line.paid, money: money.paid, currency });
  const help = markedAtMs === null || isSettled ? {} : { help: t('openHelp') };
  const rows = [
    ...useSumRows(line, currency),
    { label: t('result'), value: <Result line={line} currency={currency} />, ...help },
    { label: t('contact'), value: line.contact },
  ];
  return (
    <DetailPane
      title={name}
      lead={monthName(month.month, language)}
      badge={<LineState line={line} isDue={month.isOver} />}
      onClose={onClose}
      gap={5}
    >
      <KeyValueList items={rows} />
      {currency !== null && money.owed === null && <Notice kind="warning">{t('noRate', { currency })}</Notice>}
      {markedAtMs !== null && (
        <Notice kind="success" title={t('marked', { amount: paid.amount, time: formatTime(markedAtMs, language) })}>
          {line.note}
        </Notice>
      )}
      <ErrorPanel error={undoing.error} compact />
      <Row wrap>
        {!isSettled && (
          <Button kind="primary" icon={<Check />} onPress={() => setAsked(line)}>
            {t('markAsk')}
          </Button>
        )}
        {markedAtMs !== null && (
          <Button icon={<Undo2 />} busy={undoing.running} onPress={undo}>
            {t('unmark')}
          </Button>
        )}
        <LetterheadButton networkId={networkId} member={line} />
        <SaveStatement statement={async () => settlementSheet(await call('ownNetwork.statement', which), true, translate, Date.now())} />
      </Row>
      {asked !== null && <MarkDialog networkId={networkId} month={month} line={asked} onClose={() => setAsked(null)} />}
      {isUndoing && (
        <UndoDialog note={line.note} onConfirm={() => call('ownNetwork.markPaid', unmarked)} onClose={() => setUndoing(false)} />
      )}
    </DetailPane>
  );
}

function UndoDialog({ note, ...dialog }: { readonly note: string; readonly onConfirm: () => unknown; readonly onClose: () => void }) {
  const t = useTexts('settlement');
  return (
    <ConfirmDialog isOpen danger title={t('unmarkTitle')} confirmLabel={t('unmark')} {...dialog}>
      <p>{t('unmarkText', { note })}</p>
    </ConfirmDialog>
  );
}

function MarkDialog({ networkId, month: { month, currency, isOver }, line, onClose }: LineProps) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const [note, setNote] = useState(line.note);
  const { applicationId, name, money } = line;
  const { side, amount } = useDebt()({ wei: line.open, money: money.open, currency });
  const inMoney = currency !== null && money.owed !== null && { money: { amount: money.owed, currency } };
  const mark = () => call('ownNetwork.markPaid', { networkId, month, applicationId, outside: { paid: line.owed, note, ...inMoney } });
  return (
    <ConfirmDialog isOpen onClose={onClose} title={t('markTitle')} confirmLabel={t('mark')} onConfirm={mark}>
      <Stack gap={4}>
        <p>{t(side === 'gets' ? 'markGets' : 'markPays', { name, amount, month: monthName(month, language) })}</p>
        {!isOver && <Notice>{t('markEarly')}</Notice>}
        <TextField label={t('note')} value={note} onChange={setNote} maxLength={noteLengthMax} help={t('noteHelp')} />
      </Stack>
    </ConfirmDialog>
  );
}

/** Shows the amount that the member still owes or is owed. Once the month is settled, shows the amount that was paid. */
export function Result({ line, currency }: { readonly line: SettlementLineView; readonly currency: string | null }) {
  const t = useTexts('settlement');
  const which = line.isSettled ? 'paid' : 'open';
  const { side, amount } = useDebt()({ wei: line[which], money: line.money[which], currency });
  const keys = line.isSettled ? { pays: 'hasPaid', gets: 'wasPaid' } : { pays: 'owes', gets: 'isOwed' };
  return side === 'even' ? t('even') : t(keys[side], { amount });
}

/** Shows a badge that says whether a member's amount is settled. The badge is amber if the month is over and an amount is still unpaid. */
export function LineState({ line: { isSettled }, isDue }: { readonly line: SettlementLineView; readonly isDue: boolean }) {
  const t = useTexts('settlement');
  return isSettled ? <Badge tone="success">{t('settled')}</Badge> : <Badge tone={isDue ? 'warning' : 'neutral'}>{t('open')}</Badge>;
}

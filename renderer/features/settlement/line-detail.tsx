/**
 * The detail pane that shows how much one member owes or is owed for one month.
 * This amount is paid outside the network, and the operator can mark it as paid.
 */

import { Check } from 'lucide-react';
import { useState } from 'react';
import { noteLengthMax } from '../../../core/sharing/settlement.ts';
import type { SettlementLineView } from '../../../electron/views.ts';
import { useAction } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Amount,
  Badge,
  Button,
  DetailPane,
  ErrorPanel,
  formatCoins,
  formatTime,
  KeyValueList,
  Menu,
  Notice,
  Row,
  SaveStatement,
  Stack,
  TextField,
} from '../../ui/index.ts';
import { type Month, monthName, statementOf } from './statement.ts';

interface LineProps {
  readonly networkId: string;
  readonly month: Month;
  readonly line: SettlementLineView;
  readonly onClose: () => void;
}

export function LineDetail({ networkId, month, line, onClose }: LineProps) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const marking = useAction('ownNetwork.markPaid');
  const [note, setNote] = useState(line.note);
  const { applicationId, name, markedAtMs } = line;
  const isOpen = line.open !== '0';
  const which = { networkId, month: month.month, applicationId };
  const unmark = { id: 'unmark', label: t('unmark'), danger: true, onAction: () => marking.start({ ...which, outside: null }) };
  return (
    <DetailPane
      title={name}
      lead={monthName(month.month, language)}
      badge={<LineState line={line} isDue={month.isOver} />}
      actions={markedAtMs !== null && <Menu label={t('actions')} items={[unmark]} />}
      onClose={onClose}
    >
      <Stack gap={5}>
        <KeyValueList
          items={[
            { label: t('bought'), value: <Amount wei={line.bought} /> },
            { label: t('sold'), value: <Amount wei={line.sold} /> },
            ...(line.deposits === '0' ? [] : [{ label: t('deposits'), value: <Amount wei={line.deposits} />, help: t('depositsHelp') }]),
            { label: t('result'), value: <Result wei={line.owed} /> },
            ...(isOpen && markedAtMs !== null ? [{ label: t('open'), value: <Result wei={line.open} />, help: t('openHelp') }] : []),
            { label: t('contact'), value: line.contact },
          ]}
        />
        {markedAtMs !== null && (
          <Notice
            kind="success"
            title={t('marked', { amount: formatCoins(line.paid.replace('-', ''), language), time: formatTime(markedAtMs, language) })}
          >
            {line.note}
          </Notice>
        )}
        {isOpen && <TextField label={t('note')} value={note} onChange={setNote} maxLength={noteLengthMax} help={t('noteHelp')} />}
        <ErrorPanel error={marking.error} compact />
        <Row wrap>
          {isOpen && (
            <Button
              kind="primary"
              icon={<Check />}
              busy={marking.running}
              onPress={() => marking.start({ ...which, outside: { paid: line.owed, note } })}
            >
              {t('mark')}
            </Button>
          )}
          <SaveStatement statement={statementOf({ ...month, lines: [line] }, name, t)} />
        </Row>
      </Stack>
    </DetailPane>
  );
}

/** Says how much the member owes (negative `wei`) or is owed (positive `wei`). */
export function Result({ wei }: { readonly wei: string }) {
  const t = useTexts('settlement');
  const amount = formatCoins(wei.replace('-', ''), useLanguage());
  return wei === '0' ? t('even') : t(wei.startsWith('-') ? 'owes' : 'isOwed', { amount });
}

/** Shows a badge that says whether a member's amount is settled. The badge is amber if the month is over and an amount is still unpaid. */
export function LineState({ line: { open }, isDue }: { readonly line: SettlementLineView; readonly isDue: boolean }) {
  const t = useTexts('settlement');
  return open === '0' ? <Badge tone="success">{t('settled')}</Badge> : <Badge tone={isDue ? 'warning' : 'neutral'}>{t('open')}</Badge>;
}

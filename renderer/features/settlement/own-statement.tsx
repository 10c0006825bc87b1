/**
 * The button and dialog in which a member views and saves its monthly statement.
 * The statement shows what the member has bought and sold, and the amount to settle in real money outside Vouchsafe.
 */
import { ReceiptText } from 'lucide-react';
import { useState } from 'react';
import type { OwnMonth } from '../../../core/network/operations/statements.ts';
import { ownSheet } from '../../../core/program/operations/statement-sheets.ts';
import { call, useCall } from '../../api/client.ts';
import { useProfile } from '../../app/state.tsx';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  Button,
  Dialog,
  formatTime,
  KeyValueList,
  Notice,
  Query,
  Row,
  SaveStatement,
  Select,
  Stack,
  Text,
  usePersonName,
} from '../../ui/index.ts';
import { monthName } from './statement.ts';
import { Sum, useSumRows } from './sums.tsx';

export function OwnStatementButton() {
  const t = useTexts('settlement');
  const language = useLanguage();
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState<string | null>(null);
  const result = useCall('statement.list', {}, { enabled: isOpen, everyMs: 15_000 });
  const content = (months: readonly OwnMonth[]) => {
    const shown = months.find(({ month }) => month === chosen) ?? months[0];
    if (shown === undefined) return <Text>{t('own.empty')}</Text>;
    const options = months.map(({ month }) => ({ id: month, label: monthName(month, language) }));
    return (
      <Stack gap={4}>
        <Select label={t('month')} value={shown.month} onChange={setChosen} options={options} />
        <MonthSums shown={shown} />
      </Stack>
    );
  };
  return (
    <>
      <Button icon={<ReceiptText />} onPress={() => setOpen(true)}>
        {t('own.open')}
      </Button>
      <Dialog isOpen={isOpen} onClose={() => setOpen(false)} title={t('own.title')} lead={t('own.lead')}>
        <Query result={result}>{content}</Query>
      </Dialog>
    </>
  );
}

function MonthSums({ shown }: { readonly shown: OwnMonth }) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const translate = useLocalizedText();
  const profile = useProfile();
  const nameOf = usePersonName();
  const { month, currency, money, owed, isOver, asOfMs } = shown;
  const result = { label: t('result'), value: <Sum wei={owed} money={money.owed} currency={currency} />, help: t('own.resultHelp') };
  return (
    <>
      {asOfMs !== undefined && <Notice kind="neutral">{t('own.offline', { time: formatTime(asOfMs, language) })}</Notice>}
      <KeyValueList items={[...useSumRows(shown, currency), result]} />
      {currency !== null && money.owed === null && <Notice kind="warning">{t('own.noRate', { currency })}</Notice>}
      {!isOver && <Text tone="quiet">{t('running')}</Text>}
      <Row>
        <SaveStatement
          kind="primary"
          statement={async () =>
            ownSheet(await call('statement.get', { month }), translate, Date.now(), { own: profile?.name, of: nameOf })
          }
        />
      </Row>
    </>
  );
}

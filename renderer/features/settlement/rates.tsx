/**
 * The button and dialog in which an operator sets what the network's coin is worth in a real currency. Each rate applies from a given day,
 * and the monthly statements use these rates. The dialog also lists the existing rates, which can be removed.
 */

import { Banknote, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { readNumber } from '../../../core/dataset/typed/numbers.ts';
import { readTime } from '../../../core/dataset/typed/times.ts';
import { dayOf, dayText, type Rate, type RateChange, type Rates, rateAt, rateFrom } from '../../../core/platform/rules/accounting/rates.ts';
import { call, isProposed, useCall } from '../../api/client.ts';
import { useField } from '../../app/drafts.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { typedDate } from '../../model/figures.ts';
import {
  Badge,
  ButtonRow,
  ConfirmDialog,
  Dialog,
  DialogButton,
  ErrorPanel,
  Form,
  formatMoney,
  IconButton,
  KeyValueList,
  Notice,
  Query,
  Row,
  Select,
  Stack,
  Text,
  TextField,
  toast,
} from '../../ui/index.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { dayName } from './statement.ts';

interface RatesProps {
  readonly networkId: string;
  readonly rates: Rates | null;
}

export function RatesButton({ networkId }: { readonly networkId: string }) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const result = useCall('ownNetwork.rates', { networkId });
  const now = rateAt(result.data, Date.now() / 1000);
  const label = result.data && now ? t('rate.is', { worth: formatMoney(now.value, result.data.currency, language) }) : t('rate.open');
  return (
    <DialogButton label={label} icon={<Banknote />}>
      {(close) => (
        <Dialog isOpen onClose={close} title={t('rate.title')} lead={t('rate.lead')}>
          <Query result={result}>
            {(rates) => (
              <Stack gap={5}>
                {rates !== null && <History networkId={networkId} rates={rates} />}
                <RateForm networkId={networkId} rates={rates} onSaved={close} />
              </Stack>
            )}
          </Query>
        </Dialog>
      )}
    </DialogButton>
  );
}

/**
 * Returns a function that changes a rate.
 * A toast then says whether the change has taken effect, or still needs the approval of the other companies that run the network.
 */
function useRateChange(networkId: string): (change: RateChange) => Promise<void> {
  const t = useTexts('settlement');
  return (change) =>
    call('ownNetwork.changeRate', { networkId, change }).then(
      () => toast({ kind: 'success', text: t('rate.saved') }),
      (error: unknown) => {
        if (!isProposed(error)) throw error;
        toast({ kind: 'info', text: t('rate.proposed') });
      },
    );
}

function History({ networkId, rates }: RatesProps & { readonly rates: Rates }) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const change = useRateChange(networkId);
  const [asked, setAsked] = useState<Rate | null>(null);
  const now = rateAt(rates, Date.now() / 1000);
  const formatRate = ({ from, value }: Rate) => ({ day: dayName(from, language), worth: formatMoney(value, rates.currency, language) });
  const items = rates.history.toReversed().map((rate) => ({
    label: t('rate.since', formatRate(rate)),
    value: (
      <Row>
        {t('rate.is', formatRate(rate))}
        {rate === now && <Badge tone="success">{t('rate.current')}</Badge>}
        <IconButton label={t('rate.removeOf', formatRate(rate))} icon={<Trash2 />} onPress={() => setAsked(rate)} />
      </Row>
    ),
  }));
  return (
    <>
      <KeyValueList items={items} />
      {asked !== null && (
        <ConfirmDialog
          isOpen
          danger
          onClose={() => setAsked(null)}
          title={t('rate.removeTitle')}
          confirmLabel={t('rate.remove')}
          onConfirm={() => change({ from: asked.from, to: null })}
        >
          <p>{t('rate.removeText', formatRate(asked))}</p>
        </ConfirmDialog>
      )}
    </>
  );
}

/** Parses a typed date as a day in UTC. Returns null if it is invalid or includes a time of day, because a rate applies to whole days. */
function parseDay(typed: string): string | null {
  const read = readTime(typed);
  return read.ok && read.value.isDay ? (dayText.safeParse(read.value.written).data ?? null) : null;
}

function RateForm({ networkId, rates, onSaved }: RatesProps & { readonly onSaved: () => void }) {
  const t = useTexts('settlement');
  const language = useLanguage();
  const change = useRateChange(networkId);
  const today = dayOf(Date.now() / 1000);
  const [typed, setTyped] = useField('rate.typed', '');
  const [chosen, setCurrency] = useField('rate.chosen', 'EUR');
  const [typedDay, setDay] = useField(
    'rate.typedDay',
    typedDate(rates === null ? `${today.slice(0, 8)}01` : dayOf(Date.now() / 1000 + 86_400), language),
  );
  const [saving, setSaving] = useState<Error | boolean>(false);
  const currency = rates?.currency ?? chosen;
  const number = readNumber(typed, decimalMarkOf(language));
  const value = number.ok ? rateFrom(number.value) : null;
  const from = parseDay(typedDay);
  const submit = () => {
    if (value === null || from === null || saving === true) return;
    setSaving(true);
    change({ from, to: { value, currency } }).then(onSaved, setSaving);
  };
  const names = new Intl.DisplayNames(language, { type: 'currency' });
  const currencies = Intl.supportedValuesOf('currency').map((id) => ({ id, label: `${id} · ${names.of(id)}` }));
  return (
    <Form onSubmit={submit} gap={4}>
      <TextField
        label={t('rate.value')}
        value={typed}
        onChange={setTyped}
        suffix={currency}
        problem={value === null && typed !== '' ? t('rate.valueInvalid') : null}
        autoFocus
      />
      {rates === null && <Select label={t('rate.currency')} value={currency} onChange={setCurrency} options={currencies} />}
      <TextField
        label={t('rate.from')}
        value={typedDay}
        onChange={setDay}
        help={t('rate.fromHelp')}
        problem={from === null ? t('rate.fromInvalid', { today: typedDate(today, language) }) : null}
      />
      {value !== null && from !== null && (
        <Text strong>{t('rate.meaning', { day: dayName(from, language), worth: formatMoney(value, currency, language) })}</Text>
      )}
      {rates !== null && from !== null && from <= today && <Notice kind="warning">{t('rate.past')}</Notice>}
      <ErrorPanel error={saving instanceof Error ? saving : null} />
      <ButtonRow kind="primary" type="submit" isDisabled={value === null || from === null} busy={saving === true}>
        {t('rate.save')}
      </ButtonRow>
    </Form>
  );
}

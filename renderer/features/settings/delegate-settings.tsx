/**
 * The settings for a profile's delegates. A delegate sells feeds and buys subscriptions unattended, with its own pseudonym and with coins
 * that the profile sets aside for it. It runs on this computer or on another one, a gateway. The user can see each delegate's balance, top
 * it up, end the delegate, or add a gateway.
 */
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { DelegateView } from '../../../core/features/delegates/operations/delegates.ts';
import { useAction, useCall } from '../../api/client.ts';
import { useProfile } from '../../app/state.tsx';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Amount, Button, ConfirmButton, ErrorPanel, formatCoins, Stack, Text } from '../../ui/index.ts';
import { AddGateway } from '../gateways/add-gateway.tsx';
import { GatewayDetails } from '../gateways/gateway-details.tsx';
import { Rows, SettingRow } from './rows.tsx';

export function DelegateSettings({ canAdd }: { readonly canAdd: boolean }) {
  const t = useTexts('gateways');
  const [isAdding, setAdding] = useState(false);
  const localDelegateAddress = useProfile()?.delegate;
  const list = useCall('delegate.list', {});
  const shown = list.data?.filter(({ state, address }) => state !== 'ended' || address === localDelegateAddress) ?? [];
  if (shown.length === 0 && (!canAdd || list.error !== null)) return <ErrorPanel error={list.error} />;
  return (
    <Rows>
      {shown.map((delegate) =>
        delegate.state === 'ended' ? (
          <EndedRow key={delegate.number} />
        ) : (
          <DelegateRow
            key={delegate.number}
            delegate={delegate}
            isHere={delegate.address === localDelegateAddress}
            onChanged={() => list.refetch()}
          />
        ),
      )}
      {canAdd && (
        <SettingRow title={t('title')} help={t('help')}>
          <Button onPress={() => setAdding(true)}>{t('add')}</Button>
          {isAdding && <AddGateway onClose={() => setAdding(false)} />}
        </SettingRow>
      )}
    </Rows>
  );
}

/** The row for this computer's delegate after it has ended. Its data stays readable until the user replaces it with a new delegate. */
function EndedRow() {
  const t = useTexts('settings');
  const queries = useQueryClient();
  const replace = useAction('profile.replaceDelegate');
  return (
    <SettingRow title={t('aside.ended')} help={t('aside.ended.help')}>
      <ConfirmButton
        label={t('aside.again')}
        title={t('aside.again.title')}
        onConfirm={() => replace.run({}).then(() => queries.invalidateQueries())}
        danger
      >
        <p>{t('aside.again.text')}</p>
      </ConfirmButton>
    </SettingRow>
  );
}

interface RowProps {
  readonly delegate: DelegateView;
  readonly isHere: boolean;
  readonly onChanged: () => Promise<unknown>;
}

function DelegateRow({ delegate, isHere, onChanged }: RowProps) {
  const { number, name, balance, workingBalance, obstacle } = delegate;
  const t = useTexts('settings');
  const language = useLanguage();
  const fill = useAction('delegate.change');
  const end = useAction('delegate.end');
  // A failure is in `fill.error`, which the panel below shows.
  const fillUp = () => void fill.run({ number, workingBalance }).then(onChanged, () => undefined);
  return (
    <Stack gap={3}>
      <SettingRow
        title={isHere ? t('aside.here') : t('aside.elsewhere', { name })}
        help={t(isHere ? 'aside.here.help' : 'aside.elsewhere.help')}
      >
        {balance === null ? <Text tone="quiet">{t('balance.unknown')}</Text> : <Amount wei={balance} at="now" />}
        {obstacle !== null && obstacle.code !== 'DELEGATE_ENDED' && balance !== null && BigInt(balance) < BigInt(workingBalance) && (
          <Button busy={fill.running} onPress={fillUp}>
            {t('aside.fill', { amount: formatCoins(workingBalance, language) })}
          </Button>
        )}
        <ConfirmButton
          label={t('aside.end')}
          title={isHere ? t('aside.end.here.title') : t('aside.end.title', { name })}
          onConfirm={() => end.run({ number }).then(onChanged)}
          danger
        >
          <p>{t(isHere ? 'aside.end.here.text' : 'aside.end.text')}</p>
        </ConfirmButton>
      </SettingRow>
      {!isHere && <GatewayDetails delegate={delegate} />}
      <ErrorPanel error={fill.error ?? obstacle} compact />
    </Stack>
  );
}

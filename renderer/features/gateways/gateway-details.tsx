/**
 * Shows the latest deliveries of a gateway, an unattended computer that trades for this profile. They are read from the chain, because the
 * gateway runs elsewhere. A button lets the user ask the operator to confirm a company name for the gateway.
 */
import { useState } from 'react';
import type { DelegateView } from '../../../core/features/delegates/operations/delegates.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Hint, PersonName, Price, Query, Row, Stack, Text, Time } from '../../ui/index.ts';
import { ProtectionButton } from '../protection/protection-button.tsx';
import { GatewayNameDialog } from './gateway-name-dialog.tsx';

export function GatewayDetails({ delegate: { number, state } }: { readonly delegate: DelegateView }) {
  const t = useTexts('gateways');
  // Poll the deliveries, because the trades of another computer cause no event in this profile.
  const deliveries = useCall('delegate.deliveries', { number }, { everyMs: 15_000 });
  const names = useCall('naming.list', {}).data;
  const [isNaming, setNaming] = useState(false);
  if (state === 'starting') return <Text tone="quiet">{t('unfinished')}</Text>;
  const canName = state === 'working' && names?.some(({ delegate, isFixed }) => delegate === number && isFixed) === false;
  return (
    <Stack gap={2}>
      <Query result={deliveries}>
        {(latest) => (
          <>
            <Hint>{t(latest.length === 0 ? 'deliveries.none' : 'deliveries')}</Hint>
            {latest.map(({ offerId, side, partner, price, atSeconds }) => (
              <Row key={offerId} justify="between" wrap>
                <Row wrap>
                  <Time seconds={atSeconds} />
                  <Text tone="quiet">{t(`side.${side}`)}</Text>
                  <PersonName address={partner} />
                </Row>
                <Row wrap>
                  <Price wei={price} />
                  <ProtectionButton trade={{ offerId, side }} size="small" />
                </Row>
              </Row>
            ))}
          </>
        )}
      </Query>
      <Hint>{t('deliveries.invited')}</Hint>
      {canName && (
        <ButtonRow size="small" onPress={() => setNaming(true)}>
          {t('naming')}
        </ButtonRow>
      )}
      {isNaming && <GatewayNameDialog number={number} suggestion={names?.at(-1)?.name ?? ''} onClose={() => setNaming(false)} />}
    </Stack>
  );
}

/**
 * Shows the latest deliveries of a gateway, an unattended computer that trades for this profile. They are read from the chain, because the
 * gateway runs elsewhere. A button lets the user ask the operator to confirm a company name for the gateway.
 */
import { useState } from 'react';
import type { DelegateView } from '../../../core/features/delegates/operations/delegates.ts';
import { call, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ButtonRow, Checkbox, Hint, Notice, PersonName, Price, Query, Row, Stack, Text, TextField, Time } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { ProtectionButton } from '../protection/protection-button.tsx';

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

interface DialogProps {
  readonly number: number;
  readonly suggestion: string;
  readonly onClose: () => void;
}

/**
 * The dialog that asks the network's operator to confirm a public name for a gateway, an unattended computer that trades for this profile.
 * The user must first acknowledge what the name reveals to other members.
 */
function GatewayNameDialog({ number, suggestion, onClose }: DialogProps) {
  const t = useTexts('names');
  const ofGateways = useTexts('gateways');
  const [name, setName] = useState(suggestion);
  const [isUnderstood, setUnderstood] = useState(false);
  const request = async () => void (await call('naming.request', { name, pseudonyms: [], delegates: [number] }));
  const isReady = name.trim() !== '' && isUnderstood;
  return (
    <DecisionDialog title={t('ask.title')} confirmLabel={t('ask.send')} onConfirm={isReady ? request : null} onClose={onClose}>
      <TextField label={t('ask.name')} value={name} onChange={setName} placeholder={t('ask.example')} help={t('ask.help')} autoFocus />
      <Notice kind="warning" title={t('reveals')}>
        {ofGateways('naming.reveals')}
      </Notice>
      <Checkbox isSelected={isUnderstood} onChange={setUnderstood}>
        {t('ask.understood')}
      </Checkbox>
    </DecisionDialog>
  );
}

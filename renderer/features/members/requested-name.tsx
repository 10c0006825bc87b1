/**
 * Members trade under pseudonyms, but can ask to show their company's name to all other members.
 * This card shows such a request to the network's operator, who confirms or refuses the name.
 */
import { useState } from 'react';
import { mixesScripts } from '../../../core/base/company-name.ts';
import type { NamingView } from '../../../core/platform/operations/naming.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Card, ConfirmDialog, ErrorPanel, KeyValueList, Notice, Row, Text } from '../../ui/index.ts';
import { NameState } from '../names/name-state.tsx';
import { Decision } from './decision.tsx';

interface NameProps extends Pick<NamingView, 'name' | 'state'> {
  readonly networkId: string;
  readonly applicationId: string;
}

export function RequestedName({ networkId, applicationId, name, state }: NameProps) {
  const t = useTexts('members');
  const deciding = useAction('ownNetwork.decideName');
  // The member can change the requested name while the operator checks it.
  // So the dialog stores the name at the moment it opens, and the decision applies to that name only.
  const [asked, setAsked] = useState<{ readonly name: string; readonly outcome: 'confirm' | 'refuse' } | null>(null);
  const [firstName] = useState(name);
  const close = () => setAsked(null);
  const decide = (reason: string) => {
    if (asked !== null) deciding.start({ networkId, applicationId, ...asked, reason });
    close();
  };
  return (
    <Card title={t('name.title')} actions={<NameState state={state} />} gap={3}>
      <KeyValueList items={[{ label: t('name.company'), value: <strong>{name}</strong> }]} />
      {state === 'pending' && name !== firstName && <Notice kind="warning">{t('name.changed', { name: firstName })}</Notice>}
      {mixesScripts(name) && <Notice kind="warning">{t('name.mixed')}</Notice>}
      <Text tone="quiet">{t(`name.${state}`)}</Text>
      <ErrorPanel error={deciding.error} compact />
      {state !== 'confirmed' && (
        <Row wrap>
          <Button
            kind={state === 'pending' ? 'primary' : 'secondary'}
            busy={deciding.running}
            onPress={() => setAsked({ name, outcome: 'confirm' })}
          >
            {t('confirmName')}
          </Button>
          {state === 'pending' && <Button onPress={() => setAsked({ name, outcome: 'refuse' })}>{t('refuseName')}</Button>}
        </Row>
      )}
      {asked?.outcome === 'refuse' && <Decision outcome="refuseName" name={asked.name} onClose={close} onDecide={decide} />}
      {asked?.outcome === 'confirm' && (
        <ConfirmDialog isOpen onClose={close} title={t('ask.confirmName')} confirmLabel={t('confirmName')} onConfirm={() => decide('')}>
          <Text strong>{asked.name}</Text>
          <p>{t('ask.confirmName.text')}</p>
        </ConfirmDialog>
      )}
    </Card>
  );
}

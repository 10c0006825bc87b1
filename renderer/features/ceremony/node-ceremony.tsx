/**
 * Shows the progress of a ceremony in which the nodes of the operating companies together make new proving keys.
 * The operator can abandon the ceremony here.
 */
import { type PlanProgress, planStep } from '../../../core/network/rules/nodes/plan-progress.ts';
import { useAction } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Card, ConfirmButton, Notice, Row, Text } from '../../ui/index.ts';

export function NodeCeremony({ networkId, progress }: { readonly networkId: string; readonly progress: PlanProgress }) {
  const t = useTexts('ceremony');
  const localize = useLocalizedText();
  const givingUp = useAction('ownNetwork.giveUpCeremony');
  return (
    <Card title={t('nodes')} gap={3}>
      <Text>{localize(planStep(progress))}</Text>
      {progress.error !== null && (
        <Notice kind="warning" title={t('nodes.delayed')}>
          {localize(progress.error)}
        </Notice>
      )}
      <Text tone="quiet">{t('nodes.text')}</Text>
      <Row>
        <ConfirmButton label={t('giveUp')} title={t('giveUp')} danger onConfirm={() => givingUp.run({ networkId })}>
          {t('giveUp.text')}
        </ConfirmButton>
      </Row>
    </Card>
  );
}

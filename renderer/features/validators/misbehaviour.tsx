/** Shows an operator which validators have provably broken the rules of the consensus protocol. The proofs are recorded on the chain. */
import { useLocation } from 'wouter';
import type { MisbehaviourView, ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Count, Notice, Query, Section, Stack, Text } from '../../ui/index.ts';
import { ShortTable } from '../network/short-table.tsx';
import { useMemberName } from './member-name.ts';

export interface MisbehaviourProps {
  readonly networkId: string;
  readonly groups: ValidatorsView['groups'];
  readonly onReplace: (key: string) => void;
}

/** Shows the proofs, newest first. If an accused validator is still in a group, a button lets the operator replace that validator. */
export function Misbehaviour({ networkId, groups, onReplace }: MisbehaviourProps) {
  const t = useTexts('network');
  const nameOf = useMemberName(groups);
  const [, navigate] = useLocation();
  const records = useCall('ownNetwork.misbehaviour', { networkId }, { everyMs: 10_000 });
  const members = new Set(groups.flat().map(({ key }) => key));
  if (records.isPending || records.data?.length === 0) return null;
  return (
    <Section title={t('misbehaviour')} lead={t('misbehaviourLead')}>
      <Query result={records}>
        {(found) => {
          const present = [...new Set(found.map(({ accused }) => accused))].filter((key) => members.has(key));
          return (
            <Stack gap={4}>
              {present.map((key) => (
                <Notice
                  key={key}
                  kind="danger"
                  title={t('brokeRules', { member: nameOf(key) })}
                  action={
                    <Button size="small" onPress={() => onReplace(key)}>
                      {t('replaceMember')}
                    </Button>
                  }
                >
                  {t('brokeRulesText')}
                </Notice>
              ))}
              {present.length === 0 && <Text tone="quiet">{t('misbehaviourGone')}</Text>}
              <ShortTable
                label={t('misbehaviour')}
                rows={found.toReversed()}
                rowKey={({ transactionHash }) => transactionHash}
                onOpen={({ blockNumber }) => navigate(`/advanced/blocks/${blockNumber}`)}
                columns={[
                  {
                    header: t('member'),
                    width: '1fr',
                    cell: ({ accused }: MisbehaviourView) =>
                      members.has(accused) ? nameOf(accused) : t('formerMember', { key: nameOf(accused) }),
                  },
                  { header: t('misbehaviourKind'), width: '1fr', cell: ({ kind }: MisbehaviourView) => t(`misbehaviour.${kind}`) },
                  {
                    header: t('misbehaviourHeight'),
                    width: '6rem',
                    align: 'end',
                    secondary: true,
                    cell: ({ height }: MisbehaviourView) => <Count value={height} />,
                  },
                  {
                    header: t('misbehaviourBlock'),
                    width: '8rem',
                    align: 'end',
                    cell: ({ blockNumber }: MisbehaviourView) => <Count value={blockNumber} />,
                  },
                ]}
              />
            </Stack>
          );
        }}
      </Query>
    </Section>
  );
}

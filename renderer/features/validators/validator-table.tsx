/** Lists every validator of a network with its group, its company, its state and the last block that it has signed. */
import { useState } from 'react';
import type { ValidatorsView } from '../../../core/network/operations/operator-views.ts';
import type { JoinedValidatorView } from '../../../electron/views.ts';
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Count, ErrorPanel, Hint, Stack } from '../../ui/index.ts';
import { ServiceBadge } from '../network/service-badge.tsx';
import { ShortTable } from '../network/short-table.tsx';
import type { WantedChange } from './change-validators.tsx';
import { Member } from './member.tsx';
import { useMemberName } from './member-name.ts';

interface ValidatorTableProps {
  readonly networkId: string;
  readonly seen: ValidatorsView;
  /** The validators that run on this computer in processes of their own. */
  readonly joined: readonly JoinedValidatorView[];
  readonly isGroupStopped: (group: number) => boolean;
  readonly onChange: (change: WantedChange) => void;
}

export function ValidatorTable({ networkId, seen, joined, isGroupStopped, onChange }: ValidatorTableProps) {
  const t = useTexts('network');
  const nameOf = useMemberName(seen.groups);
  const signed = useCall('ownNetwork.lastSigned', { networkId }, { everyMs: 2_000 });
  const [openedKey, setOpenedKey] = useState<string | null>(null);
  const rows = seen.groups.flatMap((members, group) =>
    members.map((member) => {
      const own = joined.find(({ listed }) => listed.key === member.key);
      const isStopped = member.state === 'unreachable' && (own === undefined ? isGroupStopped(group) : own.state === 'stopped');
      const name = own === undefined ? nameOf(member.key) : t('addedHere', { name: nameOf(member.key) });
      const unsigned = signed.isSuccess && member.state === 'running' ? t('notNeeded') : '–';
      return { ...member, name, group, isStopped, lastSigned: signed.data?.[member.key], unsigned };
    }),
  );
  const opened = rows.find(({ key }) => key === openedKey);
  return (
    <Stack gap={2}>
      <ShortTable
        label={t('validators')}
        rows={rows}
        rowKey={({ key }) => key}
        onOpen={({ key }) => setOpenedKey(key)}
        selected={openedKey}
        columns={[
          { header: t('member'), width: '1.4fr', cell: ({ name }) => name },
          { header: t('group'), width: '3rem', secondary: true, cell: ({ group }) => group + 1 },
          { header: t('company'), secondary: true, cell: ({ company }) => company ?? t('unknownNow') },
          {
            header: t('state'),
            width: '9.5rem',
            cell: ({ state, isStopped, isConfirmed }) => <ServiceBadge state={isStopped ? 'stopped' : state} isConfirmed={isConfirmed} />,
          },
          {
            header: t('lastSigned'),
            width: '7rem',
            align: 'end',
            cell: ({ lastSigned, unsigned }) => (lastSigned === undefined ? unsigned : <Count value={lastSigned} />),
          },
        ]}
      />
      <Hint>{t('lastSignedHelp', { block: seen.height })}</Hint>
      <ErrorPanel error={signed.error} compact />
      {opened !== undefined && (
        <Member
          member={opened}
          isStopped={opened.isStopped}
          seen={seen}
          onChange={(change) => {
            setOpenedKey(null);
            onChange(change);
          }}
          onClose={() => setOpenedKey(null)}
        />
      )}
    </Stack>
  );
}

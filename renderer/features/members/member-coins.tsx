/** Shows an operator a member's balance, and the coins that the network's treasury has sent to it. */
import { useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Amount, KeyValueList, Query, Stack, Time } from '../../ui/index.ts';
import { ShortTable } from '../network/short-table.tsx';

export function MemberCoins({ networkId, applicationId }: { readonly networkId: string; readonly applicationId: string }) {
  const t = useTexts('members');
  const coins = useCall('ownNetwork.memberCoins', { networkId, applicationId }, { everyMs: 10_000 });
  return (
    <Query result={coins}>
      {({ balance, sent, payments }) => (
        <Stack gap={3}>
          <KeyValueList
            items={[
              { label: t('coins.balance'), value: <Amount wei={balance} />, help: t('coins.balanceHelp') },
              { label: t('coins.sent'), value: <Amount wei={sent} />, help: t('coins.sentHelp') },
            ]}
          />
          {payments.length > 0 && (
            <ShortTable
              label={t('coins.sent')}
              rows={payments}
              rowKey={(payment) => String(payments.indexOf(payment))}
              columns={[
                { header: t('coins.time'), cell: ({ atSeconds }) => <Time seconds={atSeconds} /> },
                { header: t('ask.send.amount'), align: 'end', cell: ({ wei }) => <Amount wei={wei} /> },
              ]}
            />
          )}
        </Stack>
      )}
    </Query>
  );
}

/** Shows the operator how much each member stores, and frees the storage of revoked members. */
import { useState } from 'react';
import { useAction, useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, Card, ConfirmDialog, DataTable, ErrorPanel, formatBytes, Text, TitleCell, toast } from '../../ui/index.ts';
import styles from './storage.module.css';

export function MemberUsage({ networkId }: { readonly networkId: string }) {
  const t = useTexts('storage');
  const language = useLanguage();
  const usage = useCall('ownNetwork.memberUsage', { networkId }, { everyMs: 15_000 });
  const freeing = useAction('ownNetwork.freeStorage');
  const [isAsking, setAsking] = useState(false);
  const freeable = usage.data?.filter(({ isRevoked, isFreed }) => isRevoked && !isFreed) ?? [];
  const free = async () => {
    const { waiting } = await freeing.run({ networkId });
    toast(waiting > 0 ? { kind: 'info', text: t('usage.waiting') } : { kind: 'success', text: t('usage.started') });
  };
  const button = (
    <Button size="small" onPress={() => setAsking(true)}>
      {t('usage.free')}
    </Button>
  );
  return (
    <Card title={t('usage.title')} actions={freeable.length > 0 && button}>
      <ErrorPanel error={usage.error} compact />
      {usage.data && (
        <div className={styles.members}>
          <DataTable
            label={t('usage.title')}
            rows={usage.data}
            rowKey={({ applicationId, name }) => applicationId ?? name}
            empty={<Text tone="quiet">{t('usage.empty')}</Text>}
            columns={[
              {
                header: t('usage.member'),
                width: '3fr',
                cell: ({ name, isRevoked, isFreed }) => (
                  <TitleCell title={name}>{isRevoked && t(isFreed ? 'usage.freed' : 'usage.revoked')}</TitleCell>
                ),
              },
              { header: t('usage.pseudonyms'), align: 'end', secondary: true, cell: ({ pseudonyms }) => pseudonyms },
              { header: t('usage.bytes'), width: '8rem', align: 'end', cell: ({ bytes }) => formatBytes(bytes, language) },
            ]}
          />
        </div>
      )}
      <ConfirmDialog
        isOpen={isAsking}
        danger
        onClose={() => setAsking(false)}
        title={t('usage.freeTitle')}
        confirmLabel={t('usage.confirm')}
        onConfirm={free}
      >
        <p>{t('usage.freeText', { names: freeable.map(({ name }) => name).join(', ') })}</p>
      </ConfirmDialog>
    </Card>
  );
}

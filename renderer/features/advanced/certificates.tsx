/**
 * Lets the operator renew the TLS certificates of a network that other computers connect to.
 * This section is not used for a network that runs as a node, because a node's certificate is replaced together with its address.
 */
import { useState } from 'react';
import { useAction, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ConfirmButton, ErrorPanel, Notice, Row, Section, Text } from '../../ui/index.ts';

export function Certificates({ networkId }: { readonly networkId: string }) {
  const t = useTexts('certificates');
  const reach = useCall('ownNetwork.file', { networkId }).data?.reach;
  const renewing = useAction('ownNetwork.renewCertificates');
  const [unswitched, setUnswitched] = useState<readonly string[] | null>(null);
  if (!reach) return null;
  const renew = () => {
    setUnswitched(null);
    renewing.start({ networkId }, (renewal) => setUnswitched(renewal.unswitched));
  };
  return (
    <Section title={t('title')} lead={t('lead')} gap={3}>
      <Row>
        <ConfirmButton label={t('renew')} busy={renewing.running} title={t('renew')} onConfirm={renew}>
          <Text>{t('lead')}</Text>
        </ConfirmButton>
      </Row>
      <ErrorPanel error={renewing.error} compact />
      {unswitched !== null && <Notice kind={unswitched.length === 0 ? 'success' : 'info'}>{t('done')}</Notice>}
      {unswitched !== null && unswitched.length > 0 && <Notice kind="warning">{t('unswitched', { urls: unswitched.join(', ') })}</Notice>}
    </Section>
  );
}

/**
 * Shows an operator the company's own address, with a button to copy it for the other companies that run the network.
 * It also names the ports to open in the firewall. `children` are extra buttons.
 */
import { Check, Copy } from 'lucide-react';
import type { ReactNode } from 'react';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, ErrorPanel, Hint, Row, Stack } from '../../ui/index.ts';
import styles from '../members/members.module.css';

interface AddressProps {
  readonly address: string;
  readonly validatorPort?: number;
  readonly children?: ReactNode;
}

export function OwnAddress({ address, validatorPort, children }: AddressProps) {
  const t = useTexts('authorities');
  const copying = useAction('app.copy');
  const port = new URL(address).port || 443;
  return (
    <Stack gap={3}>
      <p className={styles.message}>{address}</p>
      <Row wrap>
        <Button icon={copying.value ? <Check /> : <Copy />} onPress={() => copying.start({ text: address })}>
          {t('unjoined.copy')}
        </Button>
        {children}
      </Row>
      <ErrorPanel error={copying.error} compact />
      <Hint>{t(validatorPort === undefined ? 'unjoined.port' : 'unjoined.ports', { port, validatorPort: String(validatorPort) })}</Hint>
    </Stack>
  );
}

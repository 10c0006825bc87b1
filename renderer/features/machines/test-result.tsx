/**
 * Shows the result of a failed connection test to a machine: which steps succeeded, and what to do about the step that failed.
 * If the server's certificate is unknown, the user can inspect it and choose to trust it.
 */
import { type CertificateView, type ConnectionView, connectionSteps } from '../../../core/features/sources/operations/machines.ts';
import { useAction } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import {
  ButtonRow,
  Card,
  ErrorPanel,
  KeyValueList,
  Notice,
  ProgressList,
  type ProgressStep,
  Stack,
  Text,
  Time,
  toast,
  toastError,
} from '../../ui/index.ts';
import styles from './machines.module.css';

/** Scrolls the result into view, because it may be below the edge of a small window. */
const reveal = (element: HTMLElement | null) => void element?.scrollIntoView({ block: 'nearest' });

interface ResultProps {
  readonly connection: ConnectionView;
  readonly failure: NonNullable<ConnectionView['failure']>;
  /** The user has confirmed a certificate of this server before. */
  readonly isKnown: boolean;
  readonly onTrust: (fingerprint: string) => void;
}

export function TestResult({ connection: { address, toConfirm, own }, failure: { step, error }, isKnown, onTrust }: ResultProps) {
  const t = useTexts('machines');
  const localize = useLocalizedText();
  const failedAt = connectionSteps.indexOf(step);
  const steps = connectionSteps
    .map((id, index): ProgressStep => {
      const state = index < failedAt ? 'done' : index === failedAt && toConfirm === null ? 'failed' : 'waiting';
      return { id, label: t(`step.${id}`), state };
    })
    .filter(({ id }) => id !== 'certificate' || id === step || !address.startsWith('mqtt://'));
  return (
    <div ref={reveal} className={styles.result}>
      <Card title={t('result')}>
        <div className={styles.test}>
          <ProgressList label={t('steps')} steps={steps} />
          {toConfirm === null ? (
            <Stack gap={4}>
              <ErrorPanel error={error} compact />
              {own !== null && step === 'certificate' && <OwnCertificate own={own} />}
            </Stack>
          ) : (
            <Stack gap={4}>
              <div role="alert">
                <Notice kind={isKnown ? 'danger' : 'warning'} title={localize(error.what)}>
                  {localize(error.remedy)}
                </Notice>
              </div>
              <Certificate certificate={toConfirm} />
              <ButtonRow justify="end" kind="primary" onPress={() => onTrust(toConfirm.fingerprint)}>
                {t('trust')}
              </ButtonRow>
            </Stack>
          )}
        </div>
      </Card>
    </div>
  );
}

/** Shows a fingerprint as colon-separated bytes, as servers and OpenSSL do. A line can break only between groups of eight bytes. */
function Fingerprint({ fingerprint }: { readonly fingerprint: string }) {
  const groups = fingerprint.toUpperCase().match(/.{16}/g) ?? [];
  return <span className={styles.fingerprint}>{groups.map((group) => group.replaceAll(/..(?!$)/g, '$&:')).join(' ')}</span>;
}

function Certificate({ certificate: { subject, issuer, untilMs, fingerprint } }: { readonly certificate: CertificateView }) {
  const t = useTexts('machines');
  return (
    <KeyValueList
      items={[
        { label: t('fingerprint'), value: <Fingerprint fingerprint={fingerprint} /> },
        { label: t('subject'), value: subject },
        { label: t('issuer'), value: issuer === subject ? t('issuer.self') : issuer },
        { label: t('until'), value: <Time ms={untilMs} /> },
      ]}
    />
  );
}

function OwnCertificate({ own }: { readonly own: CertificateView }) {
  const t = useTexts('machines');
  const saving = useAction('source.certificate');
  const save = () => saving.run({}).then((saved) => saved !== null && toast({ text: t('own.saved'), kind: 'success' }), toastError);
  return (
    <Stack gap={2}>
      <Text>{t('own')}</Text>
      <KeyValueList items={[{ label: t('fingerprint'), value: <Fingerprint fingerprint={own.fingerprint} /> }]} />
      <ButtonRow busy={saving.running} onPress={() => void save()}>
        {t('own.save')}
      </ButtonRow>
    </Stack>
  );
}

/**
 * Lets an owner save the invitation file for a share, which gives data to one partner.
 * After saving, it shows where the file is, and a ready-made e-mail text to send with it.
 */

import { skipToken, useQuery, useQueryClient } from '@tanstack/react-query';
import { Check, Copy, FileDown, FolderOpen } from 'lucide-react';
import type { ShareView } from '../../../core/features/shares/operations/shares.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { call, useAction } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ButtonRow, ErrorPanel, Row, Section, Stack, toastError } from '../../ui/index.ts';
import styles from '../members/members.module.css';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { useQueue } from '../queue/use-queue.ts';
import { refOf } from './facts.tsx';
import { useSenderField } from './sender-field.tsx';

type Saved = NonNullable<ResponseOf<'share.save'>>;

const keyOf = ({ shareId }: ShareView) => ['saved invitation', shareId];

/**
 * Returns a function that remembers a saved invitation's path and e-mail text.
 * They are kept in the query cache, which is cleared when the app locks.
 */
export function useRememberSaved(): (saved: Saved) => Promise<void> {
  const queries = useQueryClient();
  return async (saved) => {
    queries.setQueryData(keyOf(saved), saved);
    await Promise.all(['share.list', 'share.networkCodes'].map((name) => queries.invalidateQueries({ queryKey: [name] })));
  };
}

export function InvitationMail({ share }: { readonly share: ShareView }) {
  const t = useTexts('shares');
  const remember = useRememberSaved();
  const saving = useAction('share.save');
  const sender = useSenderField();
  const isFirst = useQueue().entries.some((entry) => entry.share?.shareId === share.shareId);
  const { data: saved } = useQuery<Saved>({ queryKey: keyOf(share), queryFn: skipToken });
  if (saved !== undefined) return <Mail saved={saved} />;
  const save = async () => {
    const again = await saving.run({ ...refOf(share), from: sender.from }).catch(() => null); // the panel below shows the error
    if (again !== null) await remember(again);
  };
  return (
    <Stack gap={2}>
      {sender.field}
      <ButtonRow kind={isFirst ? 'primary' : 'secondary'} icon={<FileDown />} busy={saving.running} onPress={() => void save()}>
        {t(isFirst ? 'save' : 'save.again')}
      </ButtonRow>
      <ErrorPanel error={saving.error} compact />
    </Stack>
  );
}

function Mail({ saved: { path, mail } }: { readonly saved: Saved }) {
  const t = useTexts('shares');
  const localize = useLocalizedText();
  const copying = useAction('app.copy');
  const text = [mail.subject, ...mail.body].map(localize).join('\n\n');
  return (
    <Section title={t('send')} gap={2}>
      <p role="status" className={styles.saved}>
        {t('send.text', { path })}
      </p>
      <Row wrap>
        <Button icon={copying.value ? <Check /> : <Copy />} onPress={() => copying.start({ text })}>
          {t(copying.value ? 'mail.copied' : 'mail.copy')}
        </Button>
        <Button icon={<FolderOpen />} onPress={() => void call('file.show', { path }).catch(toastError)}>
          {t('file.show')}
        </Button>
      </Row>
      <ErrorPanel error={copying.error} compact />
      <Disclosure title={t('mail')}>
        <p className={styles.message}>{text}</p>
      </Disclosure>
    </Section>
  );
}

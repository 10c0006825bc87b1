/**
 * The actions for received data, in its pane's menu and in its row's context menu.
 * Deleting needs a confirmation, and is possible only after the trade has ended.
 */
import { FileDown, Trash2 } from 'lucide-react';
import { useState } from 'react';
import type { ReceivedView } from '../../../core/trade/operations/purchases.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ConfirmDialog, Dialog, Menu, type MenuEntry, Stack, Text, toast } from '../../ui/index.ts';
import { receivedName } from './received-name.ts';
import { OriginWarnings } from './received-origin.tsx';
import { useSaving } from './saving.tsx';

export function ReceivedMenu({ received, onDeleted }: { readonly received: ReceivedView; readonly onDeleted: () => void }) {
  const t = useTexts('deleting');
  const actions = useReceivedActions(onDeleted);
  // The pane has a button of its own for saving.
  const items = actions.of(received).filter(({ id }) => id !== 'save');
  return (
    <>
      <Menu label={t('more')} items={items} />
      {actions.dialog}
    </>
  );
}

/** The caller must render `dialog`. */
export function useReceivedActions(onDeleted?: () => void) {
  const t = useTexts('deleting');
  const ofReceived = useTexts('received');
  const [open, setOpen] = useState<{ readonly kind: 'save' | 'delete'; readonly received: ReceivedView } | null>(null);
  const of = (received: ReceivedView): MenuEntry[] => {
    const notYet = received.state === 'ended' ? {} : { isDisabled: true, detail: t('received.not-yet') };
    const opener = (kind: 'save' | 'delete') => () => setOpen({ kind, received });
    return [
      { id: 'save', label: ofReceived('save'), icon: <FileDown />, onAction: opener('save') },
      { id: 'delete', label: t('received.delete'), icon: <Trash2 />, danger: true, ...notYet, onAction: opener('delete') },
    ];
  };
  const props = open && { received: open.received, onClose: () => setOpen(null) };
  return { of, dialog: props && (open.kind === 'save' ? <SaveDialog {...props} /> : <DeleteDialog {...props} onDeleted={onDeleted} />) };
}

interface DialogProps {
  readonly received: ReceivedView;
  readonly onClose: () => void;
}

function SaveDialog({ received, onClose }: DialogProps) {
  const t = useTexts('received');
  const { menu, status } = useSaving(received);
  return (
    <Dialog isOpen onClose={onClose} title={receivedName(received)} footer={menu}>
      <Stack gap={3}>
        <Text tone="quiet">{t('saveLead')}</Text>
        <OriginWarnings offerId={received.offerId} />
        {status}
      </Stack>
    </Dialog>
  );
}

function DeleteDialog({ received, onClose, onDeleted }: DialogProps & { readonly onDeleted: (() => void) | undefined }) {
  const t = useTexts('deleting');
  const deleting = useAction('received.delete');
  const name = receivedName(received);
  const confirm = async () => {
    await deleting.run({ offerId: received.offerId });
    toast({ text: t('received.done', { name }) });
    onDeleted?.();
  };
  return (
    <ConfirmDialog isOpen onClose={onClose} title={t('ask.title', { name })} confirmLabel={t('delete')} danger onConfirm={confirm}>
      {t('received.text')}
    </ConfirmDialog>
  );
}

/**
 * The actions for received data, in its pane's menu and in its row's context menu.
 * Deleting needs a confirmation, and is possible only after the trade has ended.
 */
import { FileDown, Pencil, Tags, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { receivedName } from '../../../core/features/listings/operations/listings.ts';
import type { ReceivedView } from '../../../core/trade/operations/purchases.ts';
import { useAction } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { ConfirmDialog, Dialog, DialogButtons, ErrorPanel, Form, Menu, type MenuEntry, Text, TextField, toast } from '../../ui/index.ts';
import { TagChoice } from '../datasets/dataset-tags.tsx';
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
  const ofLibrary = useTexts('library');
  const [open, setOpen] = useState<{ readonly kind: keyof typeof dialogs; readonly received: ReceivedView } | null>(null);
  const of = (received: ReceivedView): MenuEntry[] => {
    const notYet = received.state === 'ended' ? {} : { isDisabled: true, detail: t('received.not-yet') };
    const opener = (kind: keyof typeof dialogs) => () => setOpen({ kind, received });
    return [
      { id: 'save', label: ofReceived('save'), icon: <FileDown />, onAction: opener('save') },
      { label: t('rename'), icon: <Pencil />, onAction: opener('rename') },
      { label: ofLibrary('tags'), icon: <Tags />, onAction: opener('tags') },
      { label: t('received.delete'), icon: <Trash2 />, danger: true, ...notYet, onAction: opener('delete') },
    ];
  };
  const Open = open && dialogs[open.kind];
  return { of, dialog: Open && <Open received={open.received} onClose={() => setOpen(null)} onDeleted={onDeleted} /> };
}

const dialogs = { save: SaveDialog, rename: RenameDialog, tags: TagDialog, delete: DeleteDialog };

interface DialogProps {
  readonly received: ReceivedView;
  readonly onClose: () => void;
}

function RenameDialog({ received, onClose }: DialogProps) {
  const t = useTexts('deleting');
  const ofReceived = useTexts('received');
  const labelling = useAction('received.label');
  const [title, setTitle] = useState(receivedName(received));
  const save = () => void labelling.run({ offerId: received.offerId, title }).then(onClose, () => undefined); // the panel shows the error
  const footer = (
    <DialogButtons onCancel={onClose} busy={labelling.running} isDisabled={title.trim() === ''} onPress={save}>
      {t('rename')}
    </DialogButtons>
  );
  return (
    <Dialog isOpen onClose={onClose} title={ofReceived('rename.title')} size="small" footer={footer}>
      <Form onSubmit={save}>
        <TextField label={t('name')} value={title} onChange={setTitle} help={ofReceived('rename.help')} autoFocus />
      </Form>
      <ErrorPanel error={labelling.error} compact />
    </Dialog>
  );
}

function TagDialog({ received, onClose }: DialogProps) {
  const labelling = useAction('received.label');
  const { offerId, tags = [] } = received;
  const datasets = [{ name: receivedName(received), tags }];
  return (
    <TagChoice datasets={datasets} inUse="received.tags" onSave={(change) => labelling.run({ offerId, ...change })} onClose={onClose} />
  );
}

function SaveDialog({ received, onClose }: DialogProps) {
  const t = useTexts('received');
  const { menu, status } = useSaving(received);
  return (
    <Dialog isOpen onClose={onClose} title={receivedName(received)} footer={menu} gap={3}>
      <Text tone="quiet">{t('saveLead')}</Text>
      <OriginWarnings offerId={received.offerId} />
      {status}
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

/** The common dialog for a plan: a proposal to add, remove or move the nodes that run a network. */
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog, toast } from '../../ui/index.ts';
import { RevealedError } from '../catalogue/decision-dialog.tsx';

interface PlanProps {
  readonly title: string;
  /** Submits the proposal and resolves to it, or to null if nothing would change. Pass null to disable the button. */
  readonly onPropose: (() => Promise<object | null>) | null;
  readonly onClose: () => void;
  readonly isDanger?: boolean;
  /** True if one company runs the network, so the change needs no approval from others. */
  readonly isAlone?: boolean;
  readonly children: ReactNode;
}

export function PlanDialog({ title, onPropose, onClose, isDanger = false, isAlone = false, children }: PlanProps) {
  const t = useTexts('authorities');
  const propose = async () => {
    const outcome = await onPropose?.();
    const started = isAlone ? 'started' : 'proposed';
    toast({ text: t(outcome ? started : 'unchanged') });
    onClose();
  };
  const { mutate, isPending, error } = useMutation({ mutationFn: propose });
  const footer = (
    <>
      <Button onPress={onClose}>{t(isPending ? 'close' : 'cancel')}</Button>
      <Button kind={isDanger ? 'danger' : 'primary'} busy={isPending} isDisabled={onPropose === null} onPress={() => mutate()}>
        {t(isAlone ? 'apply' : 'propose')}
      </Button>
    </>
  );
  return (
    <Dialog isOpen isDismissable={false} onClose={onClose} title={title} footer={footer} gap={4}>
      {children}
      <RevealedError error={error} />
    </Dialog>
  );
}

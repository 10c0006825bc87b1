/**
 * The common dialog for a plan: a proposal to add, remove or move the nodes that run a network.
 * If the change would lock out members who use an older version of Vouchsafe, the backend refuses it at first.
 * The dialog then shows that warning, and the operator can confirm it and submit again.
 */
import { useMutation } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { errorViewOf } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, Checkbox, Dialog, ErrorPanel, Notice, Stack, toast } from '../../ui/index.ts';
import { reveal } from '../catalogue/decision-dialog.tsx';

interface PlanProps {
  readonly title: string;
  /** Submits the proposal and resolves to it, or to null if nothing would change. Pass null to disable the button. */
  readonly onPropose: ((locksOutOlderMembers: boolean) => Promise<object | null>) | null;
  readonly onClose: () => void;
  readonly isDanger?: boolean;
  /** True if one company runs the network, so the change needs no approval from others. */
  readonly isAlone?: boolean;
  readonly children: ReactNode;
}

export function PlanDialog({ title, onPropose, onClose, isDanger = false, isAlone = false, children }: PlanProps) {
  const t = useTexts('authorities');
  const localize = useLocalizedText();
  const [warning, setWarning] = useState<string | null>(null);
  const [isConfirmed, setConfirmed] = useState(false);
  const propose = async () => {
    try {
      const outcome = await onPropose?.(isConfirmed);
      const started = isAlone ? 'started' : 'proposed';
      toast({ text: t(outcome ? started : 'unchanged') });
      onClose();
    } catch (error) {
      const { code, what } = errorViewOf(error);
      if (code !== 'PLAN_NEEDS_CONFIRMATION') throw error;
      setWarning(localize(what));
    }
  };
  const { mutate, isPending, error } = useMutation({ mutationFn: propose });
  const isDisabled = onPropose === null || (warning !== null && !isConfirmed);
  const footer = (
    <>
      <Button onPress={onClose}>{t(isPending ? 'close' : 'cancel')}</Button>
      <Button kind={isDanger ? 'danger' : 'primary'} busy={isPending} isDisabled={isDisabled} onPress={() => mutate()}>
        {t(isAlone ? 'apply' : 'propose')}
      </Button>
    </>
  );
  return (
    <Dialog isOpen isDismissable={false} onClose={onClose} title={title} footer={footer}>
      <Stack gap={4}>
        {children}
        {warning !== null && (
          <div ref={reveal} role="alert">
            <Stack gap={3}>
              <Notice kind="warning">{warning}</Notice>
              <Checkbox isSelected={isConfirmed} onChange={setConfirmed}>
                {t('lockOut')}
              </Checkbox>
            </Stack>
          </div>
        )}
        {error !== null && (
          <div ref={reveal}>
            <ErrorPanel error={error} compact />
          </div>
        )}
      </Stack>
    </Dialog>
  );
}

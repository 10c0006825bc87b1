/** A confirmation dialog that is large enough for a form or a long text. */

import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Dialog, DialogButtons, ErrorPanel } from '../../ui/index.ts';

interface DecisionProps {
  readonly title: string;
  readonly size?: 'medium' | 'large';
  readonly confirmLabel: string;
  /**
   * Runs when the user confirms. If this function succeeds, the dialog closes. If it fails, the dialog shows the error.
   * Pass null to disable the confirm button.
   */
  readonly onConfirm: (() => unknown) | null;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** Use this as the `ref` of a result or an error to scroll it into view, because the user may have scrolled far down in a long form. */
export const reveal = (element: HTMLElement | null) => void element?.scrollIntoView({ block: 'nearest' });

/** Shows an error, and scrolls it into view when it appears. */
export function RevealedError({ error }: { readonly error: Error | null }) {
  if (error === null) return null;
  return (
    <div ref={reveal}>
      <ErrorPanel error={error} compact />
    </div>
  );
}

export function DecisionDialog({ title, size = 'medium', confirmLabel, onConfirm, onClose, children }: DecisionProps) {
  const deciding = useMutation({ mutationFn: async () => onConfirm?.(), onSuccess: onClose });
  const footer = (
    <DialogButtons onCancel={onClose} busy={deciding.isPending} isDisabled={onConfirm === null} onPress={() => deciding.mutate()}>
      {confirmLabel}
    </DialogButtons>
  );
  return (
    <Dialog isOpen size={size} isDismissable={false} onClose={onClose} title={title} footer={footer} gap={4}>
      <RevealedError error={deciding.error} />
      {children}
    </Dialog>
  );
}

/**
 * A button that opens a dialog which explains how a trade was protected, for example by encryption and proofs.
 * It is for screens that have no room to show this explanation directly.
 */
import { ShieldCheck } from 'lucide-react';
import type { TradeRef } from '../../../core/program/operations/protection.ts';
import { useTexts } from '../../app/texts.ts';
import { Dialog, DialogButton } from '../../ui/index.ts';
import { Protection } from './protection.tsx';

interface ProtectionButtonProps {
  readonly trade: TradeRef;
  readonly size?: 'normal' | 'small';
  /** A number for the label, if a screen has buttons for several trades. */
  readonly number?: number | undefined;
}

export function ProtectionButton({ trade, size = 'normal', number }: ProtectionButtonProps) {
  const t = useTexts('protection');
  return (
    <DialogButton label={number === undefined ? t('open') : t('openOne', { number })} size={size} icon={<ShieldCheck />}>
      {(close) => (
        <Dialog isOpen onClose={close} title={t('tab')} size="large">
          <Protection trade={trade} />
        </Dialog>
      )}
    </DialogButton>
  );
}

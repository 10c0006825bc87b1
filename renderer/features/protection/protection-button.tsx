/** A button that opens the protection of a trade in a dialog, for screens that have no room for it. */
import { ShieldCheck } from 'lucide-react';
import { useState } from 'react';
import type { TradeRef } from '../../../core/operations/protection.ts';
import { useTexts } from '../../app/texts.ts';
import { Button, Dialog } from '../../ui/index.ts';
import { Protection } from './protection.tsx';

interface ProtectionButtonProps {
  readonly trade: TradeRef;
  readonly size?: 'normal' | 'small';
  /** Tells apart the buttons of several trades. */
  readonly number?: number | undefined;
}

export function ProtectionButton({ trade, size = 'normal', number }: ProtectionButtonProps) {
  const t = useTexts('protection');
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button size={size} icon={<ShieldCheck />} onPress={() => setOpen(true)}>
        {number === undefined ? t('open') : t('openOne', { number })}
      </Button>
      <Dialog isOpen={isOpen} onClose={() => setOpen(false)} title={t('tab')} size="large">
        <Protection trade={trade} />
      </Dialog>
    </>
  );
}

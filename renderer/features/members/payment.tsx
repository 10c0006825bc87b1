/** Sends coins from the network's treasury, after the operator has confirmed the amount and the recipient. */
import { useState } from 'react';
import { useTask } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { ConfirmDialog, formatCoins, KeyValueList, TaskProgress, toast } from '../../ui/index.ts';

interface Payment {
  readonly address: string;
  /** The member's name, or otherwise the address. */
  readonly name: string;
  readonly wei: string;
}

/**
 * Render `view` beside the form, and call `ask` when the form is submitted. `formKey` changes with each payment that has succeeded.
 * As the form's `key`, it empties the form, so that nobody sends the same amount again by accident.
 */
export function usePayment(networkId: string) {
  const t = useTexts('members');
  const language = useLanguage();
  const funding = useTask('ownNetwork.fund');
  const [asked, setAsked] = useState<Payment | null>(null);
  const [formKey, setFormKey] = useState(0);
  const send = ({ address, name, wei }: Payment) => {
    funding.start({ networkId, address, amount: wei }, ({ isResumed }) => {
      toast({ kind: 'success', text: t(isResumed ? 'sentEarlier' : 'sent', { name, amount: formatCoins(wei, language) }) });
      setFormKey((key) => key + 1);
    });
  };
  const view = (
    <>
      <TaskProgress task={funding} />
      {asked !== null && (
        <ConfirmDialog isOpen onClose={() => setAsked(null)} title={t('ask.send')} confirmLabel={t('send')} onConfirm={() => send(asked)}>
          <KeyValueList
            items={[
              { label: t('ask.send.amount'), value: t('ask.send.coins', { amount: formatCoins(asked.wei, language) }) },
              { label: t('ask.send.to'), value: asked.name },
            ]}
          />
          <p>{t('ask.send.text')}</p>
        </ConfirmDialog>
      )}
    </>
  );
  return { ask: setAsked, isRunning: funding.running, formKey, view };
}

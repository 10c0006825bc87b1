/**
 * The dialog that asks an owner before readings of a sealed share are also sent unsealed. Only the partner can read a sealed share, whereas
 * the network's operator can read unsealed data. This one dialog serves every action that sends readings (see `call` in api/client.ts).
 */
import { useEffect, useState } from 'react';
import type { LocalizedText } from '../../electron/language.ts';
import { setUnsealedQuestion } from '../api/client.ts';
import { Button, Dialog, Stack } from '../ui/index.ts';
import { useLocalizedText, useTexts } from './texts.ts';

interface Question {
  readonly warning: LocalizedText;
  readonly resolve: (agrees: boolean) => void;
}

export function UnsealedQuestion() {
  const t = useTexts('ui');
  const localize = useLocalizedText();
  const [questions, setQuestions] = useState<readonly Question[]>([]);
  useEffect(() => {
    // This component unmounts when the app locks or the profile changes. All open questions are then answered with no.
    const unmounted = Promise.withResolvers<boolean>();
    const ask = (warning: LocalizedText) => new Promise<boolean>((resolve) => setQuestions((open) => [...open, { warning, resolve }]));
    setUnsealedQuestion((warning) => Promise.race([ask(warning), unmounted.promise]));
    return () => {
      setUnsealedQuestion(undefined);
      unmounted.resolve(false);
    };
  }, []);

  const [first, ...others] = questions;
  if (first === undefined) return null;
  const reply = (agrees: boolean) => {
    setQuestions(others);
    first.resolve(agrees);
  };
  const footer = (
    <>
      <Button onPress={() => reply(false)} autoFocus>
        {t('dialog.cancel')}
      </Button>
      <Button kind="danger" onPress={() => reply(true)}>
        {t('unsealed.agree')}
      </Button>
    </>
  );
  return (
    <Dialog isOpen size="small" title={t('unsealed.title')} onClose={() => reply(false)} footer={footer}>
      <Stack gap={3}>
        <p>{localize(first.warning)}</p>
        <p>{t('unsealed.stop')}</p>
      </Stack>
    </Dialog>
  );
}

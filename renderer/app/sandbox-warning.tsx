/**
 * Warns if the window runs without Chromium's sandbox.
 * The user may not know this, because an AppImage silently disables the sandbox on systems that forbid it.
 */
import { useState } from 'react';
import { Button } from '../ui/index.ts';
import { Banner } from './banner.tsx';
import { useApp } from './state.tsx';
import { useTexts } from './texts.ts';

export function SandboxWarning() {
  const t = useTexts('app');
  const [isRead, setRead] = useState(false);
  if (useApp().hasSandbox || isRead) return null;
  return (
    <Banner kind="warning" title={t('sandbox.title')} action={<Button onPress={() => setRead(true)}>{t('sandbox.hide')}</Button>}>
      {t('sandbox.text')}
    </Banner>
  );
}

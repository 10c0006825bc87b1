/** A notice on every screen while the profile or its delegate makes no proofs, because a proving key gave an invalid one. */
import { call, useCall } from '../api/client.ts';
import { Button, toastError } from '../ui/index.ts';
import { Banner } from './banner.tsx';
import { useTexts } from './texts.ts';
import { useTrader } from './trader.ts';

const everyMs = 10_000;

export function StoppedProofs() {
  const t = useTexts('network');
  const hasDelegate = Boolean(useTrader()?.delegate);
  const own = useCall('network.proofsStopped', {}, { everyMs });
  const delegated = useCall('network.proofsStopped', { ofDelegate: true }, { everyMs, enabled: hasDelegate });
  if (!own.data && !delegated.data) return null;
  const resume = async () => {
    if (own.data) await call('network.resumeProofs', {});
    if (delegated.data) await call('network.resumeProofs', { ofDelegate: true });
  };
  return (
    <Banner kind="danger" action={<Button onPress={() => void resume().catch(toastError)}>{t('proofs.resume')}</Button>}>
      {t('proofs.stopped')}
    </Banner>
  );
}

/**
 * A member's program verifies the chain data that servers send to it, starting from a trusted block, the anchor.
 * This notice shows the result in one line, for the profile and for its delegate, which works unattended with its own anchor.
 * Verification stops if the chain has forked or was restored from a backup. The user can then reset the anchor here.
 */
import { useState } from 'react';
import { call, useCall } from '../../api/client.ts';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { useTrader } from '../../app/trader.ts';
import { Button, Checkbox, ConfirmDialog, ErrorPanel, Notice, Stack } from '../../ui/index.ts';

const kinds = {
  verified: 'success',
  agreed: 'success',
  unverified: 'warning',
  forked: 'danger',
  ahead: 'danger',
} as const;
const everyMs = 10_000;

export function Verification() {
  const t = useTexts('network');
  const localize = useLocalizedText();
  const hasDelegate = Boolean(useTrader()?.delegate);
  const own = useCall('network.verification', {}, { everyMs });
  const delegated = useCall('network.verification', { ofDelegate: true }, { everyMs, enabled: hasDelegate });
  const [isAsking, setAsking] = useState(false);
  const [dropCheckpoint, setDropCheckpoint] = useState(false);
  if (own.data === undefined || own.error !== null) return <ErrorPanel error={own.error} compact />;
  const views = [own.data, ...(delegated.data === undefined ? [] : [delegated.data])];
  const stopped = views.find(({ state }) => kinds[state] === 'danger');
  const deceived = views.find(({ liars }) => liars.length > 0);
  const { state, summary, isIdle } = stopped ?? deceived ?? own.data;
  const kind = isIdle ? 'warning' : kinds[state];
  const reset = async () => {
    await call('network.resetAnchor', { dropCheckpoint });
    if (hasDelegate) await call('network.resetAnchor', { dropCheckpoint, ofDelegate: true });
  };
  return (
    <>
      <Notice
        kind={deceived && !stopped ? 'warning' : kind}
        action={stopped && <Button onPress={() => setAsking(true)}>{t('anchor.open')}</Button>}
      >
        {localize(summary)}
      </Notice>
      <ConfirmDialog
        isOpen={isAsking}
        danger
        onClose={() => setAsking(false)}
        title={t('anchor.title')}
        confirmLabel={t('anchor.reset')}
        onConfirm={reset}
      >
        <Stack gap={3}>
          <p>{t('anchor.text')}</p>
          <Checkbox isSelected={dropCheckpoint} onChange={setDropCheckpoint}>
            {t('anchor.dropCheckpoint')}
          </Checkbox>
        </Stack>
      </ConfirmDialog>
    </>
  );
}

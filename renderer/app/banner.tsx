/** The notices at the top of the window, above every screen. */
import { useEffect, useState } from 'react';
import type { ServiceView } from '../../electron/views.ts';
import { call, useAction, useCall } from '../api/client.ts';
import { formatTime } from '../ui/format.ts';
import { Button, ErrorPanel, Notice, type NoticeProps, toastError } from '../ui/index.ts';
import { useNow } from '../ui/values.tsx';
import styles from './shell.module.css';
import { useApp, useProfile } from './state.tsx';
import { useLanguage, useLocalizedText, useTexts } from './texts.ts';
import { useTrader } from './trader.ts';

export function Banner(notice: NoticeProps) {
  return (
    <div className={styles.failing}>
      <Notice {...notice} />
    </div>
  );
}

/**
 * Warns if the window runs without Chromium's sandbox.
 * The user may not know this, because an AppImage silently disables the sandbox on systems that forbid it.
 */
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

const everyMs = 10_000;

/** A notice on every screen while the profile or its delegate makes no proofs, because a proving key gave an invalid one. */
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

/**
 * A warning that appears on every screen after the computer's clock has jumped ahead. It asks the user to confirm that the date is right.
 */
export function ClockJump() {
  const t = useTexts('app');
  const language = useLanguage();
  const nowMs = useNow();
  const { data, refetch } = useCall('clock.show', {}, { everyMs: 10_000 });
  const days = data?.jumpedDays ?? 0;
  const confirm = useAction('clock.confirm');
  useEffect(() => {
    if (confirm.value !== undefined) void refetch();
  }, [confirm.value, refetch]);
  if (days === 0) return null;
  const date = formatTime(nowMs, language);
  const action = <Button onPress={() => confirm.start({})}>{t('clock.confirm')}</Button>;
  return (
    <div className={styles.failing}>
      <Notice kind="warning" title={t('clock.title', { date })} action={action}>
        {t('clock.text', { days })}
      </Notice>
      {confirm.error && <ErrorPanel compact error={confirm.error} />}
    </div>
  );
}

/**
 * Shows the failures of the active profile's services, and of the services that all profiles use.
 * Failures of a network's services appear on the operator's screens.
 */
export function FailingServices() {
  const profile = useProfile();
  const services = useCall('app.services', {});
  const failing = services.data?.filter(({ state, belongsTo }) => state === 'failing' && (belongsTo === null || belongsTo === profile?.id));
  if (failing === undefined || failing.length === 0) return null;
  return (
    <div className={styles.failing}>
      {failing.map((service) => (
        <Failing key={service.id} service={service} />
      ))}
    </div>
  );
}

function Failing({ service }: { readonly service: ServiceView }) {
  const restart = useAction('app.restartService');
  return <ErrorPanel compact error={service.error} onRetry={() => restart.start({ id: service.id })} />;
}

/**
 * A notice on every screen about a problem with the profile's membership in its network. It says why the app could not send the application
 * to join, use an invitation's admission, or enrol or renew the profile's pseudonyms (its accounts on the chain).
 */
export function MembershipProblem() {
  const ofSettings = useTexts('settings');
  const identity = useCall('identity.get', {}).data;
  const renew = useAction('identity.renew');
  const localize = useLocalizedText();
  if (identity?.admissionProblem && !identity.problem) {
    const { what, consequence, remedy } = identity.admissionProblem;
    return (
      <Banner kind="warning" title={localize(what)}>
        {localize(consequence)} {localize(remedy)}
      </Banner>
    );
  }
  if (!identity?.problem) return null;
  // A neutral notice is enough here, because the notices about the connection already name the unreachable host.
  if (identity.state === 'sending' && identity.problem.code === 'SERVICE_UNREACHABLE')
    return <Banner kind="neutral">{ofSettings('identity.sending')}</Banner>;
  return (
    <div className={styles.failing}>
      <ErrorPanel
        compact
        error={renew.error ?? identity.problem}
        {...(identity.isRenewalDue && !renew.running && { onRetry: () => renew.start({}) })}
      />
    </div>
  );
}

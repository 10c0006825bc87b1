/**
 * A notice on every screen about a problem with the profile's membership in its network. It says why the app could not send the application
 * to join, use an invitation's admission, or enrol or renew the profile's pseudonyms (its accounts on the chain).
 */
import { useAction, useCall } from '../api/client.ts';
import { ErrorPanel } from '../ui/index.ts';
import { Banner } from './banner.tsx';
import styles from './shell.module.css';
import { useLocalizedText, useTexts } from './texts.ts';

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

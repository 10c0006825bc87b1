/** Shows on every screen why the app could not send the application, use an admission, or enrol or renew the pseudonyms. */
import { useAction, useCall } from '../api/client.ts';
import { ErrorPanel, Notice } from '../ui/index.ts';
import styles from './shell.module.css';
import { useLocalizedText, useTexts } from './texts.ts';

export function MembershipProblem() {
  const ofSettings = useTexts('settings');
  const identity = useCall('identity.get', {}).data;
  const renew = useAction('identity.renew');
  const inWords = useLocalizedText();
  if (identity?.admissionProblem && !identity.problem) {
    const { what, consequence, remedy } = identity.admissionProblem;
    return (
      <div className={styles.failing}>
        <Notice kind="warning" title={inWords(what)}>
          {inWords(consequence)} {inWords(remedy)}
        </Notice>
      </div>
    );
  }
  if (!identity?.problem) return null;
  // The connection's own notices name the host that does not answer.
  if (identity.state === 'sending' && identity.problem.code === 'SERVICE_UNREACHABLE')
    return (
      <div className={styles.failing}>
        <Notice kind="neutral">{ofSettings('identity.sending')}</Notice>
      </div>
    );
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

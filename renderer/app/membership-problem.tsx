/** Shows on every screen why the app could not enrol or renew the profile's pseudonyms. */
import { useAction, useCall } from '../api/client.ts';
import { ErrorPanel } from '../ui/index.ts';
import styles from './shell.module.css';

export function MembershipProblem() {
  const identity = useCall('identity.get', {}).data;
  const renew = useAction('identity.renew');
  if (!identity?.problem) return null;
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

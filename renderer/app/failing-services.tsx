/** If a required service keeps failing, this component shows the error and a restart button at the top of every screen. */
import type { ServiceView } from '../../electron/views.ts';
import { useAction, useCall } from '../api/client.ts';
import { ErrorPanel } from '../ui/index.ts';
import styles from './shell.module.css';
import { useProfile } from './state.tsx';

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

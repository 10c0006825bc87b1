/** Passes the events of a network's service to the main process. */
import type { ServiceLog } from '../../core/adapters/http/server/http-service.ts';
import type { Surroundings } from './service-process.ts';

/** The main process and the operator's screens react to these events. */
const operatorEvents = [
  'application-received',
  'name-pending',
  'pseudonyms-enrolled',
  'approval-needed',
  'network-joined',
  'network-file-renewed',
  'share-received',
];

export function serviceLog({ main, log }: Surroundings, notifiesOperator: boolean): ServiceLog {
  return ({ event, data }) => {
    log(`${event} ${JSON.stringify(data)}`);
    if (!notifiesOperator || !operatorEvents.includes(event)) return;
    main.notify('data.changed', { topics: ['operator'] });
    main.notify(event, {});
  };
}

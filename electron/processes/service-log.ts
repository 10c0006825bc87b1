/** Passes the events of a network's service to the main process. */
import type { ServiceLog } from '../../core/adapters/http/server/http-service.ts';
import { operatorEvents } from '../operator-events.ts';
import type { Surroundings } from './service-process.ts';

export function serviceLog({ main, log }: Surroundings, notifiesOperator: boolean): ServiceLog {
  return ({ event, data }) => {
    log(`${event} ${JSON.stringify(data)}`);
    if (!notifiesOperator || !operatorEvents.includes(event)) return;
    main.notify('data.changed', { topics: ['operator'] });
    main.notify(event, {});
  };
}

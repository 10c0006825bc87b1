/** Connects to a service, with the system's clock and randomness. */

import type { Destination } from '../../adapters/http/connection/outgoing.ts';
import { ServiceConnection } from '../../adapters/http/connection/service-connection.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import type { Sentence } from '../../base/sentence.ts';

export function connectTo(destination: Destination, serviceName: Sentence): ServiceConnection {
  return new ServiceConnection({ ...destination, serviceName, clock: systemClock, random: systemRandom });
}

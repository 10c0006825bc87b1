/** Entry point of a profile's delegate, the process that runs its sources, feeds and subscriptions. */
import { startDelegate } from './delegate/service.ts';
import { runService } from './service-process.ts';

runService(startDelegate);

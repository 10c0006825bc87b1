/** Entry point of a validator process. */
import { runNetworkService } from './network-service.ts';

runNetworkService('validator');

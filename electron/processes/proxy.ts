/** Entry point of a proxy's process. */
import { runNetworkService } from './network-service.ts';

runNetworkService('proxy');

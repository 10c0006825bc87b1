/** Entry point of the PKG's process. */
import { runNetworkService } from './network-service.ts';

runNetworkService('pkg');

/** Entry point of the process for a network's private key generator (PKG), the authority that admits members and issues their keys. */
import { runNetworkService } from './network-service.ts';

runNetworkService('pkg');

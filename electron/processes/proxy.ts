/** Entry point of the process for a proxy, a storage node that stores and delivers encrypted datasets. */
import { runNetworkService } from './network-service.ts';

runNetworkService('proxy');

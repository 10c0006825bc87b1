/** Entry point of the operator's process, which creates and administers a network that this app hosts (see operator/service.ts). */
import { startOperator } from './operator/service.ts';
import { runService } from './service-process.ts';
import { withSpareKeys } from './spare-key.ts';

runService(withSpareKeys(startOperator, 'operator'));

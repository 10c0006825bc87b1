/** Entry point of the operator's process. */
import { startOperator } from './operator/service.ts';
import { runService } from './service-process.ts';
import { withSpareKeys } from './spare-key.ts';

runService(withSpareKeys(startOperator, 'operator'));

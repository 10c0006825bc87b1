/** Entry point of a vault, the process that holds one unlocked profile's keys. */
import { runService } from './service-process.ts';
import { withSpareKeys } from './spare-key.ts';
import { startVault } from './vault/service.ts';

runService(withSpareKeys(startVault));

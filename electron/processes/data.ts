/** Entry point of the data process. */
import { startData } from './data/service.ts';
import { runService } from './service-process.ts';

runService(startData);

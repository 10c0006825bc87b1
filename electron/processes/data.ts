/** Entry point of the data process, which parses untrusted files and does the heavy work on datasets (see data/service.ts). */
import { startData } from './data/service.ts';
import { runService } from './service-process.ts';

runService(startData);

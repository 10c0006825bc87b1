/** Entry point of the prover's process. */
import { startProver } from './prover-service.ts';
import { runService } from './service-process.ts';

runService(startProver);

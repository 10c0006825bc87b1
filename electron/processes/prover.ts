/** Entry point of the process that makes and verifies zero-knowledge proofs (see prover-service.ts). */
import { startProver } from './prover-service.ts';
import { runService } from './service-process.ts';

runService(startProver);

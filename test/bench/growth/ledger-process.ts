/**
 * Runs the product's ledger without its consensus, which would cost most of the processor time of a fill. The certificates are real.
 * Usage: ledger-process.ts <folder> <port> [https]
 */
import { join } from 'node:path';
import { start } from '../../../core/services/validator/validator.ts';
import { writeCertificate } from '../../kit/certificate.ts';
import { certified, certifiedGenesis } from '../../kit/certified-proposer.ts';

const [folder, port, scheme] = process.argv.slice(2);
if (folder === undefined || port === undefined) throw new Error('usage: ledger-process.ts <folder> <port> [https]');
const validator = await start({
  folder: join(folder, 'ledger'),
  genesis: certifiedGenesis(),
  port: Number(port),
  order: certified,
  ...(scheme === 'https' && { tls: writeCertificate(folder) }),
  onFailure: () => process.exit(1),
});
process.stdout.write(`ready: ${validator.rpcUrl}\n`);
process.on('SIGTERM', () => void validator.stop().then(() => process.exit(0)));
process.on('disconnect', () => process.kill(process.pid, 'SIGTERM'));

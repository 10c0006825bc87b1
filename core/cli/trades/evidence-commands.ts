/**
 * Defines `vouchsafe evidence save|verify|compare`. *Evidence* is a ZIP file with the proofs and signed blocks of one finished trade.
 * The owner or buyer saves it, and an outsider such as an auditor can verify it offline.
 */
import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function evidenceCommand(): Command {
  const evidence = new Command('evidence').description('prove a trade to somebody outside the network, such as an auditor');
  homeCommand(evidence, 'save', 'save the proofs and certificates of a finished trade as a ZIP file; you must be connected to the network')
    .argument('<offer>', 'id of the offer')
    .argument('<file>', 'the file to write')
    .option('--with-data', 'add the traded table, without encryption')
    .option('--dry-run', 'only say what the file would reveal')
    .action(async (offerId, file, options) => (await import('./evidence-save-action.ts')).save(offerId, file, options));
  checkingCommand(evidence, 'verify', 'check an evidence file; needs no home and no connection')
    .argument('<file>', 'the evidence')
    .option('--save-data <file>', 'write the included table as .csv, .xlsx or .parquet, if all checks pass')
    .action(async (file, options) => (await import('./evidence-verify-action.ts')).verify(file, options));
  checkingCommand(
    evidence,
    'compare',
    'check two evidence files with data, and count their equal readings, to find data that was sold twice',
  )
    .argument('<first>', 'the evidence of one trade')
    .argument('<second>', 'the evidence of another trade in the same network')
    .action(async (first, second, options) => (await import('./evidence-verify-action.ts')).compare(first, second, options));
  return evidence;
}

function checkingCommand(evidence: Command, name: string, description: string): Command {
  return evidence
    .command(name)
    .description(description)
    .option('--network <file>', "your own copy of the network file, from the network's operator")
    .option('--home <folder>', 'without --network, use the network file of this home; needs no passphrase')
    .option('--yes', 'check a very large table without being asked; a script is never asked');
}

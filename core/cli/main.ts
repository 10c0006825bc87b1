/** The entry point of the command line on Electron's Node. */
import { runCommandLine } from './command-line.ts';

await runCommandLine(process.argv.slice(2));

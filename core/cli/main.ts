/** The entry point of the command line. It runs on the Node runtime that is built into Electron. */
import { runCommandLine } from './command-line.ts';

await runCommandLine(process.argv.slice(2));

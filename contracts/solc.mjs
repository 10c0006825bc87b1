#!/usr/bin/env node
/**
 * Wraps the npm package `solc` in the command line that forge expects (`--version`, `--standard-json`). Forge then uses the same
 * compiler as build.ts and downloads nothing.
 */
import solc from 'solc';

if (process.argv.includes('--version')) {
  process.stdout.write(`solc, the solidity compiler commandline interface\nVersion: ${solc.version()}\n`);
} else {
  let input = '';
  process.stdin.setEncoding('utf8');
  for await (const chunk of process.stdin) input += chunk;
  process.stdout.write(solc.compile(input));
}

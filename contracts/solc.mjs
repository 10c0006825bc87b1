#!/usr/bin/env node
/**
 * Gives the npm package `solc` the command-line interface that forge expects (`--version`, `--standard-json`).
 * With this script, forge uses the same compiler as build.ts and does not download a compiler.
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

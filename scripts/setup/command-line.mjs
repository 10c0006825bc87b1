/** Runs a bundle of the command line in this process, so a command's keys stay on the Node that the user has started. */
import module from 'node:module';
import { pathToFileURL } from 'node:url';

/** The command sets `process.exitCode` itself. If the folder `compileCache` cannot be written, Node runs without it. */
export async function runBundle(file, args, compileCache) {
  // Child processes inherit the variable.
  process.env.NODE_COMPILE_CACHE ??= compileCache;
  module.enableCompileCache(process.env.NODE_COMPILE_CACHE);
  process.argv = [process.argv[0], file, ...args];
  await import(pathToFileURL(file).href);
}

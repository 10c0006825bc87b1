/** Finds out which modules a command loads. */
import { type Run, vouchsafe } from './command-line.ts';

const printLoaded = `import { registerHooks } from 'node:module';
registerHooks({ load: (url, context, next) => { console.error(url); return next(url, context); } });`;

/** Runs a command, and returns the URLs of its modules. With `run.fromSource`, they are source files instead of the bundle's chunks. */
export async function loadedBy(args: readonly string[], run: Run = {}): Promise<string[]> {
  const hook = `--import=data:text/javascript,${encodeURIComponent(printLoaded)}`;
  const { errors } = await vouchsafe(args, { ...run, environment: { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${hook}` } });
  return errors.split('\n').filter((line) => line.startsWith('file:'));
}

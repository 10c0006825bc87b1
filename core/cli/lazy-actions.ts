/** Lets a file of commands name its actions without loading them, so help and usage errors appear quickly. */
import { Command } from 'commander';

type Action = (...args: never[]) => unknown;
type Lazy<Module> = {
  readonly [Name in keyof Module]: Module[Name] extends Action ? (...args: Parameters<Module[Name]>) => Promise<void> : never;
};

/**
 * Returns stand-ins for the functions of a module. Each loads the module when it is called.
 * Commander passes a command's arguments, its options and the command itself, and the stand-in leaves out the command.
 */
export function lazyActions<Module extends object>(load: () => Promise<Module>): Lazy<Module> {
  async function run(name: string | symbol, ...args: unknown[]): Promise<void> {
    await (Reflect.get(await load(), name) as (...given: unknown[]) => unknown)(...args.filter((arg) => !(arg instanceof Command)));
  }
  return new Proxy({} as Lazy<Module>, { get: (_, name) => run.bind(null, name) });
}

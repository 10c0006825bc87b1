import { descendants, procFile } from '../trade/meter.ts';

/** Returns the processor time and the memory of a program with its child processes. Shared pages are divided among their users. */
export function usageOf({ pid }: { readonly pid: number }) {
  const ids = [String(pid), ...descendants(String(pid))];
  const read = (id: string, file: string) => procFile(`${id}/${file}`);
  const ticks = ids.flatMap((id) => read(id, 'stat').split(') ')[1]?.split(' ').slice(11, 15) ?? []);
  const megabytes = ids.map((id) => Math.round((Number(/^Pss:\s+(\d+)/m.exec(read(id, 'smaps_rollup'))?.[1] ?? 0) * 1024) / 1e6));
  return { seconds: ticks.reduce((sum, each) => sum + Number(each), 0) / 100, megabytes };
}

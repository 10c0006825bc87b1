/** Lists the operations that work in a standalone home, which has not joined a network (docs/spec/app.md#a-home-without-a-network). */

const localSubjects = ['dataset.', 'deletion.', 'preset.', 'viewer.', 'watch.'];
const exceptions = ['dataset.publish', 'dataset.pause', 'dataset.copyWithUnits'];

export function worksStandalone(name: string): boolean {
  return localSubjects.some((subject) => name.startsWith(subject)) && !exceptions.includes(name);
}

/** Lists the data files in a folder that a source watches for new readings. */

import { say } from '../../../../base/sentence.ts';
import { endingOf, isNamedAsData } from '../../../../dataset/import/formats/file-names.ts';
import { dataNamesIn, filesNamed, isReadable } from '../../../../platform/tables/import/folder-files.ts';
import { addressInvalid } from '../source-kind.ts';

const FILES_MAX = 20_000;

/**
 * Maps each data file's name to its version, which consists of its size and modification time.
 * The oldest file comes first, so that a corrected reading is stored after the original.
 */
export async function dataFilesIn(folder: string): Promise<Map<string, string>> {
  const names = await dataNamesIn(folder).catch((error: NodeJS.ErrnoException) => {
    throw addressInvalid(say`The folder ${folder} cannot be read (${error.code ?? ''}).`, 'Check that the folder exists and may be read.');
  });
  if (names.filter(isNamedAsData).length > FILES_MAX)
    throw addressInvalid(say`The folder ${folder} has more than ${FILES_MAX} data files.`, 'Move old files to another folder.');
  // Keep only one file of each unsupported format, so that the owner gets one message per format.
  const unread = new Map(names.filter((name) => !isReadable(name)).map((name) => [endingOf(name), name]));
  const files = await filesNamed(folder, [...names.filter(isReadable), ...unread.values()]);
  return new Map(files.map(({ name, stats }) => [name, `${stats.size} ${stats.mtimeMs}`]));
}

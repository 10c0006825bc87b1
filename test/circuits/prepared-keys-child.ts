/** Child process of prepared-keys.test.ts. Prepares a circuit's keys, and prints the progress and the key's hash. */
import { preparedKeys } from '../../circuits/prepared-keys.ts';

const { sha256 } = await preparedKeys(process.argv[2] as string, (text) => process.stdout.write(`${text}\n`));
process.stdout.write(`sha256 ${sha256}\n`);

/** Validates the parameters of the Ethereum JSON-RPC methods. */
import { z } from 'zod';
import { fromHex, type Hex } from '../base/bytes.ts';
import { type RpcClient, RpcError, type RpcMethod, rpcErrorCodes } from './json-rpc.ts';
import { logAlternativesMax, transactionBytesMax } from './limits.ts';

const hexText = z.string().regex(/^0x[0-9a-fA-F]*$/, 'hexadecimal with prefix 0x');
const lowerCase = (text: string): Hex => text.toLowerCase() as Hex;
export const address = hexText.length(42, 'address of 20 bytes').transform(lowerCase);
export const hash = hexText.length(66, 'hash of 32 bytes').transform(lowerCase);
export const bytes = hexText
  .max(2 + 2 * transactionBytesMax, `at most ${transactionBytesMax} bytes`)
  .refine((text) => text.length % 2 === 0, 'must have an even number of hexadecimal digits')
  .transform((text) => fromHex(text.toLowerCase()));
export const amount = z
  .string()
  .regex(/^0x[0-9a-fA-F]{1,64}$/, 'quantity in hexadecimal with prefix 0x')
  .transform((text) => BigInt(text));
export const slot = hexText.max(66, 'at most 32 bytes').transform((text) => fromHex(`0x${lowerCase(text).slice(2).padStart(64, '0')}`));
/** The objects are those of EIP-1898. Every block is canonical, so `requireCanonical` changes nothing. */
export const blockTag = z.union([
  z.enum(['latest', 'safe', 'finalized', 'pending', 'earliest']),
  // A hash would also pass as a number, so it comes first.
  hash.transform((blockHash) => ({ blockHash })),
  amount,
  z.strictObject({ blockNumber: amount }).transform(({ blockNumber }) => blockNumber),
  z.strictObject({ blockHash: hash, requireCanonical: z.boolean().optional() }),
]);
export type BlockTag = z.output<typeof blockTag>;
const accessList = z.array(z.object({ address, storageKeys: z.array(hash).max(1_024) })).max(1_024);
export const call = z.object({
  from: address.optional(),
  to: address.nullish(),
  gas: amount.optional(),
  value: amount.optional(),
  data: bytes.optional(),
  input: bytes.optional(),
  accessList: accessList.nullish(),
});
const alternatives = <Item extends z.ZodType>(item: Item) =>
  z.union([item.transform((one) => [one]), z.array(item).max(logAlternativesMax)]);
/** The topics that one position may have. Null, an empty list and a list with null allow every topic, and all become null. */
const topicChoice = alternatives(hash.nullable()).transform((topics) =>
  topics.length > 0 && topics.every((topic) => topic !== null) ? topics : null,
);
export const logQuery = z
  .object({
    fromBlock: blockTag.optional(),
    toBlock: blockTag.optional(),
    blockHash: hash.optional(),
    address: alternatives(address).nullish(),
    topics: z.array(topicChoice).max(4).nullish(),
  })
  .refine(
    ({ blockHash, fromBlock, toBlock }) => blockHash === undefined || (fromBlock === undefined && toBlock === undefined),
    'blockHash cannot be combined with fromBlock or toBlock',
  );
export type LogQuery = z.output<typeof logQuery>;
export const percentiles = z
  .array(z.number().min(0).max(100))
  .max(100)
  .refine((values) => values.every((value, index) => value >= (values[index - 1] ?? 0)), 'percentiles must ascend');

type Schemas = readonly z.ZodType[];
type Parsed<Items extends Schemas> = { [Index in keyof Items]: z.output<Items[Index]> };

/** Defines a JSON-RPC method that validates each positional parameter with its schema before it calls `implementation`. */
export function method<const Items extends Schemas>(schemas: Items, implementation: (...params: Parsed<Items>) => unknown): RpcMethod {
  return (params) => implementation(...parseParams(schemas, params));
}

/** Defines a method whose handler receives the calling client as well as the parameters. */
export function methodWithClient<const Items extends Schemas>(
  schemas: Items,
  implementation: (client: RpcClient, ...params: Parsed<Items>) => unknown,
): RpcMethod {
  return (params, client) => implementation(client, ...parseParams(schemas, params));
}

function parseParams<const Items extends Schemas>(schemas: Items, params: readonly unknown[]): Parsed<Items> {
  if (params.length > schemas.length) throw invalidParams(`at most ${schemas.length} parameters`);
  return schemas.map((schema, index) => {
    const result = schema.safeParse(params[index]);
    if (result.success) return result.data;
    const issue = result.error.issues[0];
    throw invalidParams(
      `parameter ${index}${issue === undefined || issue.path.length === 0 ? '' : ` (${issue.path.join('.')})`}: ${issue?.message ?? 'not valid'}`,
    );
  }) as Parsed<Items>;
}

export function invalidParams(message: string): RpcError {
  return new RpcError(rpcErrorCodes.params, message);
}

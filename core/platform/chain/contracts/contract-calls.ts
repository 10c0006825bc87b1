/** Encodes calls, reads state and decodes events with the types of the contracts' ABIs. All results are plain data. */
import { isUtf8 } from 'node:buffer';
import type { BlockTag, EventFragment, JsonRpcProvider, ParamType, Result } from 'ethers';
import { assert } from '../../../base/assert.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { ArgumentsOf, MethodOf, ResultOf } from '../../rules/chain/chain.ts';
import type { ContractEvents, ContractFunctions } from '../../rules/chain/contract-types.ts';
import { abiOf } from './contract-artifacts.ts';

type Name = keyof ContractFunctions;

export type EventOf<Contract extends Name> = {
  [Event in keyof ContractEvents[Contract]]: { readonly event: Event; readonly args: ContractEvents[Contract][Event] };
}[keyof ContractEvents[Contract]];

/** Calls a function without a transaction. `blockTag` defaults to the newest block. */
export type ContractReader<Contract extends Name> = <Method extends MethodOf<Contract>>(
  method: Method,
  values: ArgumentsOf<Contract, Method>,
  blockTag?: BlockTag,
) => Promise<ResultOf<Contract, Method>>;

export function encodeCall<Contract extends Name, Method extends MethodOf<Contract>>(
  contract: Contract,
  method: Method,
  values: ArgumentsOf<Contract, Method>,
): Hex {
  return abiOf(contract).encodeFunctionData(method, values as readonly unknown[]) as Hex;
}

/** Returns the arguments of a call by their names, or null if `data` is not a well-formed call of this function. */
export function decodeCall<Contract extends Name>(contract: Contract, method: MethodOf<Contract>, data: string): unknown {
  const abi = abiOf(contract);
  const called = abi.getFunction(method);
  assert(called !== null, 'the types list only functions of the ABI');
  try {
    return toPlainFields(called.inputs, abi.decodeFunctionData(called, data));
  } catch {
    return null; // ethers throws several kinds of errors for malformed data, some only when a field is read
  }
}

/** Creates a reader of the contract at `address`. The reader throws the errors of ethers, which `chainFailure` explains. */
export function contractReader<Contract extends Name>(
  provider: JsonRpcProvider,
  contract: Contract,
  address: Hex,
): ContractReader<Contract> {
  return async (method, values, blockTag = 'latest') => {
    const abi = abiOf(contract);
    const called = abi.getFunction(method);
    assert(called !== null, 'the types list only functions of the ABI');
    const result = abi.decodeFunctionResult(
      called,
      await provider.call({ to: address, data: encodeCall(contract, method, values), blockTag }),
    );
    const [only, second] = called.outputs;
    return (only !== undefined && second === undefined ? toPlainValue(only, result, 0) : toPlainFields(called.outputs, result)) as never;
  };
}

interface EncodedLog {
  readonly topics: readonly string[];
  readonly data: string;
}

/** Decodes a log of the contract. Returns null if the contract has no such event. */
export function decodeEvent<Contract extends Name>(contract: Contract, log: EncodedLog): EventOf<Contract> | null {
  const event = eventsOf(contract).get(log.topics[0] ?? '');
  if (event === undefined) return null;
  return {
    event: event.name,
    args: decodeSimpleEvent(event, log) ?? toPlainFields(event.inputs, abiOf(contract).decodeEventLog(event, log.data, log.topics)),
  } as EventOf<Contract>;
}

/**
 * A fast decoder for events that contain only hashes, addresses, unsigned numbers, fixed lists of numbers, and strings.
 * Returns null for any other log.
 * All events of a sale are of this kind, and decoding them with ethers would be the slowest part of building the local index of events.
 */
function decodeSimpleEvent({ inputs }: EventFragment, log: EncodedLog): object | null {
  const topics = log.topics.slice(1);
  let end = 2;

  function read(input: ParamType): unknown {
    const { type, indexed } = input;
    if (input.isArray()) {
      if (indexed || input.arrayLength < 0 || input.arrayChildren.type !== 'uint256') return null;
      const items = Array.from({ length: input.arrayLength }, () => read(input.arrayChildren));
      return items.includes(null) ? null : items;
    }
    if (!indexed) end += 64;
    const word = indexed ? topics.shift() : `0x${log.data.slice(end - 64, end)}`;
    if (word?.length !== 66) return null;
    if (type === 'bytes32') return word.toLowerCase();
    if (type === 'address') return `0x${word.slice(-40).toLowerCase()}`;
    if (type.startsWith('uint')) return BigInt.asUintN(Number(type.slice(4)), BigInt(word));
    return type === 'string' && !indexed ? textAt(log.data, Number(word)) : null;
  }

  const args: Record<string, unknown> = {};
  for (const input of inputs) {
    args[input.name] = read(input);
    if (args[input.name] === null) return null;
  }
  return args;
}

/** Reads an ABI-encoded string that begins at the byte `offset`. Returns null if the string is truncated or is not UTF-8. */
function textAt(data: string, offset: number): string | null {
  const start = 2 + 2 * offset + 64;
  if (start > data.length) return null;
  const length = Number(`0x${data.slice(start - 64, start)}`);
  const bytes = Buffer.from(data.slice(start, start + 2 * length), 'hex');
  return bytes.length === length && isUtf8(bytes) ? bytes.toString() : null;
}

const eventsByTopic = new Map<Name, Map<string, EventFragment>>();

/** Returns a contract's events by their first topic. ethers would hash every event's signature again for each log. */
function eventsOf(contract: Name): ReadonlyMap<string, EventFragment> {
  const events = eventsByTopic.getOrInsertComputed(contract, () => new Map());
  if (events.size === 0) abiOf(contract).forEachEvent((event) => events.set(event.topicHash, event));
  return events;
}

/** Converts decoded values to a plain object, or to a list if the fields have no names. */
function toPlainFields(types: readonly ParamType[], values: Result): unknown {
  const entries = types.map((type, index) => [type.name, toPlainValue(type, values, index)] as const);
  return entries.some(([name]) => name === '') ? entries.map(([, value]) => value) : Object.fromEntries(entries);
}

function toPlainValue(type: ParamType, values: Result, index: number): unknown {
  if (type.type === 'string') {
    try {
      return values[index];
    } catch {
      return ''; // anyone can send a string with invalid UTF-8, which ethers refuses to decode
    }
  }
  const value = values[index];
  if (type.isArray()) return Array.from({ length: value.length }, (_, position) => toPlainValue(type.arrayChildren, value, position));
  if (type.isTuple()) return toPlainFields(type.components, value);
  return type.type === 'address' ? value.toLowerCase() : value;
}

/** Converts the failure of a request to a chain node into an error for the user, which says what happened and what to do. */
import { isError } from 'ethers';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { hostsAndPorts } from '../../../base/hosts.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { connectionFault, firewallRemedy, poorLinkFault } from '../../http/connection/connection-reason.ts';
import { isProtocolMismatch } from '../../rules/messages/protocol.ts';
import { NodeBusyError } from './busy-responses.ts';
import { accessErrorIn, isRefusedReader } from './chain-access.ts';

/** The node lacks a block that it, or another node, has shown before. It may be honest. */
export class NodeBehind extends Error {
  override name = 'NodeBehind';
}

export const retryRemedy = say`Check this computer's connection and that the network runs, then try again.`;

/** Appends advice for the case that the network has moved to another address, where retrying cannot help. */
export function withMovedNetworkAdvice(remedy: Sentence): Sentence {
  const moved = say`If the network has moved, members open its new network file under Settings, Connection, or run \`vouchsafe network use FILE\`.`;
  return listed([remedy, moved], ' ');
}

/**
 * Converts a connection failure, an RPC error or an invalid answer to an AppError. Returns all other errors unchanged.
 * Typical causes are a lagging or overloaded node, or a login page that answers instead of the node.
 */
export function chainFailure(error: unknown): unknown {
  if (error instanceof AppError) return error;
  const accessError = accessErrorIn(error);
  if (accessError !== undefined) return noAccessError(accessError);
  if (error instanceof NodeBusyError)
    return new AppError(
      'CHAIN_UNREACHABLE',
      {
        what: 'The blockchain server (chain node) is busy and keeps refusing requests.',
        consequence: 'Transactions that are waiting to be sent are kept. Vouchsafe sends them when the chain answers again.',
        remedy: 'Try again in a few minutes. If this happens often, ask the network operator to raise the request limits of that server.',
      },
      { data: { busy: true }, cause: error },
    );
  // Only errors of ethers have `shortMessage`. They come from the node or the connection.
  if (!(error instanceof Error && 'shortMessage' in error)) return error;
  const silent = isSilent(error);
  const fault = faultOf(error);
  return new AppError(
    'CHAIN_UNREACHABLE',
    {
      what:
        fault !== null
          ? say`The chain does not answer: ${fault.reason}.`
          : silent
            ? 'The chain does not answer.'
            : say`The chain node sent an invalid answer (${String((error as { code?: unknown }).code)}).`,
      consequence: 'Transactions that are waiting to be sent are kept. Vouchsafe sends them when the chain answers again.',
      remedy: withMovedNetworkAdvice(fault?.remedy ?? retryRemedy),
    },
    { cause: error },
  );
}

/**
 * Returns the error for a network that requires an access token, when this program got none.
 * The error has the same code as an outage, so callers wait and retry as they do when offline.
 */
function noAccessError(reason: AppError): AppError {
  const isRefused = isRefusedReader(reason);
  const { what, remedy } = reason.sentences;
  return new AppError(
    'CHAIN_UNREACHABLE',
    { what, consequence: 'The chain was not read. Transactions that are waiting to be sent are kept.', remedy },
    { data: { isRefused, ...(isProtocolMismatch(reason) && { needsUpdate: true }) }, cause: reason },
  );
}

/** If no node has answered at all, returns an error that names their hosts and ports. Returns all other errors unchanged. */
export function namingSilentNodes(error: unknown, urls: readonly string[]): unknown {
  if (!isAppError(error, 'CHAIN_UNREACHABLE') || error.data.halted || !isSilent(error.cause)) return error;
  if (faultOf(error.cause as Error) !== null) return error;
  const what = say`The chain does not answer at ${hostsAndPorts(urls).join(', ')}.`;
  const remedy = withMovedNetworkAdvice(firewallRemedy);
  return new AppError(error.code, { ...error.sentences, what, remedy }, { data: { isSilent: true }, cause: error.cause });
}

function faultOf(error: Error) {
  return connectionFault(error.cause) ?? poorLinkFault(error.cause ?? error);
}

function isSilent(error: unknown): boolean {
  return isError(error, 'NETWORK_ERROR') || isError(error, 'TIMEOUT') || isError(error, 'SERVER_ERROR');
}

/** Returns whether a node has answered, but does not offer the method or does not keep the data. */
export function isRefusal(error: unknown): boolean {
  if (isError(error, 'SERVER_ERROR')) return error.response?.statusCode === 400;
  return isError(error, 'UNKNOWN_ERROR') || isError(error, 'UNSUPPORTED_OPERATION');
}

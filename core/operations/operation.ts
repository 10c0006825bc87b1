/** Describes one operation of a member's program: a query, which only reads, or an action, which changes something. */
import type { z } from 'zod';

export interface Operation<Request extends z.ZodType = z.ZodType, Response extends z.ZodType = z.ZodType> {
  readonly kind: 'query' | 'action';
  readonly request: Request;
  readonly response: Response;
  /** Set if the operation is slow. The app lists it with its progress, and lets the user cancel it if `cancellable` is true. */
  readonly task?: { readonly cancellable: boolean };
}

export function query<Request extends z.ZodType, Response extends z.ZodType>(
  request: Request,
  response: Response,
): Operation<Request, Response> {
  return { kind: 'query', request, response };
}

export function action<Request extends z.ZodType, Response extends z.ZodType>(
  request: Request,
  response: Response,
): Operation<Request, Response> {
  return { kind: 'action', request, response };
}

/** An action that takes long. */
export function task<Request extends z.ZodType, Response extends z.ZodType>(
  request: Request,
  response: Response,
  cancellable = true,
): Operation<Request, Response> {
  return { kind: 'action', request, response, task: { cancellable } };
}

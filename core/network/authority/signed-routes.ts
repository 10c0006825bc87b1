/** Adds HTTP routes whose handlers run only after the request's signature has been checked, and its JSON body has been validated. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { requireSignedBody } from '../../platform/hosting/request-authentication.ts';
import { bodyBytes, readJsonBody } from '../../platform/http/server/http-service.ts';

/** Only a path with `:id` has this parameter. */
type Params = { readonly id: Hex };

export type OperatorRoutes = ReturnType<typeof operatorRoutesOf>;

export function operatorRoutesOf(app: FastifyInstance, requireOperator: (request: FastifyRequest) => Promise<void>) {
  return {
    get(path: string, handler: (params: Params) => unknown): void {
      app.get<{ Params: Params }>(path, async (request) => {
        await requireOperator(request);
        return handler(request.params);
      });
    },
    post<Body>(path: string, schema: z.ZodType<Body>, handler: (body: Body, params: Params) => unknown): void {
      app.post<{ Params: Params }>(path, async (request) => {
        await requireOperator(request);
        return handler(readJsonBody(bodyBytes(request), schema), request.params);
      });
    },
  };
}

/** Adds a POST route for large bodies. `senderOf` runs before the body is read, so that a stranger cannot make the server buffer one. */
export function addLargeRoute<Body, Sender>(
  app: FastifyInstance,
  path: string,
  { schema, bodyLimit, senderOf }: { schema: z.ZodType<Body>; bodyLimit: number; senderOf(request: FastifyRequest): Promise<Sender> },
  handler: (body: Body, sender: Sender) => unknown,
): void {
  const senders = new WeakMap<FastifyRequest, Sender>();
  const onRequest = async (request: FastifyRequest) => void senders.set(request, await senderOf(request));
  app.post(path, { onRequest, bodyLimit }, async (request) => {
    requireSignedBody(request);
    return handler(readJsonBody(bodyBytes(request), schema), senders.get(request) as Sender);
  });
}

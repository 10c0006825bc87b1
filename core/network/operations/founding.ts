/**
 * Declares the calls with which an operator creates a network or a node (one company's set of services), and adds, removes or moves nodes.
 * Each entry gives a call's request and response schemas, and operation.ts explains the notation. operator.ts includes these calls in the
 * table of all operator calls.
 */
import { z } from 'zod';
import { authoritiesMax } from '../../base/limits.ts';
import { noWindow, operator } from '../../platform/operations/operation.ts';
import { address, done, id32, line, nothing, path, shortName } from '../../platform/operations/shapes.ts';
import { confirmationsSchema } from '../../platform/rules/network/confirmations.ts';
import { foundingProgressSchema } from '../rules/nodes/founding-progress.ts';
import { planProgressSchema } from '../rules/nodes/plan-progress.ts';

export const authorityAddresses = z.array(line(400)).max(authoritiesMax);
export const host = line(253).trim().min(1);
/** A TCP port. 0 means any free port, or the current port if a node is being moved. */
export const port = z.int().min(0).max(65_535);
export const nodePorts = { port, validatorPort: port };

/** Accepts that strangers can read the chain. Without it, an open network neither begins to serve other computers nor uses their chain. */
const open = z.boolean().optional();
const reach = z.strictObject({ host, tls: z.strictObject({ certificate: path, privateKey: path }) }).partial();
const nodeLocation = reach
  .extend({ ...nodePorts, listen: z.strictObject({ host, port }), reverseProxy: line(2000), direct: z.boolean(), open })
  .partial();
const shape = z.strictObject({ name: z.string(), proxies: z.int(), threshold: z.int() });
const newNetwork = reach.extend({
  ...shape.shape,
  groups: z.array(z.int()).exactOptional(),
  chainId: z.int().optional(),
  firstPort: port.exactOptional(),
  /** The default is true, unless the variable `VOUCHSAFE_QUALITY_KEY` is `off`. */
  withQualityKey: z.boolean().exactOptional(),
  /** Without `confirmations`, only the chain's tag `finalized` makes a block final. */
  externalChain: z.strictObject({ rpcUrl: z.string(), confirmations: confirmationsSchema.optional() }).exactOptional(),
  open,
  founding: z.strictObject({ company: shortName.optional(), founders: authorityAddresses }).optional(),
});

export const foundingOperations = {
  'ownNetwork.init': noWindow.task(newNetwork, shape.extend({ development: z.boolean(), groups: z.array(z.int()) })),
  'ownNetwork.initNode': noWindow.task(nodeLocation.extend({ name: shortName.optional() }), done),
  /**
   * Creates a node with a network of this one company, or converts a sole operator's stopped network. Safe to repeat.
   * With `startsLater`, a port that cannot be opened now is only a warning.
   */
  'ownNetwork.foundNode': noWindow.task(nodeLocation.extend({ name: shortName.optional(), startsLater: z.boolean().optional() }), done),
  'ownNetwork.closeOldPorts': noWindow.task(nothing, done),
  'ownNetwork.initAuthority': noWindow.task(
    reach.extend({ name: shortName, port }),
    z.strictObject({ name: shortName, address: line(400), account: address }),
  ),
  'ownNetwork.upgrade': noWindow.task(nothing, shape.pick({ proxies: true })),
  /**
   * This call and the next two only propose a change, which the nodes carry out once it is approved.
   * They return null if the change is already in effect.
   */
  'ownNetwork.found': operator.task(
    z.strictObject({ name: shortName.optional(), addresses: authorityAddresses.min(1) }),
    foundingProgressSchema.nullable(),
  ),
  'ownNetwork.changeNodes': operator.task(
    z.strictObject({ add: authorityAddresses, remove: z.array(shortName).max(authoritiesMax), handsOver: z.boolean().optional() }),
    planProgressSchema.nullable(),
    { cancellable: false },
  ),
  'ownNetwork.move': operator.task(nodeLocation.extend({ newCertificate: z.boolean().optional() }), planProgressSchema.nullable(), {
    cancellable: false,
    windowRequest: () => z.strictObject({ host, ...nodePorts, newCertificate: z.boolean().optional() }),
  }),
  /**
   * This call and the next wait until a proposed change has finished. They report progress in the format that the proposing call returned.
   */
  'ownNetwork.awaitFounding': noWindow.task(nothing, shape.pick({ name: true })),
  'ownNetwork.awaitPlan': noWindow.task(z.strictObject({ id: id32 }), planProgressSchema),
} as const;

/**
 * Declares the calls with which an owner sets up a source, that is, a connection to an MQTT broker or an OPC UA server
 * (docs/spec/sources.md#machines). They test the connection, browse the machine's values, and preview how its messages become readings.
 * Each call has a request schema and a response schema. The app runs these calls in a background process, the `delegate`.
 * See operation.ts for the details.
 */

import { z } from 'zod';
import { listChoices } from '../../../base/list-choices.ts';
import { delegate } from '../../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../../platform/operations/page.ts';
import { done, errorView, fileToken, line, localId, localizedText, nothing, path, shortName } from '../../../platform/operations/shapes.ts';

export const fingerprint = z.string().regex(/^[0-9a-f]{64}$/);
/** Identifies an item in a machine's tree: an OPC UA node, or a broker's topic or series. */
export const itemId = z.string().min(1).max(4200);

/** How to log in at a machine, and which server to trust. The files are read once, and their content is stored encrypted. */
export const machineAccess = z.strictObject({
  user: z.string().min(1).max(256).optional(),
  password: z.string().max(1024).optional(),
  /** The client certificate that identifies the user, and its private key. */
  identity: z.strictObject({ certificate: path, key: path }).optional(),
  /** The certificates of the plant's own certificate authority. */
  authority: path.optional(),
  /** The SHA-256 of the server's certificate, which the user has confirmed. */
  fingerprint: fingerprint.optional(),
  /** Allows an OPC UA connection that is neither signed nor encrypted, and a password over `mqtt://` beyond this computer. */
  unencrypted: z.boolean().optional(),
  /** The client id and the TLS application protocol that a broker demands. An empty text removes the setting. */
  clientId: z
    .string()
    .max(128)
    .regex(/^\P{C}*$/u)
    .optional(),
  alpn: z
    .string()
    .max(255)
    .regex(/^[!-~]*$/)
    .optional(),
});

export type MachineAccess = z.infer<typeof machineAccess>;

const field = z.string().min(1).max(300);

/** A rule for turning a machine's messages into readings. `Rule` in dataset/readings/machine-readings.ts describes the fields. */
export const rule = z.strictObject({
  match: itemId,
  time: field.optional(),
  sensor: z.array(field).max(10).optional(),
  quality: field.optional(),
  good: z.array(z.string().min(1).max(100)).max(50).optional(),
  lists: z.enum(listChoices).optional(),
  sampleRate: field.optional(),
});
export type RuleView = z.infer<typeof rule>;
const rules = z.array(rule).max(200);

/** What a source takes from a machine. */
export const machineChoice = z.strictObject({
  /** The ids of the values that the user has selected. If a broker's source has none, it takes everything that arrives under its topic. */
  picks: z.array(itemId).max(10_000).optional(),
  /** The field of a JSON message that holds its time, with dots between nested names. `arrival` is the time of arrival. */
  timeField: field.optional(),
  /** Reads an OPC UA server's history from this time on. */
  historyFromMs: z.int().min(0).optional(),
  /** Replaces all earlier rules. */
  rules: rules.optional(),
  /** Allows the source to ask a Sparkplug device for a rebirth, in which the device announces all its metrics again. */
  rebirth: z.boolean().optional(),
});

export const connectionSteps = ['name', 'port', 'certificate', 'password', 'permission'] as const;
export type ConnectionStep = (typeof connectionSteps)[number];

export const certificateView = z.strictObject({
  fingerprint,
  subject: line(500),
  issuer: line(500),
  fromMs: z.int(),
  untilMs: z.int(),
});
export type CertificateView = z.infer<typeof certificateView>;

const ownCertificateView = certificateView.extend({ pem: z.string().max(16_384) });

export const connectionView = z.strictObject({
  /** The id stays valid for ten minutes after its last use, even if the connection has failed. */
  connectionId: localId,
  kind: line(20),
  address: line(4096),
  /** The steps before the failed one have passed. The error's remedy says what to ask the plant's administrator for. */
  failure: z.strictObject({ step: z.enum(connectionSteps), error: errorView }).nullable(),
  /** The server's certificate, if the user must confirm it. */
  toConfirm: certificateView.nullable(),
  isEncrypted: z.boolean(),
  /** This program's client certificate, which an OPC UA server's administrator must trust. */
  own: ownCertificateView.nullable(),
});
export type ConnectionView = z.infer<typeof connectionView>;

export const liveValueView = z.strictObject({
  id: itemId,
  /** The current value. If there is none, it is null, and `note` says why. */
  value: line(300).nullable(),
  atMs: z.int().nullable(),
  /** For example, that the value is a retained message of unknown age, or that its quality is bad. */
  note: localizedText.nullable(),
  /** The latest numbers since the connection began, oldest first. */
  recent: z.array(z.number()).max(60),
});
export type LiveValueView = z.infer<typeof liveValueView>;

export const machineItemView = liveValueView.extend({
  name: line(300),
  hasChildren: z.boolean(),
  /** The series (one sensor's readings) that the item would become. Null if the item cannot be selected. */
  series: z.strictObject({ name: line(300), kind: z.enum(['number', 'text']), unit: line(100).nullable() }).nullable(),
  /** The fields of the item's JSON message that could be its time. */
  timeFields: z.array(line(300)).max(20),
});
export type MachineItemView = z.infer<typeof machineItemView>;

const previewedMessage = z.strictObject({
  arrivalMs: z.int(),
  text: line(2000),
  readings: z.array(z.strictObject({ series: line(300), value: line(300), unit: line(100).nullable(), atMs: z.int() })).max(100),
  setAside: z.array(z.strictObject({ series: line(300).nullable(), why: localizedText })).max(100),
  /** The readings that would be stored with a warning. */
  inDoubt: z
    .array(z.strictObject({ series: line(300), why: localizedText }))
    .max(100)
    .optional(),
});

export const previewView = z.strictObject({
  /** The topic or variable, as a rule names it. */
  match: itemId,
  /** The fields that a rule can name. */
  fields: z.array(line(300)).max(200),
  messages: z.array(previewedMessage).max(10),
});
export type PreviewView = z.infer<typeof previewView>;

/** The settings of a source that connects to a machine, without its secrets. */
export const machineView = z.strictObject({
  user: line(256).nullable(),
  hasPassword: z.boolean(),
  hasIdentity: z.boolean(),
  hasAuthority: z.boolean(),
  fingerprint: fingerprint.nullable(),
  unencrypted: z.boolean(),
  picks: z.array(itemId),
  timeField: line(300).nullable(),
  historyFromMs: z.int().nullable(),
  rules,
  rebirth: z.boolean(),
  clientId: line(128).nullable(),
  alpn: line(255).nullable(),
  /** The step at which the source's connection fails now. */
  failedStep: z.enum(connectionSteps).nullable(),
});

/** Without a value, the time field stays as it is. With null, the source finds the time by itself. */
export const timeFieldChange = machineChoice.shape.timeField.nullable();

export const connectionRef = z.strictObject({ connectionId: localId });

/** The app's window may name a source only by a network URL, and never by a local path. */
export const sourceUrl = line(4096).regex(/^(?!file:)[a-z][a-z.]+:\/\//i);
export const keyPairTokens = z.strictObject({ certificate: fileToken, key: fileToken });

export const machineOperations = {
  /**
   * Tries to connect. `to` is an address, a stored source, or an earlier connection, which this one replaces.
   * `access` adds to what that source or connection has, so a password is asked for only once.
   * A source with `url` is tested at that new address.
   */
  'source.connect': delegate.action(
    z.strictObject({
      to: z.union([z.strictObject({ url: path }), z.strictObject({ source: shortName, url: path.optional() }), connectionRef]),
      access: machineAccess,
      timeField: timeFieldChange,
      rules: rules.optional(),
    }),
    connectionView,
    {
      withoutDelegate: 'create',
      windowRequest: (request) =>
        request.extend({
          to: z.union([
            z.strictObject({ url: sourceUrl }),
            z.strictObject({ source: shortName, url: sourceUrl.optional() }),
            connectionRef,
          ]),
          access: machineAccess.omit({ password: true }).extend({ identity: keyPairTokens.optional(), authority: fileToken.optional() }),
          /** If set, the app first asks for the password of `access.user` in a separate window. */
          askPassword: z.boolean().optional(),
        }),
      windowResponse: (response) => response.nullable(),
    },
  ),
  /** Lists the children of `parent`, or the top of the tree. With `search`, it lists all values below `parent` that match every word. */
  'source.browse': delegate.query(
    searchRequest.extend({ ...connectionRef.shape, parent: itemId.nullable() }),
    pageView(machineItemView).extend({ note: localizedText.nullable() }),
    [],
  ),
  'source.watch': delegate.query(connectionRef.extend({ ids: z.array(itemId).max(200) }), z.array(liveValueView), []),
  /** Shows what these rules make of the recent messages of a topic, series or variable. It changes nothing. */
  'source.preview': delegate.query(connectionRef.extend({ id: itemId, rules }), previewView, []),
  /** Closes one connection, or all connections if no id is given. */
  'source.disconnect': delegate.action(connectionRef.partial(), done),
  /**
   * Returns this program's client certificate for OPC UA servers.
   * With `path`, the call also saves the certificate, in DER unless the name ends in `.pem`.
   */
  'source.certificate': delegate.action(z.strictObject({ path: path.optional() }), ownCertificateView.extend({ path: path.nullable() }), {
    withoutDelegate: 'create',
    saveAs: 'vouchsafe.der',
    windowRequest: () => nothing,
    windowResponse: (response) => response.nullable(),
  }),
} as const;

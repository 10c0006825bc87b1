/** Extracts the templates of user-facing messages from the source. Also finds error messages that cannot be translated. */
import { parseAst } from 'rolldown/parseAst';
import { projectFiles, readProjectFile } from './project.ts';

/** Matches the source files whose messages are translated. It excludes the command line and its demo, which are English only. */
const spoken = /^(?:core\/(?!cli\/|demo\/)|electron\/|renderer\/).*\.tsx?$/;
const sentenceNames = ['what', 'consequence', 'remedy'];

interface Node {
  readonly type: string;
  readonly start: number;
  readonly [field: string]: unknown;
}

interface MessagesInSource {
  /** Maps each template to the file that contains it. */
  readonly templates: ReadonlyMap<string, string>;
  /** The file and line of each error message that inserts a value without the `say` tag. Such a message cannot be translated. */
  readonly loose: readonly string[];
}

/** Parses the source files and collects their messages. */
export function messagesInSource(): MessagesInSource {
  const templates = new Map<string, string>();
  const loose: string[] = [];
  const sources = projectFiles()
    .filter((name) => spoken.test(name))
    .map((file) => ({ file, text: readProjectFile(file) }))
    .filter(({ text }) => /\bsay`|\bconsequence\b/.test(text))
    .map((source) => ({ ...source, nodes: nodesOf(source.file, source.text) }));
  const allCalls = sources.flatMap(({ nodes }) => nodes.filter(({ type }) => type === 'CallExpression'));
  for (const { file, text, nodes } of sources) {
    const found = (template: string) => /\p{L}/u.test(template.replaceAll(/\{\d+\}/g, '')) && templates.set(template, file);
    for (const node of nodes) {
      if (node.type === 'TaggedTemplateExpression' && (node.tag as Node).name === 'say') found(templateOf(node.quasi as Node));
      for (const sentence of sentencesOfError(node)) {
        for (const expression of expressionsBehind(sentence, nodes, allCalls)) {
          if (expression.type === 'Literal' && typeof expression.value === 'string') found(expression.value);
          if (expression.type === 'TemplateLiteral') found(templateOf(expression));
          const isPlain = expression.type !== 'BinaryExpression' && !(expression.expressions as Node[] | undefined)?.length;
          if (!isPlain && ['BinaryExpression', 'TemplateLiteral'].includes(expression.type))
            loose.push(`${file}:${text.slice(0, expression.start).split('\n').length}`);
        }
      }
    }
  }
  return { templates, loose };
}

/** Returns the string literals and the templates of a source file. */
export function stringsIn(file: string): string[] {
  return nodesOf(file, readProjectFile(file)).flatMap((node) => {
    if (node.type === 'TemplateLiteral') return [templateOf(node)];
    return node.type === 'Literal' && typeof node.value === 'string' ? [node.value] : [];
  });
}

function nodesOf(file: string, text: string): Node[] {
  return within(parseAst(text, { lang: file.endsWith('x') ? 'tsx' : 'ts' }));
}

function within(node: unknown, found: Node[] = []): Node[] {
  if (Array.isArray(node)) for (const part of node) within(part, found);
  else if (typeof node === 'object' && node !== null) {
    if ('type' in node && typeof node.type === 'string') found.push(node as Node);
    for (const part of Object.values(node)) within(part, found);
  }
  return found;
}

function templateOf({ quasis }: Node): string {
  return (quasis as { value: { cooked: string } }[])
    .map(({ value }) => value.cooked)
    .reduce((text, part, index) => `${text}{${index - 1}}${part}`);
}

/**
 * Returns the expressions for `what`, `consequence` and `remedy` if the node describes an error.
 * Such a node is either a `new AppError(...)` expression, or an object with a `consequence` property.
 */
function sentencesOfError(node: Node): Node[] {
  const ofError = node.type === 'NewExpression' && (node.callee as Node).name === 'AppError' ? (node.arguments as Node[])[1] : undefined;
  const object = ofError ?? node;
  if (object.type !== 'ObjectExpression') return [];
  const properties = (object.properties as Node[]).filter(({ type }) => type === 'Property');
  const named = properties.filter(({ key }) => sentenceNames.includes((key as Node).name as string));
  const isError = ofError !== undefined || named.some(({ key }) => (key as Node).name === 'consequence');
  return isError ? named.map(({ value }) => value as Node) : [];
}

/** Returns the values that an expression can have. The search follows conditionals, constants and function arguments. */
function expressionsBehind(node: Node, nodes: readonly Node[], allCalls: readonly Node[], seen = new Set<Node>()): Node[] {
  const behind = (part: unknown) => expressionsBehind(part as Node, nodes, allCalls, seen);
  // A common name has many declarations. Without this check, the search would visit each of them once for every path to it.
  if (seen.has(node)) return [];
  seen.add(node);
  if (node.type === 'ConditionalExpression') return [node.consequent, node.alternate].flatMap(behind);
  if (node.type === 'MemberExpression' && (node.object as Node).type === 'ObjectExpression')
    return ((node.object as Node).properties as Node[]).flatMap(({ value }) => behind(value));
  if (node.type !== 'Identifier') return [node];
  const exported = new Set(nodes.flatMap(({ type, declaration }) => (type === 'ExportNamedDeclaration' ? [declaration] : [])));
  return nodes.flatMap((made) => {
    if (made.type === 'VariableDeclarator' && (made.id as Node).name === node.name) return made.init === null ? [] : behind(made.init);
    const isArrow = made.type === 'VariableDeclarator' && (made.init as Node | null)?.type === 'ArrowFunctionExpression';
    if (!isArrow && made.type !== 'FunctionDeclaration') return [];
    const parameters = (isArrow ? (made.init as Node).params : made.params) as Node[];
    const index = parameters.findIndex(({ name }) => name === node.name);
    if (index < 0) return [];
    const calls = (exported.has(made) ? allCalls : nodes).filter(
      ({ type, callee }) => type === 'CallExpression' && (callee as Node).name === (made.id as Node).name,
    );
    return calls.flatMap((call) => {
      const given = (call.arguments as Node[])[index];
      return given === undefined ? [] : behind(given);
    });
  });
}

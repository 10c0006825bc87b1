/** Shows a page of the documentation. Markdown becomes React elements and never HTML, so a page cannot run code or load anything. */
import type { MarkedToken, Token } from 'marked';
import { createElement, Fragment, type ReactNode } from 'react';
import { Link } from 'react-aria-components';
import { anchorOf, type HelpLocation, pictureOf, targetOf, tokensOf } from './pages.ts';

export function Markdown({ page, onFollow }: { readonly page: string; readonly onFollow: (target: HelpLocation) => void }) {
  const each = <Item,>(items: readonly Item[], show: (item: Item) => ReactNode) => createElement(Fragment, null, ...items.map(show));
  const renderTokens = (tokens: readonly Token[]) => each(tokens as readonly MarkedToken[], renderToken);

  function renderToken(token: MarkedToken): ReactNode {
    switch (token.type) {
      case 'heading':
        // The dialog's title is an `h2`, so the page's headings start at `h3`.
        return createElement(
          `h${Math.min(token.depth + 2, 6)}`,
          { 'data-anchor': anchorOf(token.text), tabIndex: -1 },
          renderTokens(token.tokens),
        );
      case 'paragraph':
        return <p>{renderTokens(token.tokens)}</p>;
      case 'strong':
      case 'em':
      case 'blockquote':
        return createElement(token.type, null, renderTokens(token.tokens));
      case 'list':
        return createElement(
          token.ordered ? 'ol' : 'ul',
          token.ordered ? { start: token.start } : null,
          each(token.items, (item) => <li>{renderTokens(item.tokens)}</li>),
        );
      case 'table':
        return (
          <table>
            <thead>
              <tr>{each(token.header, (cell) => createElement(cell.text === '' ? 'td' : 'th', null, renderTokens(cell.tokens)))}</tr>
            </thead>
            <tbody>
              {each(token.rows, (row) =>
                createElement('tr', null, ...row.map((cell) => createElement('td', null, renderTokens(cell.tokens)))),
              )}
            </tbody>
          </table>
        );
      case 'code':
        return <pre>{token.text}</pre>;
      case 'codespan':
        return <code>{token.text}</code>;
      case 'link': {
        const target = targetOf(page, token.href);
        return target === undefined ? (
          renderTokens(token.tokens)
        ) : (
          <Link onPress={() => onFollow(target)}>{renderTokens(token.tokens)}</Link>
        );
      }
      case 'image':
        return <img src={pictureOf(page, token.href)} alt={token.text} />;
      case 'text':
        return token.tokens === undefined ? token.text : renderTokens(token.tokens);
      case 'escape':
        return token.text;
      default:
        return token.raw;
    }
  }
  return renderTokens(tokensOf(page));
}

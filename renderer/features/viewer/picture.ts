/**
 * Exports the viewer's charts as one PNG image.
 * It copies the canvas of each chart (panel) onto a new canvas, below a title and with a legend for each.
 */
import { token } from '../../ui/chart-drawing.ts';
import type { Line } from './lines.ts';

const PADDING = 24;
const LINE_HEIGHT = 22;
const SWATCH_WIDTH = 16;

interface PicturePanel {
  readonly plot: HTMLCanvasElement;
  readonly legend: readonly Pick<Line, 'label' | 'colour' | 'isDashed'>[];
}

/** Returns a PNG file in base64. */
export function pictureOf(title: string, subtitle: string, panels: readonly PicturePanel[]): string {
  const width = Math.max(...panels.map(({ plot }) => plot.clientWidth));
  const height = panels.reduce((sum, { plot, legend }) => sum + plot.clientHeight + legend.length * LINE_HEIGHT, 2.5 * LINE_HEIGHT);
  const canvas = document.createElement('canvas');
  canvas.width = (width + 2 * PADDING) * devicePixelRatio;
  canvas.height = (height + 2 * PADDING) * devicePixelRatio;
  const context = canvas.getContext('2d') as CanvasRenderingContext2D;
  context.fillStyle = token('--surface');
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.scale(devicePixelRatio, devicePixelRatio);
  context.translate(PADDING, PADDING);
  context.fillStyle = token('--text');
  context.textBaseline = 'middle';
  context.lineWidth = 3;
  const writeLine = (text: string, indent = 0) => {
    context.fillText(text, indent, LINE_HEIGHT / 2, width - indent);
    context.translate(0, LINE_HEIGHT);
  };
  context.font = `bold ${token('--size-4')} ${token('--font-text')}`;
  writeLine(title);
  context.font = `${token('--size-2')} ${token('--font-text')}`;
  writeLine(subtitle);
  context.translate(0, LINE_HEIGHT / 2);
  for (const { plot, legend } of panels) {
    for (const { label, colour, isDashed } of legend) {
      context.strokeStyle = token(colour);
      context.setLineDash(isDashed ? [6, 4] : []);
      context.stroke(new Path2D(`M0 ${LINE_HEIGHT / 2}h${SWATCH_WIDTH}`));
      writeLine(label, 1.5 * SWATCH_WIDTH);
    }
    context.drawImage(plot, 0, 0, plot.clientWidth, plot.clientHeight);
    context.translate(0, plot.clientHeight);
  }
  return canvas.toDataURL('image/png').replace(/^.*,/, '');
}

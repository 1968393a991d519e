import type { HeldMessageView } from '../history/held-messages.js';
import type { Point, Size } from './geometry.js';
import { type Label, type LabeledItem, labelsFor } from './label-layout.js';
import type { Form, Mark } from './message-markers.js';
import { svgButton } from './svg-button.js';
import { painted, type ValueColors } from './value-colors.js';

interface Props {
  readonly marks: readonly Mark[];
  readonly nodes: readonly Point[];
  readonly size: Size;
  /** The labels on links, which message labels must not overlap. */
  readonly words: readonly LabeledItem[];
  readonly values: ValueColors | undefined;
  /** Called when the user clicks a message that the simulation is holding back, to deliver it to its receiver. */
  readonly deliver: ((message: HeldMessageView) => void) | undefined;
}

/**
 * SVG paths of the message shapes, each pointing in the direction of travel. Queries and promises are round, and messages with values are
 * boxes.
 */
const [DROP, BOX, ARROW] = ['M3 -8 L13 0 L3 8 A9 9 0 1 1 3 -8 Z', 'M-11 -9 H4 L13 0 L4 9 H-11 Z', 'M-7 -6 H2 L9 0 L2 6 H-7 Z'];
const SHAPES: Readonly<Record<Form, readonly [shape: string, sign?: string]>> = {
  asks: [DROP, '?'],
  promises: [DROP, '✓'],
  proposes: [BOX],
  votes: [BOX, '✓'],
  refuses: [DROP, '✗'],
  tells: [ARROW],
};

export const Messages = ({ marks, nodes, size, words: linkLabels, values, deliver }: Props) => {
  const labeled = marks.filter(({ text }) => text !== '');
  const labels = new Map(labelsFor(labeled, nodes, size, linkLabels).map((label) => [label.id, label]));
  return (
    <>
      {marks.map((mark) => (
        <MessageMark
          key={mark.id}
          mark={mark}
          colour={values?.colorOfMentionedValue(mark.subject)}
          label={labels.get(mark.id)}
          deliver={deliver}
        />
      ))}
    </>
  );
};

const MessageMark = ({
  mark,
  colour,
  label,
  deliver,
}: {
  readonly mark: Mark;
  readonly colour: string | undefined;
  readonly label: Label | undefined;
  readonly deliver: Props['deliver'];
}) => {
  const { at, angle, form, title, waits, way } = mark;
  const looks = `${mark.looks} ${form}${colour === undefined ? '' : ' valued'}`;
  const [shape, sign] = SHAPES[form];
  const button = waits && deliver && svgButton(`${waits.from} → ${waits.to}: ${waits.text}`, () => deliver(waits));
  return (
    <g class={looks} style={painted(colour)} transform={`translate(${at.x} ${at.y})`} {...button}>
      {button && <circle class="reach" r={22} />}
      <title>{title}</title>
      {way && (
        <line class="way" x1={way[0].x - at.x} y1={way[0].y - at.y} x2={way[1].x - at.x} y2={way[1].y - at.y} marker-end="url(#head)" />
      )}
      {mark.looks === 'mark routine' ? <circle r={3} /> : <path class="shape" d={shape} transform={`rotate(${angle})`} />}
      {sign !== undefined && mark.looks !== 'mark lost' && (
        <text class="sign" y={4.5} text-anchor="middle">
          {sign}
        </text>
      )}
      {label !== undefined && Math.abs(label.dy) > label.line && (
        <line class="leash" x2={label.dx / 2} y2={label.dy - Math.sign(label.dy) * 9} />
      )}
      {mark.looks === 'mark lost' && (
        <text y={5} text-anchor="middle">
          ✗
        </text>
      )}
      {label?.lines.map((line, i) => (
        <text
          key={line}
          class="kind"
          x={label.dx}
          y={label.dy + 5 + (i - (label.lines.length - 1) / 2) * label.line}
          text-anchor={label.anchor}
        >
          {line}
        </text>
      ))}
    </g>
  );
};

import type { InputHTMLAttributes } from 'preact';
import { useState } from 'preact/hooks';

interface Props extends Pick<InputHTMLAttributes, 'min' | 'max' | 'step'> {
  readonly type?: 'number';
  readonly label: string;
  readonly value: string;
  /** Returns what the user must enter instead, or undefined if the text is valid. */
  readonly check: (text: string) => string | undefined;
  readonly set: (text: string) => void;
}

/**
 * An input that passes on only valid text, and otherwise says what it needs. It keeps the text that is being typed, which each arriving
 * result would otherwise overwrite.
 */
export const CheckedField = ({ label, value, check, set, ...attributes }: Props) => {
  const [edit, setEdit] = useState<{ readonly of: string; readonly text: string; readonly problem?: string }>();
  const of = `${label} ${value}`;
  const { text = value, problem } = edit?.of === of ? edit : {};
  const commit = (entered: string): void => {
    const found = check(entered);
    setEdit(found === undefined ? undefined : { of, text: entered, problem: found });
    if (found === undefined && entered !== value) set(entered);
  };
  return (
    <>
      <input
        {...attributes}
        aria-label={label}
        aria-invalid={problem !== undefined || text === ''}
        value={text}
        onInput={({ currentTarget }) => setEdit({ of, text: currentTarget.value })}
        onChange={({ currentTarget }) => commit(currentTarget.value.trim())}
      />
      {problem !== undefined && (
        <small class="problem" role="alert">
          {problem} {value !== '' && `The comparison still uses ${value}.`}
        </small>
      )}
    </>
  );
};

interface Props {
  readonly open: (files: readonly File[]) => void;
}

export const OpenFile = ({ open }: Props) => (
  <label class="button">
    open a recording
    <input
      type="file"
      accept=".gz,.json"
      multiple
      onChange={({ currentTarget }) => {
        const files = [...(currentTarget.files ?? [])];
        // Reset the input so that the same file can be chosen again.
        currentTarget.value = '';
        if (files.length > 0) open(files);
      }}
    />
  </label>
);

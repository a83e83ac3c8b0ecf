// Places in a text, as in the core: the line and its byte of UTF-8, both counted from 1.

export function placesOf(text: string): (offset: number) => [line: number, column: number] {
  const starts = [0];
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) starts.push(at + 1);
  const encoder = new TextEncoder();
  return (offset) => {
    let line = 0;
    for (let end = starts.length; end - line > 1; ) {
      const middle = (line + end) >> 1;
      if (starts[middle]! <= offset) line = middle;
      else end = middle;
    }
    return [line + 1, encoder.encode(text.slice(starts[line], offset)).length + 1];
  };
}

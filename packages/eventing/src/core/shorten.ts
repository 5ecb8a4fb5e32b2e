/** Stands where the middle of a text was left out. */
export const gap = ' [...] ';

/** Leaves out the middle of a text that is too long. A message often begins with what failed, such as a statement, and ends with the reason. */
export const shorten = (text: string, maxLength: number): string => {
  if (text.length <= maxLength) return text;
  const half = Math.floor((maxLength - gap.length) / 2);
  // A cut can fall between the two halves of an emoji.
  const start = text.slice(0, half).replace(/\p{Surrogate}$/u, '');
  const end = text.slice(-half).replace(/^\p{Surrogate}/u, '');
  // With `+`, the result would refer to the whole text, and keep it in memory.
  return [start, gap, end].join('');
};

/** Like `shorten`, for a limit in bytes of UTF-8. */
export const shortenToBytes = (text: string, maxBytes: number): string => {
  let short = shorten(text, maxBytes);
  while (Buffer.byteLength(short) > maxBytes) short = shorten(text, Math.floor(short.length * 0.9));
  return short;
};

/**
 * Shortens the message of a stack, and drops its last frames. The message and the frames each get half of the limit, plus what the other does not
 * need. `headline` is the error's name and message, which may quote the frames of another error.
 */
export const shortenStack = (stack: string, headline: string, maxBytes: number): string => {
  const headlineLength = stack.startsWith(headline) ? headline.length : 0;
  const message = stack.slice(0, headlineLength + stack.slice(headlineLength).search(/\n +at |$/));
  const frames = stack.slice(message.length);
  const bytesForMessage = Math.max(maxBytes / 2, maxBytes - Buffer.byteLength(frames));
  return truncate(shortenToBytes(message, bytesForMessage) + frames, maxBytes);
};

/** Keeps only the beginning of a text that is too long. */
export const truncate = (text: string, maxBytes: number): string => {
  const bytes = Buffer.from(text);
  if (bytes.length <= maxBytes) return text;
  return bytes.toString('utf8', 0, maxBytes).replace(/\uFFFD$/, '');
};

/** Changes as people make them; the node groups the steps of programs. */

const WORDS = {
  create: 'created', mkdir: 'created', write: 'changed', truncate: 'changed', rename: 'moved', delete: 'deleted',
  mtime: 'touched', unlock: 'unlocked', takeover: 'replaced',
};

/** A change with the path that it led to, the entry `from` which it began after, and a word for what was done. */
export function editOf(change) {
  return {
    ...change,
    from: (change.firstIndex ?? change.index) - 1,
    path: change.to ?? change.path,
    word: change.replaces ? WORDS.write : WORDS[change.kind] ?? change.kind,
  };
}

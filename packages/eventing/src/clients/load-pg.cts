// CommonJS, because `require` in `try` is the form of an optional dependency that Node, Jest and bundlers all understand.
const loadPg = (): unknown => {
  try {
    return require('pg');
  } catch (cause) {
    throw new Error('listen: needs the package pg. Run: npm install pg', { cause });
  }
};

export = loadPg;

/**
 * The MiniSearch options, for building the index, for the browser and for the website's test. VitePress sends each function to the browser
 * as source text, so a function must not refer to anything outside itself.
 */
export const miniSearch = {
  options: {
    // Keeps error codes and metric names whole, and splits at backticks and operators too.
    tokenize: (text) => text.replace(/&#?\w+;/g, ' ').match(/[\p{L}\p{N}_]+/gu) ?? [],
    // Drops stop words, and strips English endings, so that "sharding" finds "shards". A name with underscores also yields its parts.
    processTerm: (term) => {
      const stopWord = /^(an?|the|of|to|in|on|for|with|and|or|is|are|it|i|my|do|does|can|how|what|why|when)$/;
      const word = term.toLowerCase();
      if (stopWord.test(word)) return null;
      const stem = (one) =>
        one
          .replace(/(?<=...)ie[sd]$/, 'y')
          .replace(/(?<=..[^su])s$/, '')
          .replace(/(?<=...)(ing|ed|ment|e)$/, '')
          .replace(/(?<=..)([gmnpt])\1$/, '$1');
      return word.includes('_') ? [word, ...word.split('_').filter(Boolean).map(stem)] : stem(word);
    },
  },
  searchOptions: {
    prefix: (term, i, terms) => i === terms.length - 1 && term.length > 1,
    fuzzy: (term) => (term.length > 5 ? 1 : false),
    boost: { title: 4, titles: 2, text: 1 },
    // Ranks the manual above the API reference, except for the exact name of an export such as `startNode`.
    boostDocument: (id, term, { title, titles }) => {
      const isPageTop = titles.length === 0;
      if (!/\/api\/(modules\/)?[\w-]+\.html/.test(id)) return (isPageTop ? 2 : 1) * (id.includes('/examples/') ? 0.7 : 1);
      const name = title.replace('()', '').toLowerCase();
      const isNamed = /[a-z][A-Z]/.test(title) && name.startsWith(term) && name.length - term.length <= 4;
      if (isNamed) return isPageTop ? 3 : 1;
      return isPageTop ? 0.4 : 0.15;
    },
  },
};

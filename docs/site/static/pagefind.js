// Makes Pagefind also list the pages that lack a word of the query. search.html gives this file to Pagefind's UI.
// Pagefind alone lists only pages with every word, and has no setting for that. But readers use words of their own:
// of the 40 queries in tests/docs/questions.py, it answered 29 at best, and answers 35 with this file.

import * as pagefind from "../pagefind/pagefind.js";

// Adds up each page's scores. A page keeps the excerpts of its best hit.
function merge(searches) {
  const hits = searches.flatMap((search) => search.results).sort(bestFirst);
  const pages = [...Map.groupBy(hits, (hit) => hit.id).values()];
  for (const own of pages) {
    // Not a copy: Pagefind drops a hit's excerpts when its object is garbage collected.
    own[0].score = own.reduce((sum, hit) => sum + hit.score, 0);
  }
  return pages.map((own) => own[0]).sort(bestFirst);
}

function bestFirst(first, second) {
  return second.score - first.score;
}

export function createInstance(options) {
  const index = pagefind.createInstance(options);

  // Searches for the whole query, and for each of its words. A query in quotes is an exact phrase.
  async function search(query) {
    const words = query.includes('"') ? [] : query.split(" ");
    const searches = await Promise.all([query, ...words].map((term) => index.search(term)));
    return { results: merge(searches) };
  }

  // The manual has no filters. If the UI waited for them, it would show the first query's results for a later query.
  return { ...index, search, filters: async () => ({}) };
}

// The site's search. Sphinx's own search finds nothing if one word of a question is missing from a page,
// and lists most hits in alphabetical order. This one ranks sections by BM25, and shows the best section of each page.
// SECTIONS comes from search_sections.py. Stemmer and stopwords come from Sphinx's language_data.js.

const SATURATION = 1.2; // BM25's k1
const LENGTH_PENALTY = 0.6; // BM25's b
const HEADING_WEIGHT = 4; // a word in a heading counts as four in the text
const TITLE_WEIGHT = 2;
const PAIR_WEIGHT = 0.5;
const MOST_HITS = 15;
const EXCERPT_LENGTH = 260;
// Most readers look for a guide. The reference and the pages on the background use the same words, so they count less.
const PAGE_WEIGHTS = [
  [/^(CHANGELOG|CONTRIBUTING|docs\/(design|measurements|architecture|testing))/, 0.6],
  [/^docs\/reference/, 0.8],
];
// Sphinx ignores these words, but they tell "pods are not evicted" from "pods are evicted again".
const TELLING_WORDS = new Set(["no", "not", "off", "down", "only", "again", "same", "too"]);

const stemmer = new Stemmer();
const stems = new Map();

function stem(word) {
  if (!stems.has(word)) {
    stems.set(word, stemmer.stemWord(word));
  }
  return stems.get(word);
}

// "tooManyRestarts" gives its own stem, and those of its three words.
function stemsOf(text) {
  const words = text.match(/[\p{L}\p{N}]+/gu) ?? [];
  return words
    .flatMap((word) => [...new Set([word, ...word.split(/(?<=\p{Ll})(?=\p{Lu})/u)])])
    .map((word) => word.toLowerCase())
    .filter((word) => word.length > 1 && (TELLING_WORDS.has(word) || !stopwords.has(word)))
    .map(stem);
}

// Each pair of neighbouring words is a term too, so that a phrase ranks above its scattered words.
function termsOf(text) {
  const words = stemsOf(text);
  const pairs = words.slice(1).map((word, index) => `${words[index]} ${word}`);
  return [...words, ...pairs];
}

// Returns a text's length, and how often it has each term. `parts` are pairs of a string and its weight.
function countTerms(parts) {
  const counts = new Map();
  let length = 0;
  for (const [text, weight] of parts) {
    for (const term of termsOf(text)) {
      counts.set(term, (counts.get(term) ?? 0) + weight);
      length += 1;
    }
  }
  return { counts, length };
}

// Returns the BM25 score of each counted text.
function score(texts, terms) {
  const meanLength = texts.reduce((sum, text) => sum + text.length, 0) / texts.length;
  const scores = texts.map(() => 0);
  for (const term of terms) {
    const having = texts.filter((text) => text.counts.has(term)).length;
    const rarity = Math.log(1 + (texts.length - having + 0.5) / (having + 0.5));
    const weight = term.includes(" ") ? PAIR_WEIGHT : 1;
    texts.forEach((text, index) => {
      const count = text.counts.get(term) ?? 0;
      const damping = SATURATION * (1 - LENGTH_PENALTY + (LENGTH_PENALTY * text.length) / meanLength);
      scores[index] += (weight * rarity * count * (SATURATION + 1)) / (count + damping);
    });
  }
  return scores;
}

function pageWeight(page) {
  const [, weight] = PAGE_WEIGHTS.find(([pattern]) => pattern.test(page)) ?? [null, 1];
  return weight;
}

function partsOf(section) {
  return [[section.title, TITLE_WEIGHT], [section.heading, HEADING_WEIGHT], [section.text, 1]];
}

// Returns the best section of each page that has one of the terms, best first.
function search(terms) {
  const scores = score(SECTIONS.map((section) => countTerms(partsOf(section))), terms);
  const hits = SECTIONS
    .map((section, index) => ({ section, points: scores[index] * pageWeight(section.page) }))
    .filter((hit) => hit.points > 0)
    .sort((first, second) => second.points - first.points);
  const bestByPage = new Map();
  for (const { section } of hits) {
    if (!bestByPage.has(section.page)) {
      bestByPage.set(section.page, section);
    }
  }
  return [...bestByPage.values()].slice(0, MOST_HITS);
}

// Returns the text from the sentence with the most terms onwards.
function excerpt(section, terms) {
  const sentences = section.text.split(/(?<=[.?]) /);
  const matches = sentences.map((sentence) => new Set(termsOf(sentence).filter((term) => terms.has(term))).size);
  const text = sentences.slice(matches.indexOf(Math.max(...matches))).join(" ");
  return text.length > EXCERPT_LENGTH ? `${text.slice(0, EXCERPT_LENGTH)}…` : text;
}

function listItem(section, terms) {
  const link = document.createElement("a");
  link.href = `${section.page}.html#${section.anchor}`;
  link.textContent = section.heading === section.title ? section.title : `${section.title} › ${section.heading}`;
  const context = document.createElement("p");
  context.className = "context";
  context.textContent = excerpt(section, terms);
  const item = document.createElement("li");
  item.append(link, context);
  return item;
}

function showResults() {
  const query = new URLSearchParams(location.search).get("q") ?? "";
  for (const field of document.querySelectorAll('input[name="q"]')) {
    field.value = query;
  }
  const terms = new Set(termsOf(query));
  const sections = search(terms);
  document.querySelector("ul.search").append(...sections.map((section) => listItem(section, terms)));
  document.querySelector(".search-summary").textContent = sections.length
    ? `Search finished. These pages match “${query}” best:`
    : `Search finished. No page matches “${query}”. Try a word from a message, or the name of a setting.`;
}

showResults();

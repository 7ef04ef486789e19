// ESLint's recommended rules, for the scripts of the web UI.
module.exports = [
  require("@eslint/js").configs.recommended,
  { languageOptions: { globals: require("globals").browser } },
];

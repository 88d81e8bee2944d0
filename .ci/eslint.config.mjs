import js from "../bin/javascript/node_modules/@eslint/js/src/index.js";
import globals from "../bin/javascript/node_modules/globals/index.js";

export default [
  js.configs.recommended,
  {files: ["**/*.js"], languageOptions: {globals: globals.browser}},
  {files: ["**/*.mjs"], languageOptions: {globals: globals.node}},
];

// Package docs holds the page of the manual that "simrun explain" quotes.
package docs

import _ "embed" // for go:embed

// Glossary is the text of glossary.md.
//
//go:embed glossary.md
var Glossary string

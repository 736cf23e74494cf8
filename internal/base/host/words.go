package host

import "fmt"

// WordsOf returns the name and the arguments of the first of some go-redis commands, apart from a MULTI.
func WordsOf[C interface{ Args() []any }](commands []C) (words []string) {
	for _, command := range commands {
		if args := command.Args(); len(args) > 0 && args[0] != "multi" {
			for _, arg := range args {
				words = append(words, fmt.Sprint(arg))
			}
			break
		}
	}
	return words
}

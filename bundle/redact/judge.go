package redact

// SecretName reports whether the name of a flag, a variable or a field calls its value a secret.
func SecretName(name string) bool {
	return classOf([]byte(name), 0, len(name)) >= token || callsSecret([]byte(name))
}

// Unusual reports a word that is neither a name, a path nor a number, so that it may be a secret wherever it stands.
func Unusual(word string) bool { return gradeOf([]byte(word)) == unusual }

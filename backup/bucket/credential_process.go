package bucket

import (
	"context"
	"encoding/json"
	"errors"
	"os/exec"
	"runtime"
	"strings"
	"time"
	"unicode"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// processTimeout leaves a person the time to unlock a key.
const processTimeout = 2 * time.Minute

// credentialProcess is a command line that prints credentials. The library's version knows no
// quotes, and requires an argument.
type credentialProcess string

func (p credentialProcess) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	words, err := splitWords(string(p))
	if err != nil {
		return credentials.Value{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), processTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	command.WaitDelay = time.Second
	printed, err := command.Output()
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) { // it may leave an agent running
		return credentials.Value{}, err
	}
	var given struct {
		AccessKeyID, SecretAccessKey, SessionToken string
		Expiration                                 time.Time
	}
	if err := json.Unmarshal(printed, &given); err != nil { // which may quote a secret
		return credentials.Value{}, errors.New("it must print JSON with AccessKeyId and SecretAccessKey, and any Expiration in RFC 3339")
	}
	return credentials.Value{AccessKeyID: given.AccessKeyID, SecretAccessKey: given.SecretAccessKey, SessionToken: given.SessionToken, Expiration: given.Expiration}, nil
}

// splitWords splits a command line as a shell does, but expands nothing. There is at least one word.
func splitWords(line string) (words []string, _ error) {
	var word strings.Builder
	var quote rune
	inWord, escaped := false, false
	for _, r := range line + " " {
		switch {
		case escaped:
			if quote != 0 && r != quote && r != '\\' {
				word.WriteRune('\\')
			}
			word.WriteRune(r)
			escaped = false
		case r == '\\' && quote != '\'' && runtime.GOOS != "windows":
			escaped = true
		case r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '"', r == '\'':
			quote = r
		case unicode.IsSpace(r):
			if inWord {
				words = append(words, word.String())
			}
			word.Reset()
			inWord = false
			continue
		default:
			word.WriteRune(r)
		}
		inWord = true
	}
	if inWord || len(words) == 0 {
		return nil, errors.New("its command is incomplete; check the quotes")
	}
	return words, nil
}

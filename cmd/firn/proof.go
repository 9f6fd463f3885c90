package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/proof"
)

func newProofCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("proof", "Keep a tamper-evident audit trail outside the store")
	cmd.Long = `Keep a signed Merkle tree of all events in a directory that you control, and check the
store against it. Adding an event to the tree is called sealing. A check shows that no
event was changed, dropped or inserted after sealing, and does not require you to trust
the nodes or their operator. Personal data can still be erased.

Sealing and checking require the read and backup permissions, but no write access:

  firn user create auditor --allow read,backup

See firn docs guides/audit-trail.`
	cmd.AddCommand(newProofCreateCommand(c), newProofSealCommand(c), newProofCheckCommand(c), newProofEventCommand(c), newProofVerifyCommand(c))
	return cmd
}

func proofDirectory(path string) proof.Directory {
	return proof.Directory{FS: diskfs.Private, Path: path}
}

// proofArgs is for a command whose first argument is the directory.
func proofArgs(more ...string) cobra.PositionalArgs {
	isDirectory := func(cmd *cobra.Command, words []string) error {
		if words[0] == "" {
			return usage("DIR is empty; specify the path of the directory")
		}
		return flags.DirectoryArg(cmd, words[:1])
	}
	return cobra.MatchAll(cmdline.Args(append([]string{"DIR"}, more...)...), isDirectory)
}

func newProofCreateCommand(c *console) *cobra.Command {
	var name, after string
	cmd := &cobra.Command{
		Use:   "create DIR --name NAME",
		Short: "Create a proof directory with a new signing key",
		Long: `Create a proof directory with a new signing key and an empty tree, and print the public
key. The public key is also saved in DIR/key.pub. The name identifies the tree's owner,
and appears in every checkpoint.`,
		Example: "  firn proof create audit --name shop.example/firn",
		Args:    proofArgs(),
		RunE: func(cmd *cobra.Command, words []string) error {
			if name == "" {
				return usage("--name is required; use a unique name for the tree, as in --name shop.example/firn")
			}
			var predecessor *proof.Directory
			if cmd.Flags().Changed("after") && after == "" {
				return usage("--after is empty; specify a directory, or omit the flag")
			}
			if after != "" {
				predecessor = new(proofDirectory(after))
			}
			return c.local(cmd, func(s *session) error {
				key, err := proofDirectory(words[0]).Create(name, predecessor)
				if err != nil {
					return err
				}
				return s.print.Object(output.Text("directory", words[0]), output.Text("name", name), output.Text("key", key))
			})
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "name of the tree, written like a URL without the scheme")
	flags.AddDirectory(cmd.Flags(), &after, "after", "", "previous proof directory, if a restore has lost sealed events; its checkpoint becomes the first entry of the new tree")
	return cmd
}

func newProofEventCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "event DIR STREAM REVISION",
		Short: "Print the inclusion proof for a sealed event",
		Long: `Print the inclusion proof for a sealed event, in the c2sp.org/tlog-proof format. Anyone
who has the public key can check the proof offline with firn proof verify.

The proof contains the event as it is stored. A later erasure does not remove those
values from the proof.`,
		Example: "  firn proof event audit order-42 3 > order-42-3.tlog-proof",
		Args:    proofArgs("STREAM", "REVISION"),
		RunE: func(cmd *cobra.Command, words []string) error {
			revision, err := strconv.ParseUint(words[2], 10, 63)
			if err != nil {
				return usage("%.32q is not a valid revision; use a non-negative integer, as shown by firn read", words[2])
			}
			if c.output != "" && c.output != "text" {
				return usage("--output %s is not supported, because a proof has its own format; omit the flag", c.output)
			}
			return c.connected(cmd, func(s *session) error {
				text, err := proofDirectory(words[0]).Prove(s.ctx, s.db, words[1], firn.Revision(revision))
				if err == nil {
					_, err = s.out.Write(text)
				}
				return err
			})
		},
	}
}

func newProofVerifyCommand(c *console) *cobra.Command {
	var key string
	cmd := &cobra.Command{
		Use:   "verify FILE --key KEY",
		Short: "Verify an event's inclusion proof offline",
		Long: `Verify a proof created by firn proof event, and print the event that it contains. This
needs neither the store nor the proof directory. Use - as FILE to read standard input.

The exit status is 7 if the proof is invalid or was signed with a different key.`,
		Example: "  firn proof verify order-42-3.tlog-proof --key audit/key.pub",
		Args:    cmdline.Args("FILE"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.local(cmd, func(s *session) error { return verifyProof(s, words[0], key) })
		},
	}
	cmd.Flags().StringVar(&key, "key", "", "public key, or a file that contains it; obtain it from the auditor, separately from the proof")
	return cmd
}

func verifyProof(s *session, file, key string) (err error) {
	if key == "" {
		return usage("the auditor's public key is required to verify a proof; use --key KEY or --key FILE")
	}
	keyText, keyName := []byte(key), "--key"
	if !proof.IsKey(key) {
		if keyText, err = s.readProofFile(key); err != nil {
			return err
		}
		keyName = "--key " + key
	}
	verifier, err := proof.ParseKey(keyText)
	if err != nil {
		return fmt.Errorf("%s: %w", keyName, err)
	}
	text, err := s.readProofFile(file)
	if err != nil {
		return err
	}
	e, checkpoint, err := proof.Verify(text, verifier)
	if err != nil {
		return fmt.Errorf("%s: %w", textfile.ShownPath(file), err)
	}
	fmt.Fprintf(s.err, "the event is sealed in %s, in the tree of size %d with the root hash %s\n", checkpoint.Name, checkpoint.Tree.N, checkpoint.Tree.Hash)
	return s.print.Event(&e)
}

// readProofFile reads a proof, a checkpoint or a key.
func (c *console) readProofFile(path string) ([]byte, error) {
	if path == "" {
		return nil, usage("a file path is empty; check for an unset shell variable")
	}
	in := c.in
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, usage("%v", err)
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(in), proof.ProofBytesMax+1))
	switch {
	case err != nil:
		return nil, usage("%v", err)
	case len(text) > proof.ProofBytesMax:
		return nil, usage("%s is larger than %d bytes, so it cannot be a proof", textfile.ShownPath(path), proof.ProofBytesMax)
	case len(bytes.TrimSpace(text)) == 0:
		return nil, usage("%s is empty", textfile.ShownPath(path))
	}
	return text, nil
}

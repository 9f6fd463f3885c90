package bucket

// WithoutKey returns a bucket from [WithKey] as if it had been opened without a key.
func WithoutKey(b Bucket) Bucket {
	if k, ok := b.(*keyed); ok {
		return &keyed{Bucket: k.Bucket}
	}
	return b
}

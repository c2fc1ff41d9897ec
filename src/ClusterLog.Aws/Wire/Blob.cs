namespace ClusterLog.Aws.Wire;

/// <summary>Binary data in a <see cref="Reply"/>: Base64 in JSON, and a byte string in CBOR.</summary>
internal sealed record Blob(ReadOnlyMemory<byte> Bytes);

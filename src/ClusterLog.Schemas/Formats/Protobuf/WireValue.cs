namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>One value of a field: the bits of a number, or the content of anything else.</summary>
internal readonly record struct WireValue(ulong Bits, ReadOnlyMemory<byte> Bytes)
{
    public bool IsDefault => Bits == 0 && Bytes.IsEmpty;
}

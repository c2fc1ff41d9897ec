namespace ClusterLog.Client.Records;

/// <summary>Keeps null and empty apart, although C# converts a null array to empty memory.</summary>
internal static class NullBytes
{
    public static ReadOnlyMemory<byte>? Of(byte[]? array) => array is null ? default(ReadOnlyMemory<byte>?) : array;

    public static bool IsNullArray(ReadOnlyMemory<byte>? bytes) =>
        bytes.HasValue && bytes.Value.Equals(ReadOnlyMemory<byte>.Empty);

    /// <summary>Gives an empty key an array, so that <see cref="ProducerRecord.Key"/> keeps it.</summary>
    public static ReadOnlyMemory<byte>? KeepEmpty(ReadOnlyMemory<byte>? key) => IsNullArray(key) ? Of([]) : key;
}

using ClusterLog.Amqp.Model;

namespace ClusterLog.Amqp.Wire;

/// <summary>Keeps a client's table only to report it later.</summary>
internal static class KeptTable
{
    private const int BytesMax = 2048;

    /// <summary>Encodes the table, which frees it from its frame. A large one becomes empty.</summary>
    public static ReadOnlyMemory<byte> Copy(FieldTable table) =>
        table.Encode() is { Length: <= BytesMax } bytes ? bytes.ToArray() : [];
}

using System.Buffers;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Push;

/// <summary>
/// The catalog entry with the last error of a pushed subscription. The broker that pushes writes it.
/// <code>
/// [targetVersion, unixMilliseconds, message]
/// </code>
/// </summary>
/// <param name="TargetVersion">The version of the <see cref="PushTarget"/> entry that failed.</param>
internal sealed record PushFailure(long TargetVersion, DateTimeOffset At, string Message)
{
    public const string Kind = "clusterlog.push-failure";

    public static CatalogKey KeyOf(string subscription) => PushTarget.KeyOf(subscription) with { Kind = Kind };

    /// <summary>Null if malformed.</summary>
    public static PushFailure? Decode(ReadOnlyMemory<byte> value)
    {
        var reader = new WireReader(value);
        WireArray.ReadHeader(ref reader, 3);
        var (version, atMs, message) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadString());
        return reader.Ok && atMs >= 0 && atMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? new(version, DateTimeOffset.FromUnixTimeMilliseconds(atMs), message)
            : null;
    }

    public CatalogEntry ToEntry(string subscription)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(3);
        writer.Write(TargetVersion);
        writer.Write(At.ToUnixTimeMilliseconds());
        writer.Write(Message);
        writer.Flush();
        return new(KeyOf(subscription), output.WrittenMemory) { OwnerSubscription = subscription };
    }
}

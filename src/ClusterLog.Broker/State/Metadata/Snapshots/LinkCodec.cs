using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The dictionaries of a link, each as a list in the order of its keys.</summary>
internal static class LinkCodec
{
    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<string, MirrorInfo> mirrors) =>
        WireList.Write(ref writer, [.. mirrors.Values], MirrorInfo.Write);

    public static ImmutableSortedDictionary<string, MirrorInfo> ReadMirrors(ref WireReader reader) =>
        ImmutableSortedDictionary.Create<string, MirrorInfo>(StringComparer.Ordinal).SetItems(
            WireList.ReadImmutable(ref reader, MirrorInfo.Read).Select(one => KeyValuePair.Create(one.Topic, one)));

    /// <summary>As one list of keys and values in turn.</summary>
    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<long, long> hashes) =>
        WireList.WriteLongs(ref writer, [.. hashes.SelectMany(static pair => new[] { pair.Key, pair.Value })]);

    public static ImmutableSortedDictionary<long, long> ReadHashes(ref WireReader reader) =>
        ImmutableSortedDictionary<long, long>.Empty.SetItems(
            WireList.ReadLongs(ref reader).Chunk(2).Select(static pair => KeyValuePair.Create(pair[0], pair[^1])));
}

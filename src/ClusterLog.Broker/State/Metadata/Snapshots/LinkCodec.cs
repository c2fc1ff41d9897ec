using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The links of a snapshot and the mirrors of a link, each as a list in the order of their names.</summary>
internal static class LinkCodec
{
    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<string, LinkInfo> links) =>
        WireList.Write(ref writer, [.. links.Values], LinkInfo.Write);

    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<string, MirrorInfo> mirrors) =>
        WireList.Write(ref writer, [.. mirrors.Values], MirrorInfo.Write);

    public static ImmutableSortedDictionary<string, LinkInfo> ReadLinks(ref WireReader reader) =>
        ByName(WireList.ReadImmutable(ref reader, LinkInfo.Read), static link => link.Name);

    public static ImmutableSortedDictionary<string, MirrorInfo> ReadMirrors(ref WireReader reader) =>
        ByName(WireList.ReadImmutable(ref reader, MirrorInfo.Read), static mirror => mirror.Topic);

    /// <summary>As one list of keys and values in turn.</summary>
    public static void Write(ref WireWriter writer, ImmutableSortedDictionary<long, long> hashes) =>
        WireList.WriteLongs(ref writer, [.. hashes.SelectMany(static pair => new[] { pair.Key, pair.Value })]);

    public static ImmutableSortedDictionary<long, long> ReadHashes(ref WireReader reader) =>
        ImmutableSortedDictionary<long, long>.Empty.SetItems(
            WireList.ReadLongs(ref reader).Chunk(2).Select(static pair => KeyValuePair.Create(pair[0], pair[^1])));

    private static ImmutableSortedDictionary<string, T> ByName<T>(ImmutableArray<T> all, Func<T, string> nameOf) =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal)
            .SetItems(all.Select(one => KeyValuePair.Create(nameOf(one), one)));
}

using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Stores the metadata as a <see cref="StoredMetadata"/>. The envelope's version is the cluster's feature level, so a
/// program that does not support the level reads no further.
/// </summary>
internal static class MetadataSnapshotCodec
{
    /// <summary>The envelope's version at the first feature level.</summary>
    public const byte Version = FeatureLevel.First;

    public static ReadOnlyMemory<byte> Encode(MetadataSnapshot snapshot) =>
        StateCodec.Encode(StoredMetadata.Of(snapshot), StateEnvelope.Metadata, checked((byte)snapshot.FeatureLevel));

    /// <exception cref="InvalidDataException">The bytes are no metadata, or are damaged.</exception>
    /// <exception cref="FeatureLevelException">They are of a level that this version does not speak.</exception>
    public static MetadataSnapshot Decode(ReadOnlyMemory<byte> bytes)
    {
        var body = StateEnvelope.Open(bytes, StateEnvelope.Metadata, out var level);
        if (!FeatureLevel.Spoken.Contains(level))
        {
            throw NotSpoken(level);
        }

        var reader = new WireReader(body);
        var stored = StoredMetadata.Read(ref reader) with { Level = level };
        StateCodec.RequireEnd(ref reader, "metadata");
        return stored.ToSnapshot();
    }

    /// <summary>The cluster has come to a level with which this version cannot go on.</summary>
    public static FeatureLevelException NotSpoken(int level) => new(
        $"The cluster is at feature level {level}, but this version supports only {FeatureLevel.Spoken}. "
        + $"The level cannot be lowered; run a version that supports level {level}");
}

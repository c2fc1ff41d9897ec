using System.Text.Json.Serialization;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Backup;

/// <summary>Everything in a backup except the records.</summary>
/// <param name="Metadata">Topics, subscriptions and accounts, in the brokers' encoding.</param>
internal sealed record BackupManifest(byte[] Metadata, IReadOnlyList<BackupPartition> Partitions, IReadOnlyList<ExportedOffset> Offsets)
{
    /// <summary>The encoded schema registry; null if it was unused.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? Schemas { get; init; }

    public IEnumerable<string> TopicNames() => Partitions.Select(static partition => partition.Topic).Distinct();

    /// <summary>In the order of <see cref="TopicNames"/>.</summary>
    public IEnumerable<TopicEnds> Ends() =>
        from partition in Partitions
        group partition by partition.Topic into topic
        select new TopicEnds([.. topic.OrderBy(static one => one.Partition).Select(static one => one.End)]);

    public IEnumerable<BackupSegment> Segments() => Partitions.SelectMany(static partition => partition.Segments);
}

/// <param name="State">Queue state, in the brokers' encoding.</param>
/// <param name="Segments">Cover the offsets from <paramref name="Start"/> to <paramref name="End"/>, in order.</param>
internal sealed record BackupPartition(string Topic, int Partition, long Start, long End, long SortedFrom, byte[] State, IReadOnlyList<BackupSegment> Segments);

/// <param name="Fingerprint">Of the last batch. Shows whether a log still continues this segment.</param>
internal sealed record BackupSegment(string Key, long First, long End, long SizeBytes, uint Checksum, uint Fingerprint);

/// <summary>The first line of a manifest. Never encrypted, so that listing needs no key.</summary>
/// <param name="KeyId">Identifies the encryption key; null if there is none.</param>
/// <param name="NewBytes">What this run uploaded.</param>
/// <param name="ClusterId">Null in backups of release 0.2.0, as is <paramref name="ClusterName"/>.</param>
/// <param name="ScheduledAt">The cluster's time when a broker began this backup; null if it was not scheduled.</param>
/// <param name="OmittedSecrets">How many secrets were left out; null if the backup holds the cluster's secrets.</param>
internal sealed record BackupSummary(
    int Format,
    string Id,
    string? KeyId,
    int Topics,
    int Partitions,
    long SizeBytes,
    long NewBytes,
    string? ClusterId = null,
    string? ClusterName = null,
    DateTimeOffset? ScheduledAt = null,
    int? OmittedSecrets = null);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupManifest))]
[JsonSerializable(typeof(BackupSummary))]
internal sealed partial class ManifestJson : JsonSerializerContext;

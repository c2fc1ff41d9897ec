using System.Text.Json.Serialization;

namespace ClusterLog.Cli.Output;

/// <summary>How far a group is in a partition, as `group export` writes it and `group import` reads it.</summary>
internal sealed record OffsetLineJson
{
    /// <summary>The topic's name.</summary>
    public string Topic { get; init; } = string.Empty;

    /// <summary>The partition's number.</summary>
    public int Partition { get; init; }

    /// <summary>The first offset that is not processed.</summary>
    public long Offset { get; init; }

    /// <summary>
    /// The time of the record there, for clusters where it has another offset; <c>latest</c> where there is none yet, null where it
    /// could not be read.
    /// </summary>
    public string? Time { get; init; }

    /// <summary>The note that came with the offset.</summary>
    public string? Metadata { get; init; }

    /// <summary>The id of the topic that the offset belongs to; left out if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public Guid TopicId { get; init; }

    /// <summary>The cluster's unique id in hexadecimal, which a recovery changes; left out if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ClusterId { get; init; }
}

using System.Text.Json.Serialization;

namespace ClusterLog.Client.Spool.Files;

/// <summary>How many records are forwarded, and the round that may be in flight after them.</summary>
internal sealed record SpoolState(long Forwarded, RoundPlan? Round, int Format = SpoolState.CurrentFormat)
{
    /// <summary>Covers the files, and also how a plan maps records to partitions and epochs.</summary>
    public const int CurrentFormat = 1;

    /// <summary>Only while a plan has <see cref="RoundPlan.Remaining"/>, which older readers would ignore.</summary>
    public const int PartialRoundFormat = 2;
}

/// <summary>Everything besides the records that determines a round's batches. It is durable before the first is sent.</summary>
internal sealed record RoundPlan(long End, long ProducerId, int Epoch, Dictionary<string, TopicRoute> Topics)
{
    /// <summary>The ascending indexes of the records that are left after a topic has grown; null for all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int[]? Remaining { get; init; }
}

/// <summary>A topic's identity and partition count when a round was planned.</summary>
internal sealed record TopicRoute(Guid Id, long CreatedAt, int Partitions);

[JsonSerializable(typeof(SpoolState))]
internal sealed partial class SpoolJson : JsonSerializerContext;

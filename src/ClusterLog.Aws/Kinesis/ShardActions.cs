using System.Globalization;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Lists shards, and refuses to change them.</summary>
internal static class ShardActions
{
    private const int PageSizeMax = 1000;

    public static async Task<Reply?> ListAsync(AwsCall call)
    {
        var (name, after) = (DataStream.NameIn(call.Input), StartOf(call));
        string? topicId = null;
        if (call.Input["NextToken"].IsPresent)
        {
            // A request with a token need not name the stream. SDK paginators repeat the other parameters.
            (name, topicId, after) = Page.After(call).Split('/') is [var inToken, var id, var last]
                && (name ?? inToken) == inToken
                    ? (inToken, id, last)
                    : throw KinesisErrors.Invalid("Invalid NextToken value.");
        }

        var stream = await DataStream.GetAsync(
            call, name ?? throw AwsException.Missing("StreamName or StreamARN"), AclOperation.Describe);
        stream.CheckCreationTime(call);
        if (topicId is not null && topicId != $"{stream.Topic.Id:N}")
        {
            throw new AwsException("ExpiredNextTokenException", $"The token is of an earlier stream named {name}.");
        }

        var (shards, hasMore) = PageOf(stream, after, call.Input["MaxResults"].PageSize(PageSizeMax));
        return new()
        {
            ["Shards"] = shards.ConvertAll(shard => Describe(stream, shard)),
            ["NextToken"] = hasMore ? Page.TokenOf($"{name}/{stream.Topic.Id:N}/{ShardMap.IdOf(shards[^1])}") : null,
        };
    }

    /// <summary>Accepts only the current count, which provisioning tools send. It changes nothing.</summary>
    public static async Task<Reply?> UpdateCountAsync(AwsCall call)
    {
        var stream = await DataStream.OfAsync(call);
        call.Input["ScalingType"].OneOf("UNIFORM_SCALING");
        var target = call.Input["TargetShardCount"].Number(1, int.MaxValue);
        if (target != stream.Shards.Count || stream.Mode == DataStream.OnDemand)
        {
            throw RefusalOf(call, stream);
        }

        return new()
        {
            ["StreamName"] = stream.Name,
            ["StreamARN"] = stream.ArnFor(call),
            ["CurrentShardCount"] = (long)stream.Shards.Count,
            ["TargetShardCount"] = (long)stream.Shards.Count,
        };
    }

    public static async Task RefuseReshardingAsync(AwsCall call) =>
        throw RefusalOf(call, await DataStream.OfAsync(call));

    public static (List<int> Shards, bool HasMore) PageOf(DataStream stream, string after, int size) =>
        Page.Cut(Enumerable.Range(0, stream.Shards.Count), after, size, ShardMap.IdOf);

    public static Reply Describe(DataStream stream, int shard)
    {
        var (first, last) = stream.Shards.RangeOf(shard);
        return new()
        {
            ["ShardId"] = ShardMap.IdOf(shard),
            ["HashKeyRange"] = new Reply
            {
                ["StartingHashKey"] = first.ToString(CultureInfo.InvariantCulture),
                ["EndingHashKey"] = last.ToString(CultureInfo.InvariantCulture),
            },
            ["SequenceNumberRange"] = new Reply
            {
                ["StartingSequenceNumber"] = SequenceNumber.StartOf(stream.Name, shard).ToString(),
            },
        };
    }

    private static AwsException RefusalOf(AwsCall call, DataStream stream) => KinesisErrors.Validation(
        stream.Mode == DataStream.OnDemand
            ? $"Request is invalid. Stream {stream.Name} under account {call.Names.AccountId} is in On-Demand mode."
            : $"{call.Request.Action} is not supported: ClusterLog does not reshard streams. A shard has no throughput "
                + "limit here. For more parallel readers, create a stream with more shards.");

    /// <summary>The id after which the listing starts. No shard ever closes, so other filters match all.</summary>
    private static string StartOf(AwsCall call)
    {
        var filter = call.Input["ShardFilter"].Only("Type", "ShardId", "Timestamp");
        var type = filter["Type"].OneOf(
            "AFTER_SHARD_ID", "AT_TRIM_HORIZON", "FROM_TRIM_HORIZON", "AT_LATEST", "AT_TIMESTAMP", "FROM_TIMESTAMP");
        switch (type)
        {
            case null when filter.IsPresent:
                throw AwsException.Missing("ShardFilter.Type");
            case "AFTER_SHARD_ID":
                return filter["ShardId"].Text ?? throw KinesisErrors.Invalid("AFTER_SHARD_ID needs a ShardId.");
            case "AT_TIMESTAMP" or "FROM_TIMESTAMP":
                filter["Timestamp"].Milliseconds(call.Request);
                break;
        }

        return call.Input["ExclusiveStartShardId"].Text ?? "";
    }
}

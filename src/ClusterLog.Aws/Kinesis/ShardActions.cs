using System.Globalization;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Kinesis;

/// <summary>Lists shards, and multiplies them.</summary>
internal static class ShardActions
{
    private const int PageSizeMax = 1000;

    public static async Task<Reply?> ListAsync(AwsCall call)
    {
        var name = DataStream.NameIn(call.Input);
        var filter = ShardQuery.In(call);
        string? topicId = null;
        if (call.Input["NextToken"].IsPresent)
        {
            // A request with a token need not name the stream. SDK paginators repeat the other parameters.
            (name, topicId, filter) = Page.After(call).Split('/', 3) is [var inToken, var id, var rest]
                && (name ?? inToken) == inToken && ShardQuery.Parse(rest) is { } continued
                    ? (inToken, id, continued)
                    : throw KinesisErrors.Invalid("Invalid NextToken value.");
        }

        var stream = await DataStream.GetAsync(
            call, name ?? throw AwsException.Missing("StreamName or StreamARN"), AclOperation.Describe);
        stream.CheckCreationTime(call);
        if (topicId is not null && topicId != $"{stream.Topic.Id:N}")
        {
            throw new AwsException("ExpiredNextTokenException", $"The token is of an earlier stream named {name}.");
        }

        var size = call.Input["MaxResults"].PageSize(PageSizeMax);
        var (shards, hasMore) = PageOf(await filter.SelectAsync(call, stream), filter.After, size);
        var next = hasMore ? filter with { After = shards[^1].Id } : null;
        return new()
        {
            ["Shards"] = shards.ConvertAll(shard => Describe(stream, shard)),
            ["NextToken"] = next is null ? null : Page.TokenOf($"{name}/{stream.Topic.Id:N}/{next}"),
        };
    }

    /// <summary>Grows the topic. The current count, which provisioning tools send, changes nothing.</summary>
    public static async Task<Reply?> UpdateCountAsync(AwsCall call)
    {
        var stream = await DataStream.OfAsync(call);
        call.Input["ScalingType"].OneOf("UNIFORM_SCALING");
        var current = stream.Shards.OpenCount;
        var target = call.Input["TargetShardCount"].Number(1, int.MaxValue) ?? 0;
        if (target < current || target % current != 0 || stream.Mode == DataStream.OnDemand)
        {
            throw RefusalOf(call, stream);
        }

        if (target > current)
        {
            await GrowAsync(call, stream, target);
        }

        return new()
        {
            ["StreamName"] = stream.Name,
            ["StreamARN"] = stream.ArnFor(call),
            ["CurrentShardCount"] = (long)current,
            ["TargetShardCount"] = (long)target,
        };
    }

    public static async Task RefuseReshardingAsync(AwsCall call) =>
        throw RefusalOf(call, await DataStream.OfAsync(call));

    public static (List<Shard> Shards, bool HasMore) PageOf(IEnumerable<Shard> shards, string after, int size) =>
        Page.Cut(shards, after, size, static shard => shard.Id);

    public static Reply Describe(DataStream stream, Shard shard) => new()
    {
        ["ShardId"] = shard.Id,
        ["ParentShardId"] = stream.Shards.ParentOf(shard)?.Id,
        ["HashKeyRange"] = DescribeRange(stream.Shards, shard),
        ["SequenceNumberRange"] = new Reply
        {
            ["StartingSequenceNumber"] = SequenceNumber.StartOf(stream.Name, shard.Number).ToString(),
            ["EndingSequenceNumber"] = shard.IsOpen ? null : SequenceNumber.EndOf(stream.Name, shard.Number).ToString(),
        },
    };

    public static Reply DescribeChild(ShardMap shards, Shard parent, Shard child) => new()
    {
        ["ShardId"] = child.Id,
        ["ParentShards"] = new[] { parent.Id },
        ["HashKeyRange"] = DescribeRange(shards, child),
    };

    private static Reply DescribeRange(ShardMap shards, Shard shard)
    {
        var (first, last) = shards.RangeOf(shard);
        return new()
        {
            ["StartingHashKey"] = first.ToString(CultureInfo.InvariantCulture),
            ["EndingHashKey"] = last.ToString(CultureInfo.InvariantCulture),
        };
    }

    private static async Task GrowAsync(AwsCall call, DataStream stream, int target)
    {
        call.Authorize(stream.Name, AclOperation.Alter);
        if (stream.Shards.IsUpdating)
        {
            throw KinesisErrors.InUse(
                $"Stream {stream.Name} under account {call.Names.AccountId} not ACTIVE, instead in state UPDATING");
        }

        // Records the present shards, which become the parents.
        await stream.OpenAsync(call);
        if (!await call.Broker.TrySyncAsync() || call.Catalog.Find(ShardMap.KeyOf(stream.Name)) is null)
        {
            throw KinesisErrors.OverLimit(
                $"The shards of stream {stream.Name} cannot be recorded now. Retry, or make room in the catalog.");
        }

        await call.Admin.BeginGrowthAsync(new(stream.Name, target, ChoosesScope: false), call.Aborted);
    }

    private static AwsException RefusalOf(AwsCall call, DataStream stream) => KinesisErrors.Validation(
        stream.Mode == DataStream.OnDemand
            ? $"Request is invalid. Stream {stream.Name} under account {call.Names.AccountId} is in On-Demand mode."
            : "ClusterLog can only multiply a stream's shards. Call UpdateShardCount with a multiple of "
                + $"{stream.Shards.OpenCount}, such as {2 * stream.Shards.OpenCount}.");
}

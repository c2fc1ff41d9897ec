using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Aws.Kinesis;

/// <summary>GetShardIterator and GetRecords. The gateway keeps nothing between them.</summary>
internal static class Getting
{
    public const int ResponseBytesMax = 10 << 20;

    private static readonly TimeSpan IteratorLifetime = TimeSpan.FromMinutes(5);

    public static async Task<Reply?> GetIteratorAsync(AwsCall call)
    {
        var (stream, input) = (await DataStream.OfAsync(call, AclOperation.Read), call.Input);
        var position = await LocateAsync(
            call, stream, input["ShardIteratorType"].Required, input["StartingSequenceNumber"], input["Timestamp"]);
        return new() { ["ShardIterator"] = IteratorOf(call, position) };
    }

    public static async Task<Reply?> GetRecordsAsync(AwsCall call)
    {
        var limit = call.Input["Limit"].Number(1, ShardReader.RecordsMax) ?? ShardReader.RecordsMax;
        var (position, expiresAtMs) = ShardPosition.FromIterator(call.Input["ShardIterator"].Required)
            ?? throw KinesisErrors.Invalid("Invalid ShardIterator.");
        if ((DataStream.NameIn(call.Input) ?? position.Stream) != position.Stream)
        {
            throw KinesisErrors.Invalid("The ShardIterator is of another stream than StreamARN.");
        }

        var stream = await DataStream.GetAsync(call, position.Stream, AclOperation.Read);
        if (!Has(stream, position))
        {
            // This broker may lag behind the one that made the iterator.
            await call.Broker.TrySyncAsync();
            stream = await DataStream.GetAsync(call, position.Stream, AclOperation.Read);
        }

        if (!Has(stream, position))
        {
            throw KinesisErrors.NotFound($"The ShardIterator is of an earlier stream named {stream.Name}.");
        }

        if (call.Now.ToUnixTimeMilliseconds() > expiresAtMs)
        {
            throw new AwsException("ExpiredIteratorException", "Iterator expired. An iterator is valid for 5 minutes.");
        }

        call.Input.StopIfDryRun();
        await stream.FollowAsync(call);
        call.Connection?.Record(ResourceUse.Consumer(stream.Name));
        var reader = new ShardReader(call, stream, position);
        return new()
        {
            ["Records"] = await reader.ReadAsync(limit, ResponseBytesMax),
            ["NextShardIterator"] = reader.Children is null ? IteratorOf(call, reader.Position) : null,
            ["ChildShards"] = reader.Children,
            ["MillisBehindLatest"] = reader.MillisBehind,
        };
    }

    /// <summary>Resolves a starting position in the request's shard. A dry run ends here.</summary>
    public static async Task<ShardPosition> LocateAsync(
        AwsCall call, DataStream stream, string type, Parameters sequenceNumber, Parameters timestamp)
    {
        var shard = await stream.ShardInAsync(call);
        var position = new ShardPosition(stream.Name, stream.Topic.Id, shard.Number, 0);
        var checkpoint = Checkpoint.From(type, sequenceNumber, position.Shard);
        position = type switch
        {
            "TRIM_HORIZON" or "LATEST" => position,
            "AT_TIMESTAMP" => position with { NotBefore = timestamp.Milliseconds(call.Request) },
            _ when checkpoint is not null => position,
            _ => throw KinesisErrors.Invalid($"Invalid ShardIteratorType: {type}"),
        };
        call.Input.StopIfDryRun();
        await stream.OpenAsync(call);
        await call.Lease.Client.RefreshIfGrownAsync(stream.Name, shard.Partition + 1, call.Aborted);
        if (checkpoint is not null)
        {
            return position with { Offset = await checkpoint.FindOffsetAsync(call, stream, shard) };
        }

        // A read that starts before the oldest record continues there, so TRIM_HORIZON needs no lookup.
        if (type != "LATEST" && position.NotBefore == 0)
        {
            return position;
        }

        var start = type == "LATEST"
            ? StartPosition.Latest
            : StartPosition.AtTimestamp(DateTimeOffset.FromUnixTimeMilliseconds(position.NotBefore));
        var offsets = await call.Lease.Client.FindOffsetsAsync(stream.Name, [shard.Partition], start, call.Aborted);
        return position with { Offset = offsets[0] };
    }

    private static bool Has(DataStream stream, ShardPosition position) =>
        stream.Topic.Id == position.TopicId && position.Shard < stream.Shards.Count;

    private static string IteratorOf(AwsCall call, ShardPosition position) =>
        position.ToIterator((call.Broker.Clock.GetUtcNow() + IteratorLifetime).ToUnixTimeMilliseconds());
}

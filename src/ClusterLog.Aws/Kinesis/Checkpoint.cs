using ClusterLog.Aws.Wire;

namespace ClusterLog.Aws.Kinesis;

/// <summary>
/// A sequence number at which a reader continues. It may come from this stream, from the original of this copy, or
/// from a deleted stream of this name.
/// </summary>
internal sealed record Checkpoint(SequenceNumber Number, bool IsAfter)
{
    /// <summary>Null if this type of position has no sequence number.</summary>
    public static Checkpoint? From(string type, Parameters number, int shard)
    {
        if (type is not ("AT_SEQUENCE_NUMBER" or "AFTER_SEQUENCE_NUMBER"))
        {
            return null;
        }

        var text = number.Text ?? throw KinesisErrors.Invalid($"This type of position needs a {number.Name}.");
        return SequenceNumber.Parse(text) is { } parsed && parsed.Shard == shard
            ? new(parsed, type == "AFTER_SEQUENCE_NUMBER")
            : throw KinesisErrors.Invalid(
                $"{number.Name} {text} is invalid because it did not come from shard {ShardMap.IdOf(shard)}.");
    }

    /// <summary>Fails if the reader may not have seen the records before the result.</summary>
    public async Task<long> FindOffsetAsync(AwsCall call, DataStream stream, Shard shard)
    {
        if (!shard.IsOpen && Number == SequenceNumber.EndOf(stream.Name, shard.Number))
        {
            return long.MaxValue;
        }

        // Reads start at the shard's first offset anyway.
        if (shard.Generation > 0 && Number == SequenceNumber.StartOf(stream.Name, shard.Number))
        {
            return 0;
        }

        var log = call.Lease.Client.GetLog(stream.Name, shard.Partition, stream.Topic.Id);
        var offset = await log.FindOffsetAsync(Number.FirstId(IsAfter), call.Aborted);
        if (Number.Record.Offset >= 0
            && (await log.GetIdsAsync([Number.Record.Offset], call.Aborted))[0] == Number.Record)
        {
            return offset;
        }

        var hasName = Number.Stream == SequenceNumber.StartOf(stream.Name, Number.Shard).Stream;
        var described = await log.DescribeAsync(call.Aborted);
        if (hasName && offset <= described.FirstOffset)
        {
            return offset;
        }

        // Going back to the failover would not do: the KCL drops records whose numbers are below its checkpoint.
        if (hasName && offset > described.PromotionOffset)
        {
            throw Refuse(stream, "and has earlier records that were written after a failover or restore");
        }

        // With append times, whatever is written after a restore, failover or deletion has a later id.
        return hasName && stream.Topic.HasAppendTime && Number.Time <= call.Now.ToUnixTimeMilliseconds()
            ? offset
            : throw Refuse(stream, "so the reader could miss records");
    }

    private AwsException Refuse(DataStream stream, string detail) => KinesisErrors.Invalid(
        $"Sequence number {Number} is invalid because shard {ShardMap.IdOf(Number.Shard)} of stream {stream.Name} "
        + $"does not have its record, {detail}. Continue with TRIM_HORIZON or AT_TIMESTAMP.");
}

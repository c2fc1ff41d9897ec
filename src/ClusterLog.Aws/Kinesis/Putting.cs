using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Aws.Kinesis;

/// <summary>PutRecord and PutRecords. They answer after the commit.</summary>
internal static class Putting
{
    public const string Fields = "Data PartitionKey ExplicitHashKey";
    public const int RecordsMax = 500;
    public const int RequestBytesMax = 10 << 20;
    public const int KeyLengthMax = 256;

    private static readonly string[] EntryFields = Fields.Split(' ');

    // SequenceNumberForOrdering needs nothing: a record gets a higher number than all that were acknowledged before.
    public static async Task<Reply?> PutAsync(AwsCall call)
    {
        var stream = await DataStream.OfAsync(call, AclOperation.Write);
        var record = Read(stream, call.Input, "");
        await PrepareAsync(call, stream, [record]);
        var stored = await call.Lease.StreamProducer.ProduceAsync(record, call.Aborted);
        var shards = await WaitOf(call, stream).AfterStoringAsync([stored.Partition.Partition]);
        var reply = Describe(stream, shards, stored);
        reply["EncryptionType"] = stream.Encryption;
        return reply;
    }

    public static async Task<Reply?> PutManyAsync(AwsCall call)
    {
        var (stream, entries) = (await DataStream.OfAsync(call, AclOperation.Write), call.Input["Records"].Items());
        if (entries.Count is 0 or > RecordsMax)
        {
            var bound = entries.Count == 0 ? "greater than or equal to 1" : $"less than or equal to {RecordsMax}";
            throw KinesisErrors.Constraint("records", $"have length {bound}");
        }

        var records = entries.Select((entry, i) => Read(stream, entry.Only(EntryFields), $"records.{i + 1}.member."))
            .ToList();
        await PrepareAsync(call, stream, records);

        // The producer keeps the order of these calls within each shard.
        var results = await Task.WhenAll(records.ConvertAll(record => TryStoreAsync(call, record)));
        var errors = results.Select(static result => result.Error).OfType<AwsException>().ToList();
        if (errors.Count == records.Count && errors.TrueForAll(static error => !IsRetryable(error)))
        {
            throw errors[0];
        }

        var reports = results.Select(static one => one.Stored).OfType<DeliveryReport>();
        var partitions = reports.Select(static one => one.Partition.Partition);
        var shards = await WaitOf(call, stream).AfterStoringAsync(partitions);
        return new()
        {
            ["FailedRecordCount"] = (long)errors.Count,
            ["Records"] = Array.ConvertAll(
                results, one => one.Stored is { } stored ? Describe(stream, shards, stored) : Describe(one.Error!)),
            ["EncryptionType"] = stream.Encryption,
        };
    }

    /// <param name="path">The entry's place in error messages.</param>
    private static ProducerRecord Read(DataStream stream, Parameters input, string path)
    {
        var isPlacedByKey = stream.Distribution == DataStream.ByPartitionKey;
        var data = input["Data"].Bytes ?? throw KinesisErrors.Constraint(path + "data", "not be null");
        var text = input["PartitionKey"].Text;
        if (text is null ? isPlacedByKey : text.Length == 0 || text.EnumerateRunes().Skip(KeyLengthMax).Any())
        {
            throw KinesisErrors.Constraint(path + "partitionKey", $"have 1 to {KeyLengthMax} characters");
        }

        var key = Encoding.UTF8.GetBytes(text ?? "");
        if (key.Length + data.Length > stream.RecordBytesMax)
        {
            throw KinesisErrors.Constraint(path + "data", $"have length less than or equal to {stream.RecordBytesMax}");
        }

        return new(stream.Name, data)
        {
            Key = text is null ? default(ReadOnlyMemory<byte>?) : key,
            Partition = stream.Shards.PartitionOf(isPlacedByKey
                ? ExplicitHashKey(input) ?? HashRanges.HashOf(key)
                : BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16))),
        };
    }

    private static UInt128? ExplicitHashKey(Parameters input) => input["ExplicitHashKey"].Text is not { } text ? null
        : UInt128.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var key) ? key
        : throw KinesisErrors.Invalid($"ExplicitHashKey must be a whole number from 0 to 2^128 - 1, but is {text}.");

    private static async Task PrepareAsync(AwsCall call, DataStream stream, List<ProducerRecord> records)
    {
        if (records.Sum(static record => (record.Key?.Length ?? 0) + record.Value!.Value.Length) > RequestBytesMax)
        {
            throw KinesisErrors.Invalid($"Records size exceeds {RequestBytesMax >> 20} MB limit");
        }

        if (call.Broker.DescribeReadOnly(stream.Name) is { } refusal)
        {
            throw KinesisErrors.Invalid(refusal);
        }

        call.Input.StopIfDryRun();
        await stream.OpenAsync(call);
        call.Connection?.Record(ResourceUse.Producer(stream.Name));

        // SDKs retry after this error, so it must come before anything is stored.
        var partitions = records.Select(static record => record.Partition!.Value);
        if (!await WaitOf(call, stream).TryWaitAsync(stream.Shards, partitions))
        {
            throw new AwsException("ServiceUnavailable", $"Stream {stream.Name} is still being updated.", 503);
        }
    }

    private static SplitWait WaitOf(AwsCall call, DataStream stream) =>
        new(() => stream.CurrentShards(call.Broker), call.Broker.Clock, call.Aborted);

    private static Reply Describe(DataStream stream, ShardMap shards, DeliveryReport stored)
    {
        var shard = shards.Holding(stored.Partition.Partition, stored.Offset.Value);

        // The id is unknown only if the record has been deleted already.
        var id = stored.Id ?? new(0, stored.Offset.Value);
        return new()
        {
            ["ShardId"] = shard.Id,
            ["SequenceNumber"] = SequenceNumber.StartOf(stream.Name, shard.Number).Of(id).ToString(),
        };
    }

    private static async Task<(DeliveryReport? Stored, AwsException? Error)> TryStoreAsync(
        AwsCall call, ProducerRecord record)
    {
        try
        {
            return (await call.Lease.StreamProducer.ProduceAsync(record, call.Aborted), null);
        }
        catch (ClusterLogException error)
        {
            return (null, KinesisErrors.Rename(KinesisErrors.From(error) ?? AwsException.From(error), "PutRecords"));
        }
    }

    private static bool IsRetryable(AwsException error) => error.Type == KinesisErrors.Throttled || error.Status >= 500;

    private static Reply Describe(AwsException error) =>
        new() { ["ErrorCode"] = error.Status >= 500 ? "InternalFailure" : error.Type, ["ErrorMessage"] = error.Text };
}

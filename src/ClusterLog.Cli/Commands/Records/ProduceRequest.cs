using ClusterLog.Cli.Records;
using ClusterLog.Client;
using ClusterLog.Client.Administration;

namespace ClusterLog.Cli.Commands;

/// <summary>What `produce` was asked for.</summary>
/// <param name="Template">The topic, and the fields that the command line gives for all records.</param>
/// <param name="Format">How the input is read.</param>
/// <param name="Rate">Records a second; null for no bound.</param>
/// <param name="Options">How the producer works.</param>
internal sealed record ProduceRequest(ProducerRecord Template, InputFormat Format, double? Rate, ProducerOptions Options)
{
    /// <summary>The target topic.</summary>
    public string Topic => Template.Topic;

    /// <summary>Splits the key off a line, or null.</summary>
    public KeySplitter? Keys { get; init; }

    /// <summary>Where message ids come from, or null.</summary>
    public MessageIdSource? Ids { get; init; }

    /// <summary>Whether an empty value that has a key is sent as null.</summary>
    public bool EmptyIsTombstone { get; init; }

    /// <summary>Whether JSON records go to the partitions that they name.</summary>
    public bool KeepPartitions { get; init; }

    /// <summary>The schema that JSON keys are encoded with, or null.</summary>
    public SchemaChoice? KeySchema { get; init; }

    /// <summary>The schema that JSON values are encoded with, or null.</summary>
    public SchemaChoice? ValueSchema { get; init; }

    /// <summary>Whether keys or values are encoded.</summary>
    public bool Encodes => KeySchema is not null || ValueSchema is not null;

    /// <summary>Whether the command line alone describes a tombstone, which is sent if there is no input.</summary>
    public bool NamesTombstone => EmptyIsTombstone && Keys is null && Format != InputFormat.Json;

    /// <summary>Applies the options that depend on a record's content or its number, counted from 1.</summary>
    public void Complete(ref ProducerRecord record, long number)
    {
        if (EmptyIsTombstone && record is { Key: not null, Value.IsEmpty: true })
        {
            record = record with { Value = null };
        }

        if (Ids is not null)
        {
            // Ids are compared within a partition, so the id has to choose it unless the user did.
            record = record with { MessageId = Ids.IdOf(record, number), Partition = KeepPartitions ? record.Partition : Template.Partition };
        }
    }
}

using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Client.Administration;

/// <summary>A record with the results of decoding it. A result is null if the key or value has no schema id.</summary>
internal readonly record struct DecodedRecord(
    ConsumedRecord Record, ConvertedPayload? Key = null, ConvertedPayload? Value = null)
{
    /// <summary>The record with JSON in place of whatever was decoded.</summary>
    public ConsumedRecord Readable => Record with
    {
        Key = Key is { Error: ErrorCode.None } ? Key.Data : Record.Key,
        Value = Value is { Error: ErrorCode.None } ? Value.Data : Record.Value,
    };

    /// <summary>The size of the record and its JSON.</summary>
    public int TotalBytes => Record.PayloadBytes + (Key?.Data.Length ?? 0) + (Value?.Data.Length ?? 0);
}

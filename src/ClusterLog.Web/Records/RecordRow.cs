using ClusterLog.Client;
using ClusterLog.Client.Administration;

namespace ClusterLog.Web.Records;

/// <summary>What a table shows of a record. It holds no payload, so an open page keeps no fetch buffer alive.</summary>
internal sealed record RecordRow(string Topic, int Partition, long Offset, DateTimeOffset Time, string? Key, string? Value, long Bytes)
{
    public string? Type { get; private init; }

    public static RecordRow Of(ConsumedRecord record) => new(
        record.Topic, record.Partition.Partition, record.Offset.Value, record.Timestamp,
        PayloadView.Preview(record.Key), PayloadView.Preview(record.Value), record.PayloadBytes)
    {
        Type = PayloadView.Preview(TypeHeader.Read(record)),
    };

    /// <summary>Shows the JSON, and the stored size.</summary>
    public static RecordRow OfDecoded(DecodedRecord decoded) =>
        Of(decoded.Readable) with { Bytes = decoded.Record.PayloadBytes };
}

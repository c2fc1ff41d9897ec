using ClusterLog.Client.Managing;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Reports;

namespace ClusterLog.Client.FrontEnds;

/// <summary>The brokers' reports on tiered storage, added up.</summary>
/// <param name="Errors">Newest first.</param>
internal sealed record TieringReport(
    IReadOnlyList<TieringStore> Brokers, IReadOnlyList<TieredTopic> Topics, IReadOnlyList<TieringError> Errors)
{
    /// <summary>Asks every broker. Needs Describe on the cluster.</summary>
    public static async Task<TieringReport> ReadAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        var answers = await client.Access.RetryAsync(
            token => BrokerAnswers.CollectAsync<DescribeTieringRequest, DescribeTieringResponse>(
                client.Access, new(), BrokerAnswers.PollTimeout, token),
            cancellationToken).ConfigureAwait(false);
        var brokers = answers.Select(static one =>
            new TieringStore(one.Broker, one.Response?.Location is { Length: > 0 } set ? set : null, one.Error));
        var topics = answers.SelectMany(static one => one.Response?.Topics ?? [])
            .GroupBy(static one => one.Topic)
            .OrderBy(static parts => parts.Key, StringComparer.Ordinal)
            .Select(static parts => new TieredTopic(
                parts.Key,
                parts.Max(static one => one.Partitions),
                parts.Sum(static one => one.ReportedPartitions),
                parts.Sum(static one => one.LocalBytes),
                parts.Sum(static one => one.TieredBytes),
                parts.Sum(static one => one.PendingBytes),
                parts.Sum(static one => one.OverdueBytes)));
        var errors =
            from answer in answers
            from failure in answer.Response?.Failures ?? []
            orderby failure.LastAtMs descending
            let at = DateTimeOffset.FromUnixTimeMilliseconds(failure.LastAtMs)
            select new TieringError(answer.Broker, failure.Operation, failure.Count, at, failure.Message);
        return new([.. brokers], [.. topics], [.. errors]);
    }
}

/// <summary>A broker's object store.</summary>
/// <param name="Location">Null if it has none, or did not answer.</param>
/// <param name="Error">Why it did not answer.</param>
internal sealed record TieringStore(int Broker, string? Location, string? Error);

/// <summary>The failures of one operation since a broker started, and the last one's message.</summary>
internal sealed record TieringError(int Broker, string Operation, long Count, DateTimeOffset LastAt, string Message);

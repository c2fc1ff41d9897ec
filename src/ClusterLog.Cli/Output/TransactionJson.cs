using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

internal sealed record TransactionListJson(IReadOnlyList<TransactionJson> Transactions);

internal sealed record TransactionJson(string Id, string State, long ProducerId, int Epoch, long TimeoutMs, long? AgeMs, IReadOnlyList<string> Participants)
{
    public static TransactionJson From(TransactionDescription one) => new(
        one.Id, one.Phase.ToString().ToLowerInvariant(), one.ProducerId, one.Epoch,
        (long)one.Timeout.TotalMilliseconds, (long?)one.Age?.TotalMilliseconds, one.Participants);
}

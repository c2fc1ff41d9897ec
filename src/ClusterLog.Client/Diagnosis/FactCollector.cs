using System.Collections.Concurrent;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Managing;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Diagnosis;

/// <summary>
/// Sends all requests of one diagnosis at once, under one deadline. Their number does not depend on that of partitions,
/// queues or groups.
/// </summary>
internal sealed class FactCollector(ClusterLogClient client, TimeSpan timeout)
{
    /// <summary>Per shard. Enough to name examples; the counts come from the brokers' summaries.</summary>
    public const int UnhealthyMax = 10;

    private const string DetailsArea = "consumer lag, certificates and settings";

    private readonly ClusterAccess _access = client.Access;
    private readonly long _startedAt = client.Access.Time.GetTimestamp();
    private readonly ConcurrentQueue<(int? Broker, Gap Gap)> _gaps = new();

    private TimeSpan TimeLeft =>
        TimeSpan.FromTicks(Math.Max(0, (timeout - _access.Time.GetElapsedTime(_startedAt)).Ticks));

    /// <exception cref="ClusterLogException">Transient if no broker answers.</exception>
    public async Task<ClusterFacts> CollectAsync(CancellationToken cancellationToken)
    {
        var brokers = await BrokerFinder.FindAsync(_access, timeout, cancellationToken).ConfigureAwait(false);
        var request = new ClusterStatusRequest { Topics = [], UnhealthyMax = UnhealthyMax };
        var asking = StatusCollector.AskEachAsync(_access, brokers, request, TimeLeft, cancellationToken);

        // The details take longer. In a request of their own, they cannot make a busy broker look dead.
        var details = AskEachAsync<ClusterStatusRequest, ClusterStatusResponse>(
            DetailsArea, brokers, new() { Topics = [], WantsDetails = true }, cancellationToken);
        var subscriptions = AskEachAsync<DescribeSubscriptionsRequest, DescribeSubscriptionsResponse>(
            "queues", brokers, new([]), cancellationToken);
        var groups = AskEachAsync<ListGroupsRequest, ListGroupsResponse>(
            "consumer groups", brokers, new(), cancellationToken);
        var transactions = AskEachAsync<ListTransactionsRequest, ListTransactionsResponse>(
            "transactions", brokers, new(), cancellationToken);
        var links = TryReadAsync("links", client.Admin.Links.ListAsync, cancellationToken);
        var backups = TryReadAsync("backups", ReadBackupsAsync, cancellationToken);

        // Without these names, findings show the stored ones. That is no gap.
        var names = TryReadAsync(area: null, client.Admin.Queues.ListNamesAsync, cancellationToken);
        await Task.WhenAll(asking, details, subscriptions, groups, transactions, links, backups, names)
            .ConfigureAwait(false);

        var status = AddDetails(await asking.ConfigureAwait(false), await details.ConfigureAwait(false));
        var now = _access.Time.GetUtcNow();
        return new(status, now)
        {
            Subscriptions = SubscriptionCollector.Merge(await subscriptions.ConfigureAwait(false), now),
            QueueNames = await names.ConfigureAwait(false) ?? new Dictionary<string, QueueName>(),
            Groups = [.. (await groups.ConfigureAwait(false)).SelectMany(static answer => answer.Groups)],
            Transactions =
                [.. (await transactions.ConfigureAwait(false)).SelectMany(static answer => answer.Transactions)],
            Links = await links.ConfigureAwait(false) ?? [],
            Backups = await backups.ConfigureAwait(false),
            Gaps = ListGaps(status),
        };
    }

    private async Task<IReadOnlyList<TResponse>> AskEachAsync<TRequest, TResponse>(
        string area,
        IReadOnlyDictionary<int, BrokerAddress> brokers,
        TRequest request,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : class, IWireFields<TResponse>
    {
        var asked = brokers.Select(broker => TryReadAsync(
            area,
            token => _access.CallAsync<TRequest, TResponse>(broker.Value, request, token),
            cancellationToken,
            broker.Key));
        return [.. (await Task.WhenAll(asked).ConfigureAwait(false)).OfType<TResponse>()];
    }

    /// <summary>Returns null and notes a gap if the read fails or is too late.</summary>
    private async Task<T?> TryReadAsync<T>(
        string? area, Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken, int? broker = null)
        where T : class
    {
        using var expiry = new CancellationTokenSource(TimeLeft, _access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, cancellationToken);
        try
        {
            return await read(either.Token).ConfigureAwait(false);
        }
        catch (ClusterLogException error)
        {
            Note(error.Message, isDenied: error.Code == ErrorCode.AccessDenied);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Note("no answer in time", isDenied: false);
        }

        return null;

        void Note(string reason, bool isDenied)
        {
            if (area is not null)
            {
                var place = broker is null || isDenied ? "" : $" on broker {broker}";
                _gaps.Enqueue((broker, new($"{area}{place}: {reason}", isDenied)));
            }
        }
    }

    private async Task<List<RecordedBackup>> ReadBackupsAsync(CancellationToken cancellationToken)
    {
        var entries = await client.Admin.Catalog.ListAsync(BackupHistory.Kind, cancellationToken).ConfigureAwait(false);
        return BackupHistory.Decode(entries.FirstOrDefault(static entry => entry.Key == BackupHistory.Key));
    }

    private ClusterStatus AddDetails(ClusterStatus status, IReadOnlyList<ClusterStatusResponse> answers)
    {
        foreach (var old in answers.Where(static answer => answer.Details is null))
        {
            var text = $"{DetailsArea} on broker {old.BrokerId}: its version is too old";
            _gaps.Enqueue((old.BrokerId, new(text) { IsUnsupported = true }));
        }

        var brokers = status.Brokers.Select(broker => broker with
        {
            Details = answers.FirstOrDefault(answer => answer.BrokerId == broker.Id.Value)?.Details,
        });
        return status with { Brokers = [.. brokers] };
    }

    private Gap[] ListGaps(ClusterStatus status)
    {
        var up = status.Brokers.Where(static broker => broker.IsReachable).ToList();

        // A broker that is down is one finding, not one more for each request.
        var failed = _gaps
            .Where(noted => noted.Broker is null || up.Exists(broker => broker.Id.Value == noted.Broker))
            .Select(static noted => noted.Gap);
        return [.. failed.Distinct().OrderBy(static gap => gap.Text, StringComparer.Ordinal)];
    }
}

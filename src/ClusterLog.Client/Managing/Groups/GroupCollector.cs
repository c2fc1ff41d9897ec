using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>
/// Asks every broker for the groups that it coordinates, until each coordinator has answered. Made for one call, which may
/// take several attempts.
/// </summary>
internal sealed class GroupCollector
{
    private const int NamedMax = 5;

    private readonly ClusterAccess _access;
    private readonly Dictionary<int, ListedGroup[]> _byCoordinator = [];

    public GroupCollector(ClusterAccess access)
    {
        _access = access;
    }

    /// <summary>
    /// All groups by name. Fails with a transient error while a coordinator has no leader that answers; what was heard is
    /// kept for the next attempt.
    /// </summary>
    public async Task<IReadOnlyList<ConsumerGroupSummary>> CollectAsync(CancellationToken cancellationToken)
    {
        var snapshot = await _access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var answers = await Task.WhenAll(snapshot.Brokers.Values.Select(broker => AskAsync(broker, cancellationToken)))
            .ConfigureAwait(false);
        var responses = answers.Select(static answer => answer.Response).OfType<ListGroupsResponse>().ToArray();
        if (responses.Length == 0)
        {
            throw answers.Select(static answer => answer.Error).OfType<ClusterLogException>().FirstOrDefault()
                ?? new ClusterLogException(ErrorCode.MetadataNotAvailable, "No broker returned its consumer groups.");
        }

        foreach (var response in responses)
        {
            foreach (var coordinator in response.Led)
            {
                _byCoordinator[coordinator] = [.. response.Groups.Where(group => group.Coordinator == coordinator)];
            }
        }

        var silent = Enumerable.Range(0, responses.Max(static response => response.Coordinators))
            .Where(coordinator => !_byCoordinator.ContainsKey(coordinator)).ToArray();
        return silent.Length == 0 ? ToSummaries() : throw NoAnswer(silent);
    }

    private static ClusterLogException NoAnswer(int[] silent)
    {
        var names = string.Join(", ", silent.Take(NamedMax)) + (silent.Length > NamedMax ? ", ..." : string.Empty);
        return new ClusterLogException(
            ErrorCode.LeaderNotAvailable,
            $"Cannot list all consumer groups: {silent.Length} of the group coordinator's logs have no reachable "
            + $"leader ({names}).");
    }

    private IReadOnlyList<ConsumerGroupSummary> ToSummaries() =>
    [
        .. _byCoordinator.Values.SelectMany(static groups => groups)
            .OrderBy(static group => group.Group, StringComparer.Ordinal)
            .Select(static group => new ConsumerGroupSummary(
                group.Group, group.State, group.Members, group.Epoch, group.Coordinator)
            {
                IsPaused = group.IsPaused,
            }),
    ];

    private async Task<(ListGroupsResponse? Response, ClusterLogException? Error)> AskAsync(
        BrokerAddress broker, CancellationToken cancellationToken)
    {
        try
        {
            var response = await _access.CallAsync<ListGroupsRequest, ListGroupsResponse>(
                broker, new ListGroupsRequest(), cancellationToken).ConfigureAwait(false);
            return (response, null);
        }
        catch (ClusterLogException error)
        {
            // Others may lead what it led.
            return (null, error);
        }
    }
}

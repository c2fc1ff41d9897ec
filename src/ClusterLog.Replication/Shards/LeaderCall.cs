using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Replication.Shards;

/// <summary>What a broker needs to reach the leaders of groups.</summary>
internal sealed record LeaderPaths(int Self, ILeaderLookup Leaders, IPeerRequests Peers)
{
    /// <param name="answerLocally">The call's handler, for the groups that this broker leads.</param>
    /// <param name="timeout">How long another broker may take for one request.</param>
    public LeaderCall<TRequest, TResponse> For<TRequest, TResponse>(
        PeerCall<TRequest, TResponse> call, Func<TRequest, Task<TResponse>> answerLocally, TimeSpan timeout)
        where TRequest : class, IPeerMessage<TRequest>
        where TResponse : class, IPeerMessage<TResponse> =>
        new(this, call, answerLocally, timeout);
}

/// <summary>Sends a peer call to the broker that leads a group, which may be this one. Thread safe.</summary>
internal sealed class LeaderCall<TRequest, TResponse>(
    LeaderPaths paths,
    PeerCall<TRequest, TResponse> call,
    Func<TRequest, Task<TResponse>> answerLocally,
    TimeSpan timeout)
    where TRequest : class, IPeerMessage<TRequest>
    where TResponse : class, IPeerMessage<TResponse>
{
    /// <summary>Asks once. If no leader is known, this broker answers, and so says why it cannot serve.</summary>
    /// <exception cref="PeerUnavailableException">The leader did not answer, or its response is malformed.</exception>
    public async Task<TResponse> AskAsync(GroupId group, TRequest request, CancellationToken cancellationToken)
    {
        var leader = LeaderOf(group);
        if (leader.IsNone || leader.Value == paths.Self)
        {
            return await answerLocally(request).WaitAsync(cancellationToken);
        }

        return await call.AskAsync(paths.Peers, leader, request, timeout, cancellationToken)
            ?? throw new PeerUnavailableException(
                $"Cannot decode the response of broker {leader.Value}.", outcomeUnknown: true);
    }

    /// <summary>Asks until a response is final or the deadline has passed. The request must be idempotent.</summary>
    /// <returns>The last attempt's response; null if no leader gave one.</returns>
    public async Task<TResponse?> RetryAsync(
        GroupId group,
        TRequest request,
        Predicate<TResponse> isFinal,
        (TimeProvider Time, TimeSpan Pause, long DeadlineMs) pace,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            var response = await TryAskAsync(LeaderOf(group), request, cancellationToken);
            if ((response is not null && isFinal(response)) || pace.Time.GetMilliseconds() >= pace.DeadlineMs)
            {
                return response;
            }

            await Task.Delay(pace.Pause, pace.Time, cancellationToken);
        }
    }

    /// <summary>Asks all leaders at once about their items. Each gets one request at a time, until one fails.</summary>
    /// <param name="split">Turns one leader's items into requests, in order, with the number of items in each.</param>
    /// <param name="missing">The answer for an item whose leader is unknown or did not answer.</param>
    /// <returns>An answer for each item.</returns>
    public async Task<TAnswer[]> AskEachAsync<TItem, TAnswer>(
        IReadOnlyList<TItem> items,
        Func<TItem, GroupId> groupOf,
        Func<IEnumerable<TItem>, IEnumerable<(TRequest Request, int Count)>> split,
        Func<TResponse, IReadOnlyList<TAnswer>> answersOf,
        TAnswer missing,
        CancellationToken cancellationToken)
    {
        var answers = new TAnswer[items.Count];
        Array.Fill(answers, missing);
        var byLeader = Enumerable.Range(0, items.Count).GroupBy(index => LeaderOf(groupOf(items[index])));
        await Task.WhenAll(byLeader.Select(async led =>
        {
            var unanswered = new Queue<int>(led);
            foreach (var (request, count) in split(led.Select(index => items[index])))
            {
                var response = await TryAskAsync(led.Key, request, cancellationToken);
                var found = response is null ? [] : answersOf(response);
                if (found.Count != count)
                {
                    return;
                }

                foreach (var answer in found)
                {
                    answers[unanswered.Dequeue()] = answer;
                }
            }
        }));
        return answers;
    }

    /// <summary>Asks one broker once. Null if there is none, or it did not answer.</summary>
    public async Task<TResponse?> TryAskAsync(ReplicaId leader, TRequest request, CancellationToken cancellationToken)
    {
        if (leader.Value == paths.Self)
        {
            return await answerLocally(request);
        }

        return leader.IsNone ? null : await call.TryAskAsync(paths.Peers, leader, request, timeout, cancellationToken);
    }

    private ReplicaId LeaderOf(GroupId group) => paths.Leaders.LeaderOf(group).Leader;
}

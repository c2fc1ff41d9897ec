using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Metadata;

/// <summary>Requests that the leader of a partition answers, wherever that is.</summary>
internal static class LeaderCall
{
    /// <summary>How long a broker that no longer leads may stay silent before it counts as frozen.</summary>
    public static readonly TimeSpan FormerLeaderSilenceMax = TimeSpan.FromSeconds(1);

    // A mismatch passes only while the metadata or the leader lags. This many take about a second by default.
    private const int MismatchesMax = 6;

    /// <summary>Asks the leader until there is an answer, as <see cref="ClusterAccess.RetryAsync"/> does.</summary>
    public static Task<TResponse> AskLeaderAsync<TRequest, TResponse>(
        this ClusterAccess access, TopicPartition partition, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        AskAsync<TRequest, TResponse>(access, partition, request, unknownAnswersMax: 1, cancellationToken);

    /// <summary>
    /// As <see cref="AskLeaderAsync"/>, but gives the leader a few seconds to learn of a new resource.
    /// </summary>
    public static Task<TResponse> AskInformedLeaderAsync<TRequest, TResponse>(
        this ClusterAccess access, TopicPartition partition, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse> =>
        AskAsync<TRequest, TResponse>(access, partition, request, unknownAnswersMax: 8, cancellationToken);

    private static Task<TResponse> AskAsync<TRequest, TResponse>(
        ClusterAccess access,
        TopicPartition partition,
        TRequest request,
        int unknownAnswersMax,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var unknownAnswers = 0;
        var mismatches = 0;
        return access.RetryAsync(
            async token =>
            {
                try
                {
                    return await AskOnceAsync<TRequest, TResponse>(access, partition, request, token)
                        .ConfigureAwait(false);
                }
                catch (ClusterLogException error)
                    when (error.Code == ErrorCode.TopicIdMismatch && ++mismatches >= MismatchesMax)
                {
                    // The request names a deleted topic, whose name is in use again.
                    throw new ClusterLogException(error.Code, error.Message, error) { IsTransient = false };
                }
                catch (ClusterLogException error)
                    when (error.Code == ErrorCode.UnknownSubscription && ++unknownAnswers < unknownAnswersMax)
                {
                    throw new ClusterLogException(error.Code, error.Message, error) { IsTransient = true };
                }
            },
            cancellationToken);
    }

    /// <summary>Completes once the partition is known.</summary>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownTopic"/>; <see cref="ErrorCode.UnknownPartition"/>: its topic has fewer.
    /// </exception>
    public static async Task AwaitPartitionAsync(
        this ClusterAccess access, TopicPartition partition, CancellationToken cancellationToken)
    {
        var count = (await access.Metadata.GetTopicAsync(partition.Topic, cancellationToken).ConfigureAwait(false)).Partitions.Count;
        if (partition.Partition >= count)
        {
            throw new ClusterLogException(
                ErrorCode.UnknownPartition,
                PartitionText.NotFound(partition.Topic, partition.Partition, count));
        }
    }

    /// <summary>Asks the leader in the snapshot once. Transient errors name the partition and the leader.</summary>
    public static async Task<TResponse> CallLeaderAsync<TRequest, TResponse>(
        this ClusterAccess access, ClusterSnapshot snapshot, TopicPartition partition, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var leader = snapshot.FindLeader(partition) ?? throw snapshot.NoLeader(partition);
        try
        {
            return await access.CallAsync<TRequest, TResponse>(leader.Address, request, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            throw error.At(partition, leader);
        }
        catch (OperationCanceledException cancelled)
        {
            // If the request timeout caused the cancellation, RetryAsync throws the inner exception.
            var late = new ClusterLogException(ErrorCode.RequestTimedOut, "It did not answer in time.");
            throw new TaskCanceledException(cancelled.Message, late.At(partition, leader), cancelled.CancellationToken);
        }
    }

    /// <summary>Asks the leader once, and refreshes the metadata after a transient error.</summary>
    public static async Task<TResponse> AskOnceAsync<TRequest, TResponse>(
        ClusterAccess access, TopicPartition partition, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        await access.AwaitPartitionAsync(partition, cancellationToken).ConfigureAwait(false);
        try
        {
            using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var snapshot = access.Metadata.Current;
            var call = access.CallLeaderAsync<TRequest, TResponse>(snapshot, partition, request, abandon.Token);
            var asked = snapshot.FindLeader(partition);
            if (await OutlastsLeaderAsync(access, partition, asked, call).ConfigureAwait(false))
            {
                await abandon.CancelAsync().ConfigureAwait(false);
            }

            return await call.ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled)
            when (!cancellationToken.IsCancellationRequested && cancelled.InnerException is ClusterLogException late)
        {
            throw late;
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            await access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Waits for a call. True if it is still open some time after another broker has become leader.</summary>
    public static async Task<bool> OutlastsLeaderAsync(
        ClusterAccess access, TopicPartition partition, PartitionLeader? asked, Task call)
    {
        var isReplaced = false;
        while (!call.IsCompleted && !isReplaced)
        {
            isReplaced = access.Metadata.Current.FindLeader(partition) is { } now && now.Address != asked?.Address;
            await call.WaitAsync(FormerLeaderSilenceMax / 2, access.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return !call.IsCompleted;
    }
}

using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>One receive of a named consumer at one leader. Used once.</summary>
/// <param name="leader">Null if the partitions have no known leader.</param>
internal sealed class NamedPoll(
    ClusterAccess access,
    BrokerAddress? leader,
    TopicPartition[] partitions,
    string subscription,
    string consumer,
    NamedReceiveOptions options)
{
    /// <summary>How often a waiting poll checks that its broker still leads.</summary>
    private static readonly TimeSpan LeaderCheck = TimeSpan.FromMilliseconds(500);

    /// <summary>The pause after a poll that could not wait at the broker.</summary>
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(100);

    private readonly long _requestId = PendingCalls.NewRequestId();
    private bool _isBrokerBusy;

    public List<PendingRecord> Records { get; } = [];

    public ClusterLogException? Error { get; private set; }

    /// <param name="interrupt">Ends the wait, but not the request: its answer may have records.</param>
    public async Task RunAsync(TimeSpan wait, CancellationToken interrupt)
    {
        try
        {
            if (leader is not { } address || !await TryPollAsync(address, wait, interrupt).ConfigureAwait(false))
            {
                // Any of the partitions may have delivered records. The same request id gets those again.
                await Task.WhenAll(partitions.Select(RetryAsync)).ConfigureAwait(false);
            }
        }
        catch (ClusterLogException error)
        {
            Error = error;
        }
        catch (OperationCanceledException)
        {
            // Nothing was sent yet, or the client was disposed.
            access.ThrowIfDisposed();
        }
    }

    /// <returns>False after a transient error.</returns>
    private async Task<bool> TryPollAsync(BrokerAddress address, TimeSpan wait, CancellationToken interrupt)
    {
        try
        {
            var connection = await access.Connections.GetAsync(address, Lane.Workers).WaitAsync(interrupt)
                .ConfigureAwait(false);

            // Long polls leave half of the request window to interrupts and other requests.
            var isBusy = connection.RequestCount >= access.Options.RequestsInFlightMax / 2;
            var request = RequestFor(partitions, isBusy ? 0 : (int)Math.Ceiling(wait.TotalMilliseconds));
            Take(await SendAsync(connection, request, interrupt).ConfigureAwait(false));
            if (isBusy && Records.Count == 0)
            {
                await Task.Delay(wait < BusyPause ? wait : BusyPause, access.Time, interrupt).ConfigureAwait(false);
            }

            return true;
        }
        catch (ClusterLogException error) when (error.IsTransient)
        {
            _isBrokerBusy = error.Code == ErrorCode.TooManyRequests;
            return false;
        }
    }

    private async Task<ReceiveResponse> SendAsync(
        BrokerConnection connection, ReceivePendingRequest request, CancellationToken interrupt)
    {
        var answering = Send(request);
        while (!answering.IsCompleted && !interrupt.IsCancellationRequested && !IsReplaced())
        {
            await ((Task)answering).WaitAsync(LeaderCheck, access.Time, interrupt)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!answering.IsCompleted && request.MaxWaitMs > 0)
        {
            // If the interrupt fails, the poll fails too or ends with its wait.
            access.AwaitOnDispose(IgnoreAsync(Send(request with { Partitions = [], MaxWaitMs = 0 })));
        }

        while (!answering.IsCompleted)
        {
            var (responses, isReplaced) = (connection.ResponseCount, IsReplaced());
            await ((Task)answering).WaitAsync(LeaderCall.FormerLeaderSilenceMax, access.Time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (isReplaced && !answering.IsCompleted && connection.ResponseCount == responses)
            {
                LeasePoll.AbandonFormerLeader(access, connection);
            }
        }

        return await answering.ConfigureAwait(false);

        Task<ReceiveResponse> Send(ReceivePendingRequest sent) =>
            connection.SendAsync<ReceivePendingRequest, ReceiveResponse>(
                sent, TimeSpan.FromMilliseconds(sent.MaxWaitMs) + access.Options.RequestTimeout, access.Stopping);

        static async Task IgnoreAsync(Task task) => await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private bool IsReplaced() => Array.Exists(
        partitions, partition => access.Metadata.Current.FindLeader(partition) is { } now && now.Address != leader);

    private async Task RetryAsync(TopicPartition partition)
    {
        var request = RequestFor([partition], waitMs: 0);
        var asking = options.Allowance is { } allowance && (_isBrokerBusy || !allowance.HasRoom)
            ? allowance.RunInTurnAsync(AskAsync, CancellationToken.None)
            : AskAsync(CancellationToken.None);
        Take(await asking.ConfigureAwait(false));

        Task<ReceiveResponse> AskAsync(CancellationToken token) =>
            access.AskLeaderAsync<ReceivePendingRequest, ReceiveResponse>(partition, request, token);
    }

    private ReceivePendingRequest RequestFor(TopicPartition[] asked, int waitMs) => new(
        subscription,
        [.. asked.GroupBy(static one => one.Topic, static one => one.Partition).Select(ToTopic)],
        consumer,
        _requestId,
        waitMs,
        options.RecordsMax,
        options.BytesMax,
        options.AutoAck);

    private static TopicPartitions ToTopic(IGrouping<string, int> topic) => new(topic.Key, [.. topic]);

    private void Take(ReceiveResponse answer)
    {
        if (answer.Leases.Count == 0)
        {
            return;
        }

        var (leased, now) = (new LeaseDecoder(options.Loan).Decode(answer, out var damage), access.Time.GetUtcNow());
        ClientMeter.CountConsumed(answer.Topic, leased.Count, subscription: subscription);
        lock (Records)
        {
            Error ??= damage;
            Records.AddRange(leased.Select(one =>
                new PendingRecord(one.Record.Partition, one.Record.Offset, consumer, one.Deliveries, now)
                {
                    Record = one.Record,
                }));
        }
    }
}

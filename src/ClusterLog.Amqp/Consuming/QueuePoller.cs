using ClusterLog.Amqp.Topology;
using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Amqp.Consuming;

/// <summary>
/// Leases a queue's records. Unlike a <see cref="Worker"/> it can interrupt its long polls, so idle consumers poll rarely and still
/// cancel at once. One call at a time.
/// </summary>
internal sealed class QueuePoller : IDisposable
{
    public const int WaitMs = 10_000;

    private const int BytesMax = 1 << 20;

    /// <summary>After this long an interrupted poll is abandoned. What it leases returns when the lease ends.</summary>
    private static readonly TimeSpan InterruptTimeout = TimeSpan.FromSeconds(2);

    private static long _lastPollId;

    private readonly LeaseDecoder _decoder = new();
    private readonly VirtualHost _host;
    private readonly QueueLeases _leases;
    private volatile Round? _round;
    private int _turn;

    public QueuePoller(VirtualHost host, QueueLeases leases)
    {
        (_host, _leases, _turn) = (host, leases, host.Access.Backoff.Choose(1 << 20));
        host.Access.Metadata.Changed += OnMetadataChanged;
    }

    private ClusterAccess Access => _host.Access;

    private Queue Queue => _leases.Queue;

    /// <summary>Retries transient errors, and returns nothing after a quiet poll. Fails with UnknownSubscription once the queue is deleted.</summary>
    /// <remarks>A waiting call can get <paramref name="recordsMax"/> from each leader. Records that arrive during cancellation are returned.</remarks>
    public async Task<IReadOnlyList<LeasedRecord>> ReceiveAsync(int recordsMax, int waitMs, CancellationToken cancellationToken)
    {
        await _leases.Requeued.WaitAsync(cancellationToken);
        for (var failures = 1; _host.Exists(Queue); failures++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var round = _round = new(FindLeaders(), recordsMax);
            using (cancellationToken.UnsafeRegister(static state => ((Round)state!).Interrupted.TrySetResult(), round))
            {
                await AskLeadersAsync(round, waitMs);
            }

            _round = null;
            if (round.Records.Count > 0 || round.Error is not { } error)
            {
                return round.Records;
            }

            if (!error.IsTransient && error.Code is not (ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic or ErrorCode.UnknownPartition))
            {
                throw error;
            }

            await Access.Backoff.DelayAsync(failures, error.RetryAfter, cancellationToken);
            await Access.Metadata.CatchUpAsync(failures).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        throw new ClusterLogException(ErrorCode.UnknownSubscription, $"no {_host.Describe("queue", Queue.Name)}");
    }

    public void Dispose() => Access.Metadata.Changed -= OnMetadataChanged;

    private BrokerAddress?[] FindLeaders() =>
    [
        .. Enumerable.Range(0, _host.Broker.FindTopic(Queue.Topic)?.Partitions ?? 1)
            .Select(partition => Access.Metadata.Current.FindLeader(new(Queue.Topic, partition))?.Address),
    ];

    private void OnMetadataChanged()
    {
        if (_round is { } round && !round.Leaders.SequenceEqual(FindLeaders()))
        {
            round.Interrupted.TrySetResult();
        }
    }

    private async Task AskLeadersAsync(Round round, int waitMs)
    {
        // A leader serves the first partition that has records, so a fixed order would starve the others.
        var count = round.Leaders.Length;
        var byLeader = Enumerable.Range(_turn = (_turn + 1) % count, count).ToLookup(i => round.Leaders[i % count], i => i % count);
        foreach (var led in byLeader.TakeWhile(_ => !round.Interrupted.Task.IsCompleted))
        {
            await AskAsync(round, led, byLeader.Count == 1 ? waitMs : 0);
        }

        if (byLeader.Count > 1 && waitMs > 0 && round is { Error: null, Interrupted.Task.IsCompleted: false })
        {
            await Task.WhenAll(byLeader.Select(led => AskAsync(round, led, waitMs)));
        }
    }

    private async Task AskAsync(Round round, IGrouping<BrokerAddress?, int> led, int waitMs)
    {
        try
        {
            var leader = led.Key ?? throw Access.Metadata.Current.NoLeader(new(Queue.Topic, led.First()));
            var connection = await Access.Connections.GetAsync(leader, Lane.Workers);
            var request = new ReceiveRequest(Queue.Subscription, [new(Queue.Topic, [.. led])], -1, waitMs, round.RecordsMax, BytesMax)
            {
                PollId = Interlocked.Increment(ref _lastPollId),
            };
            var timeout = Access.Options.RequestTimeout + TimeSpan.FromMilliseconds(waitMs);
            var poll = connection.SendAsync<ReceiveRequest, ReceiveResponse>(request, timeout, Access.Stopping);
            if (await Task.WhenAny(poll, round.Interrupted.Task) != poll)
            {
                var interrupt = connection.SendAsync<ReceiveRequest, ReceiveResponse>(request with { Partitions = [], MaxWaitMs = 0 }, timeout, Access.Stopping);
                await ((Task)Task.WhenAll(poll, interrupt)).WaitAsync(InterruptTimeout, Access.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            Take(round, poll.IsCompleted ? await poll : throw new ClusterLogException(ErrorCode.RequestTimedOut, $"{leader} did not answer."));
        }
        catch (ClusterLogException error)
        {
            round.Error = error;
        }

        if (waitMs > 0 || round.Records.Count > 0)
        {
            round.Interrupted.TrySetResult();
        }
    }

    private void Take(Round round, ReceiveResponse answer)
    {
        lock (_decoder)
        {
            // A record that cannot be decoded fails when its lease ends.
            var records = answer.Leases.Count == 0 ? [] : _decoder.Decode(answer, out _);
            _leases.Add(records, TimeSpan.FromMilliseconds(answer.LeaseMs));
            round.Records = round.Records.Count == 0 ? records : [.. round.Records, .. records];
        }
    }

    private sealed record Round(BrokerAddress?[] Leaders, int RecordsMax)
    {
        public TaskCompletionSource Interrupted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IReadOnlyList<LeasedRecord> Records { get; set; } = [];

        public ClusterLogException? Error { get; set; }
    }
}

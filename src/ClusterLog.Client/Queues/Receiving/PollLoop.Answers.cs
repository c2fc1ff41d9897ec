using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <content>What comes of answers, and of errors.</content>
internal sealed partial class PollLoop
{
    // A broker may not have heard of a new topic or subscription yet. With the default pauses this is some four seconds.
    private const int UnknownFailuresMax = 8;

    private readonly LeaseDecoder _decoder;

    private void Take(LeasePoll poll)
    {
        _underWay.Remove(poll);
        _reservations.Note(poll);
        NoteTrickle(poll);
        var asked = poll.Partitions.Where(partition => partition.Poll == poll).ToList();
        asked.ForEach(static partition => partition.Poll = null);
        if (poll.Error is { } error)
        {
            poll.Disown();
            if (asked.Count > 0)
            {
                Pause(asked, error);
            }

            return;
        }

        if (poll is { IsEmpty: false, Given: [] })
        {
            // It was interrupted before it was sent.
            return;
        }

        asked.ForEach(static partition => (partition.Failures, partition.UnknownFailures) = (0, 0));
        if (poll.IsEmpty)
        {
            asked.ForEach(partition => partition.EmptyAt = poll.StartedAt);
            asked.ForEach(partition => ForgetUnanswered(partition, poll));
        }

        if (_options.Prefetch > 0 && poll.Given is [var given]
            && ZeroLease.Is(TimeSpan.FromMilliseconds(given.LeaseMs)))
        {
            // Its records go back with those of the polls that are under way.
            _answered.Enqueue(poll);
            throw ZeroLease.Refuse(_subscription);
        }

        TakeLeases(poll);
    }

    /// <summary>Its leader has served this poll, and so has returned the leases that the poll named.</summary>
    private static void ForgetUnanswered(PolledPartition partition, LeasePoll poll) =>
        Array.ForEach(poll.Unanswered, id => partition.Unanswered.Remove(id));

    private void TakeLeases(LeasePoll poll) => poll.Given.ForEach(given => TakeLeases(poll, given));

    private void TakeLeases(LeasePoll poll, ReceiveResponse given)
    {
        foreach (var source in poll.Partitions.Where(partition => partition.Id == new TopicPartition(given.Topic, given.Partition)))
        {
            source.GaveAt = _access.Time.GetTimestamp();
            ForgetUnanswered(source, poll);
        }

        var records = _decoder.Decode(given, out var error);
        if (poll.IsDisowned)
        {
            // The next leader may have delivered them already. If it has not, this returns them.
            _keeper.Settle(records, SettleVerb.Return);
            return;
        }

        ClientMeter.CountConsumed(given.Topic, records.Count, subscription: _subscription);
        _keeper.Add(records, TimeSpan.FromMilliseconds(given.LeaseMs));
        if (error is not null)
        {
            // Where that is for good the record goes the way of all that cannot be processed.
            var decoded = records.Select(static record => record.Record.Offset.Value).ToHashSet();
            var undecodable = given.Leases
                .SelectMany(static lease => Enumerable.Range(0, lease.Count).Select(i => lease with { Offset = lease.Offset + i, Count = 1 }))
                .Where(lease => !decoded.Contains(lease.Offset));
            _running.Add(FailAsync(poll.Broker, given with { Leases = [.. undecodable] }, error.Message));
        }
    }

    /// <summary>Nobody can work on these. Where the broker cannot be told their leases run out.</summary>
    private async Task FailAsync(BrokerAddress broker, ReceiveResponse given, string reason)
    {
        try
        {
            SettledItem[] items =
            [
                .. given.Leases.Select(lease => new SettledItem(
                    lease.Offset, lease.Count, lease.Token, SettleVerb.Fail, -1, reason)),
            ];
            await _access.CallAsync<SettleRequest, SettleResponse>(
                broker,
                new SettleRequest(_subscription, given.Topic, given.Partition, _access.BrokerTimeoutMs, items) { TopicId = given.TopicId },
                _access.Stopping,
                Lane.Workers).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            QueuesLog.NotSettled(_access.Logger, _subscription, new TopicPartition(given.Topic, given.Partition), error.Message);
        }
    }

    private static ClusterLogException NoLeader(ClusterSnapshot snapshot, TopicPartition id) =>
        snapshot.FindTopic(id.Topic) is { Error: ErrorCode.UnknownTopic }
            ? new ClusterLogException(ErrorCode.UnknownTopic, $"Topic '{id.Topic}' no longer exists.")
            : snapshot.NoLeader(id);

    private void Pause(List<PolledPartition> partitions, ClusterLogException error)
    {
        var failures = partitions.Max(static partition => partition.Failures) + 1;
        var unknown = error.Code is ErrorCode.UnknownSubscription or ErrorCode.UnknownTopic or ErrorCode.UnknownPartition
            ? partitions.Max(static partition => partition.UnknownFailures) + 1
            : 0;

        // Of a pattern, one topic more or less says nothing about the subscription.
        var isNewOne = unknown > 0
            && (unknown < UnknownFailuresMax || _topics.IsPattern || _options.Exists is not null);
        if ((!error.IsTransient && !isNewOne) || _options.ReportsAtOnce?.Invoke(error.Code) == true)
        {
            throw error;
        }

        _lastError = error.At(partitions[0].Id, partitions[0].Leader);
        var pause = _access.Backoff.After(failures, error.RetryAfter);
        foreach (var partition in partitions)
        {
            partition.FailingSince = partition.Failures == 0 ? _access.Time.GetTimestamp() : partition.FailingSince;
            (partition.Failures, partition.UnknownFailures) = (failures, unknown);
            partition.StaleLeader = partition.Leader ?? partition.StaleLeader;
            partition.PausedUntil = _access.Time.GetTimestampIn(pause);
        }

        if (error.IsUnanswered && partitions[0].Leader is { } leader)
        {
            _options.OnUnanswered?.Invoke(leader.BrokerId, partitions.Min(static partition => partition.FailingSince));
        }

        _access.Outages.OnRetry(partitions[0].Leader, _lastError, partitions[0].FailingSince);
        QueuesLog.Paused(_access.Logger, _subscription, partitions[0].Id, partitions.Count - 1, pause, error.Message);
        _running.Add(CatchUpAsync(failures));
        if (unknown > 0)
        {
            _running.Add(_topics.LookForRenameAsync(_stopping.Token));
        }
    }

    // Woken when the answer is there: another leader may be asked before the pause is over.
    private async Task CatchUpAsync(int failures)
    {
        try
        {
            await _access.Metadata.CatchUpAsync(failures).WaitAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // The pause ends anyway, and then it is asked again.
        }

        _signal.Set();
    }
}

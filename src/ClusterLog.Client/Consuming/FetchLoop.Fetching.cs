using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Consuming;

/// <content>Questions to brokers, each of which comes back to the loop.</content>
internal sealed partial class FetchLoop
{
    private FetchRequest ToRequest(PartitionCursor[] cursors, TimeSpan wait, int underWay)
    {
        var partitionBytes = _settings.PartitionBytesOf(_cursors.Count);
        var partitions = new FetchPartition[cursors.Length];
        for (var i = 0; i < cursors.Length; i++)
        {
            var cursor = cursors[i];
            partitions[i] = new FetchPartition(cursor.Id.Topic, cursor.Id.Partition, cursor.NextOffset, partitionBytes) { TopicId = cursor.TopicId };
        }

        return new FetchRequest((int)wait.TotalMilliseconds, 1, _settings.AnswerBytesOf(_brokers.Count, underWay), partitions) { Rack = _followers.Rack };
    }

    private void Fetch(BrokerFetch broker, PartitionLeader leader, PartitionCursor[] cursors, FetchRequest request) =>
        Ask(new Question<FetchRequest, FetchResponse>(request)
        {
            Loop = this,
            Leader = leader,
            Cursors = cursors,
            Broker = broker,
            Timeout = _access.Options.RequestTimeout + _settings.FetchWaitMax,
        });

    private void Look(PartitionLeader leader, PartitionCursor[] cursors)
    {
        var request = new ListOffsetsRequest(
            [.. cursors.Select(static cursor =>
                new ListOffsetsPartition(cursor.Id.Topic, cursor.Id.Partition, TimestampOf(cursor))
                {
                    TopicId = cursor.TopicId,

                    // The fields behind CountFrom are sent only with it.
                    CountFrom = cursor.ConfirmsFor is null ? null : 0,
                    IncludesOpen = cursor.ConfirmsFor is not null,
                })]);
        Ask(new Question<ListOffsetsRequest, ListOffsetsResponse>(request)
        {
            Loop = this,
            Leader = leader,
            Cursors = cursors,
            Timeout = _access.Options.RequestTimeout,
        });
    }

    private static long TimestampOf(PartitionCursor cursor) =>
        cursor is { NeedsEnd: false, LookFor: { } timestamp } ? timestamp : OffsetLookup.Latest;

    private void Ask(Question question)
    {
        (question.Trace, question.AskedAt) = (ClientTracing.OfCaller, _access.Time.GetTimestamp());
        foreach (var cursor in question.Cursors)
        {
            cursor.Question = question;
        }

        var connecting = _access.Connections.GetAsync(question.Leader.Address);
        if (connecting.IsCompletedSuccessfully)
        {
            connecting.GetCompletedResult().Send(question, isAlone: true);
        }
        else
        {
            _running.Add(AskAsync(question, connecting, _stopping.Token));
        }
    }

    private static async Task AskAsync(Question question, Task<BrokerConnection> connecting, CancellationToken cancellationToken)
    {
        try
        {
            (await connecting.WaitAsync(cancellationToken).ConfigureAwait(false)).Send(question);
        }
        catch (ClusterLogException error)
        {
            question.Fail(error);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            question.Fail(new ClusterLogException(ErrorCode.ShuttingDown, error.Message, error));
        }
    }

    // Woken when the answer is there: another leader may be tried before the pause is over.
    private async Task CatchUpAsync(int failures, CancellationToken cancellationToken)
    {
        try
        {
            await _access.Metadata.CatchUpAsync(failures).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // The pause ends anyway, and then it is asked again.
        }

        _signal.Give();
    }
}

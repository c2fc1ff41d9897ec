using System.Buffers;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Support;

internal sealed partial class FakeConnection
{
    private async Task AnswerProducesAsync()
    {
        Func<Task>? overtaken = null;
        await foreach (var (id, request) in _produces.Reader.ReadAllAsync(_closing.Token))
        {
            if (_cluster.IsHeld(request.Topic, request.Partition))
            {
                continue;
            }

            await _cluster.ProduceGate.WaitAsync(_closing.Token);
            var fault = _cluster.ProduceFaults.TryDequeue(out var next) ? next : ProduceFault.None;
            var answer = fault.Applies ? Append(request) : default;
            if (fault.Error != ErrorCode.None)
            {
                answer.Error = fault.Error;
            }

            _cluster.SignalChange();
            if (fault.Drops)
            {
                throw new IOException("Dropped.");
            }

            if (fault.IsOvertaken)
            {
                overtaken = () => RefuseAsync(id, fault.Error, retryAfterMs: fault.RetryAfterMs);
                continue;
            }

            if (answer.Error != ErrorCode.None)
            {
                await RefuseAsync(id, answer.Error, HintOf(request, answer.Error), fault.RetryAfterMs);
            }
            else
            {
                await AnswerAsync(id, new ProduceResponse(answer.BaseOffset, answer.IsDuplicate));
            }

            await (overtaken?.Invoke() ?? Task.CompletedTask);
            overtaken = null;
        }
    }

    private LeaderHint? HintOf(ProduceRequest request, ErrorCode error)
    {
        if (!_cluster.GivesHints || error != ErrorCode.NotLeader)
        {
            return null;
        }

        lock (_cluster.Gate)
        {
            Find(request.Topic, request.Partition, out var partition);
            var leader = _cluster.Brokers.First(broker => broker.Id == partition.LeaderId);
            return new LeaderHint(leader.Id, partition.Term, "127.0.0.1", leader.Port);
        }
    }

    private (ErrorCode Error, long BaseOffset, bool IsDuplicate) Append(ProduceRequest request)
    {
        lock (_cluster.Gate)
        {
            var error = Find(request.Topic, request.Partition, out var partition);
            return error != ErrorCode.None
                ? (error, -1, false)
                : partition.Append(request.Batch.ToArray(), request.PartitionCount);
        }
    }

    private ErrorCode Find(string topic, int number, out FakePartition partition)
    {
        partition = null!;
        if (!_cluster.Topics.TryGetValue(topic, out var partitions))
        {
            return ErrorCode.UnknownTopic;
        }

        if (number >= partitions.Length)
        {
            return ErrorCode.UnknownPartition;
        }

        partition = partitions[number];
        return partition.LeaderId == _broker.Id ? ErrorCode.None : ErrorCode.NotLeader;
    }

    private static async Task GuardLongPollAsync(Task answering)
    {
        try
        {
            await answering;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The connection has ended.
        }
    }

    private async Task AnswerFetchAsync(uint id, FetchRequest request)
    {
        if (request.Rack is not null && _cluster.Follower is > 0 and var follower && follower != _broker.Id)
        {
            _cluster.Redirects++;
            await AnswerAsync(id, new FetchResponse(
                [.. request.Partitions.Select(one => new FetchedPartition(one.Topic, one.Partition, ErrorCode.None, 0, 0, []) { Follower = follower })]));
            return;
        }

        lock (_cluster.Gate)
        {
            _cluster.FetchedTopics.UnionWith(request.Partitions.Select(partition => partition.Topic));
        }

        _cluster.SignalChange();
        var timeout = Task.Delay(request.MaxWaitMs, _closing.Token);
        while (true)
        {
            var changed = _cluster.Changed;
            FetchedPartition[] fetched;
            lock (_cluster.Gate)
            {
                fetched = Limit([.. request.Partitions.Select(Fetch)], request.MaxBytes);
            }

            if (timeout.IsCompleted || fetched.Any(part => part.Batches.Count > 0 || part.Error != ErrorCode.None))
            {
                lock (_cluster.Gate)
                {
                    _cluster.ReceivedFetches++;
                }

                _cluster.SignalChange();

                await AnswerAsync(id, new FetchResponse(fetched));
                return;
            }

            await Task.WhenAny(timeout, changed);
            _closing.Token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Whole batches up to the limit; the first of all is given whatever its size.</summary>
    private static FetchedPartition[] Limit(FetchedPartition[] fetched, long bytesMax)
    {
        var bytes = 0L;
        for (var i = 0; i < fetched.Length; i++)
        {
            ReadOnlySequence<byte>[] fit = [.. fetched[i].Batches.TakeWhile(batch =>
            {
                var isFirst = bytes == 0;
                return (bytes += batch.Length) <= bytesMax || isFirst;
            })];
            fetched[i] = fetched[i] with { Batches = fit };
        }

        return fetched;
    }

    private FetchedPartition Fetch(FetchPartition asked)
    {
        _cluster.BeforeFetch?.Invoke(asked.Offset);
        var error = Find(asked.Topic, asked.Partition, out var partition);
        if (error == ErrorCode.NotLeader && _cluster.Unaware.Contains(_broker.Id))
        {
            return new FetchedPartition(asked.Topic, asked.Partition, ErrorCode.None, asked.Offset, 0, []);
        }

        if (error == ErrorCode.None && (asked.Offset < partition.LogStart || asked.Offset > partition.NextOffset))
        {
            error = ErrorCode.OffsetOutOfRange;
        }

        if (error != ErrorCode.None)
        {
            return new FetchedPartition(
                asked.Topic, asked.Partition, error, partition?.NextOffset ?? -1, partition?.LogStart ?? -1, []);
        }

        partition.Fetches++;
        var batches = new List<ReadOnlySequence<byte>>();
        var bytes = 0;
        foreach (var batch in partition.Batches)
        {
            RecordBatchHeader.TryRead(batch, out var header);
            if (header.NextOffset > partition.OpenFrom)
            {
                break;
            }

            if (header.NextOffset <= asked.Offset || (bytes > 0 && bytes + batch.Length > asked.MaxBytes))
            {
                continue;
            }

            bytes += batch.Length;
            batches.Add(new ReadOnlySequence<byte>(Damage(batch)));
        }

        return new FetchedPartition(
            asked.Topic, asked.Partition, ErrorCode.None, partition.NextOffset, partition.LogStart, batches);
    }

    private byte[] Damage(byte[] batch)
    {
        if (!_cluster.FetchDamage.TryDequeue(out var bits))
        {
            return batch;
        }

        byte[] damaged = [.. batch];
        damaged[^1] ^= bits;
        return damaged;
    }
}

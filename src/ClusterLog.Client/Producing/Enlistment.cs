using System.Diagnostics.CodeAnalysis;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>One transaction's participants, each added once, and its first failure. Thread safe.</summary>
/// <param name="start">Called when the first participant is added.</param>
[SuppressMessage("Design", "CA1001", Justification = "Without a timer the token source holds nothing.")]
internal sealed class Enlistment(
    ClusterAccess access, CoordinatorClient coordinator, Func<CancellationToken, Task<TransactionStart>> start)
{
    // Neighboring partitions are added together, so most topics need one request, and a huge one is not added whole.
    private const int BlockPartitions = 16;

    private readonly Lock _gate = new();
    private readonly Dictionary<(ApiKey Use, string Name, int Partition), Task<ProducerIdentity>> _added = [];
    private readonly CancellationTokenSource _failed = new();
    private readonly HashSet<ParticipantBlock> _blocks = [];
    private Task<TransactionStart>? _starting;
    private volatile ProducerIdentity? _identity;
    private volatile ClusterLogException? _failure;

    /// <summary>Null while the coordinator cannot have heard of the transaction.</summary>
    public ProducerIdentity? Identity => _identity;

    /// <summary>Valid once a participant is added.</summary>
    public TransactionRef Ref => new(_identity!.Id, _identity.Epoch);

    /// <summary>Read it only once nothing is added any more.</summary>
    public IReadOnlySet<ParticipantBlock> Blocks => _blocks;

    /// <summary>Why the transaction cannot commit. Once this is set, no participant is added.</summary>
    public ClusterLogException? Failure => _failure;

    public CancellationToken Failed => _failed.Token;

    public void Fail(Exception error)
    {
        lock (_gate)
        {
            _failure ??= error as ClusterLogException ?? new ClusterLogException(ErrorCode.InvalidArgument, error.Message, error);
        }

        // Not inline: the caller may be the sender loop, or hold a lock.
        _ = _failed.CancelAsync();
    }

    public Task<ProducerIdentity> AddWrittenAsync(TopicPartition partition)
    {
        var first = partition.Partition - (partition.Partition % BlockPartitions);
        var count = Math.Max(partition.Partition + 1, access.Metadata.Current.FindTopic(partition.Topic)?.Partitions.Count ?? 0);
        return AddAsync(ApiKey.Produce, partition.Topic, partition.Partition, first, Math.Min(BlockPartitions, count - first));
    }

    public Task AddAckedAsync(TopicPartition partition) => AddAsync(ApiKey.Settle, partition.Topic, partition.Partition, partition.Partition, 1);

    public Task AddGroupAsync(string group) => AddAsync(ApiKey.CommitOffsets, group, 0, 0, 1);

    /// <summary>Completes when no request is under way. Does not throw: failures are in <see cref="Failure"/>.</summary>
    public async Task SettleAsync()
    {
        Task all;
        lock (_gate)
        {
            all = Task.WhenAll(_added.Values);
        }

        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task<ProducerIdentity> AddAsync(ApiKey use, string name, int needed, int first, int count)
    {
        lock (_gate)
        {
            if (_failure is not null)
            {
                return Task.FromCanceled<ProducerIdentity>(new(canceled: true));
            }

            if (!_added.TryGetValue((use, name, needed), out var adding))
            {
                var block = new ParticipantBlock(use, name, first, count);
                _blocks.Add(block);
                _starting ??= start(Failed);
                adding = SendAsync(_starting, block);
                foreach (var partition in Enumerable.Range(first, count))
                {
                    _added.TryAdd((use, name, partition), adding);
                }
            }

            return adding;
        }
    }

    private async Task<ProducerIdentity> SendAsync(Task<TransactionStart> starting, ParticipantBlock block)
    {
        try
        {
            var (identity, open) = await starting.ConfigureAwait(false);
            _identity = identity;
            if (open?.Contains(block) != true)
            {
                await coordinator.CallAsync<AddToTransactionRequest, AddToTransactionResponse>(
                    block.ToRequest(coordinator.Id, identity), Failed).ConfigureAwait(false);
            }

            return identity;
        }
        catch (Exception error)
        {
            Fail(error);
            throw;
        }
    }
}

using System.Collections.Concurrent;
using System.Threading.Channels;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Compaction.Keys;

/// <summary>
/// Follows the compacted partitions of this broker and knows the latest offset of each key. One worker owns the store: it
/// fetches applied entries from the shards as fast as it can take them, so that nothing queues up and no shard waits, and
/// answers questions once their group has been applied far enough.
/// </summary>
internal sealed partial class KeyIndex : IAppliedObserver, IAsyncDisposable
{
    private const int BackoffDoublingsMax = 5;

    private readonly KeyIndexOptions _options;
    private readonly int _broker;
    private readonly Func<MetadataSnapshot> _metadata;
    private readonly Func<ShardSet> _shards;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<GroupId, byte> _followed = new();
    private readonly ConcurrentDictionary<GroupId, byte> _behind = new();
    private readonly Channel<KeyQuestion> _asked;
    private readonly SemaphoreSlim _wake = new(0, 1);
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<KeyQuestion> _questions = [];
    private KeyStore? _store;
    private MetadataSnapshot? _seen;
    private long _appliedSinceCheckpoint;
    private long _checkpointAt;
    private string? _distrusted;
    private volatile string? _failure;
    private volatile bool _isDown;
    private bool _mustDiscard;
    private int _failures;
    private Task _running = Task.CompletedTask;

    /// <param name="metadata">Gives the newest metadata.</param>
    /// <param name="shards">Gives the shards, which follow this.</param>
    public KeyIndex(
        KeyIndexOptions options,
        int broker,
        Func<MetadataSnapshot> metadata,
        Func<ShardSet> shards,
        TimeProvider time,
        ILogger logger)
    {
        (_options, _broker, _metadata) = (options, broker, metadata);
        (_shards, _time, _logger) = (shards, time, logger);
        _asked = Channel.CreateBounded<KeyQuestion>(options.QuestionsMax);
    }

    /// <summary>True while the store cannot be opened, so that no key can be looked up.</summary>
    public bool IsDown => _isDown;

    /// <summary>The last failure, until the rebuilt index has caught up with the logs; otherwise null.</summary>
    public string? Problem => _failure is { } failure ? $"the key index is {(IsDown ? "unavailable" : "being rebuilt")}: {failure}" : null;

    public void Start() => _running = Task.Run(RunAsync);

    /// <inheritdoc/>
    public void OnApplied(GroupId group, LogIndex applied)
    {
        if (_followed.ContainsKey(group) && _behind.TryAdd(group, 0))
        {
            Wake();
        }
    }

    /// <summary>
    /// The offset of a key's latest record, as of an entry of its group that this broker has applied, or a later one; null
    /// when there is none, and the offset's complement for a tombstone. The record may have left the log since.
    /// </summary>
    /// <exception cref="BrokerException">
    /// Too many wait, the time is up, or the broker stops.
    /// </exception>
    public async Task<long?> FindAsync(GroupId group, KeyDigest key, LogIndex from, TimeSpan timeout)
    {
        var question = new KeyQuestion(group, key, from);
        if (!_asked.Writer.TryWrite(question))
        {
            throw _stopping.IsCancellationRequested
                ? new BrokerException(ErrorCode.ShuttingDown, $"Broker {_broker} is stopping.")
                : new BrokerException(
                    ErrorCode.TooManyRequests, $"Too many key lookups wait (limit {_options.QuestionsMax}).", 50);
        }

        Wake();
        try
        {
            return await question.Answer.WaitAsync(timeout, _time, _stopping.Token);
        }
        catch (TimeoutException)
        {
            question.Abandon();
            throw new BrokerException(
                ErrorCode.RequestTimedOut,
                Problem is { } problem
                    ? $"On broker {_broker}, {problem}"
                    : $"The key index on broker {_broker} did not reach the partition's entry {from} in time.");
        }
    }

    /// <summary>What the index says is not so: it is thrown away and built again.</summary>
    public void Distrust(string reason)
    {
        Volatile.Write(ref _distrusted, reason);
        Wake();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _wake.Dispose();
        _stopping.Dispose();
    }

    private void Wake()
    {
        try
        {
            _wake.Release();
        }
        catch (SemaphoreFullException)
        {
            // It is awake, or about to be.
        }
        catch (ObjectDisposedException)
        {
            // The broker stops.
        }
    }

    private async Task RunAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await ProcessAsync(_stopping.Token);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                // The broker stops.
            }
            catch (Exception exception)
            {
                // The logs hold everything, so the answer to any failure is to rebuild.
                var pause = _options.RebuildPause * (1 << Math.Min(_failures++, BackoffDoublingsMax));
                _logger.KeyIndexFailed(pause, exception);
                (_failure, _isDown, _mustDiscard) = (exception.Message, _store is null, true);
                await Task.Delay(pause, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        _asked.Writer.TryComplete();
        await CloseAsync();
    }

    private async Task CloseAsync()
    {
        foreach (var question in _questions)
        {
            question.Abandon();
        }

        while (_asked.Reader.TryRead(out var question))
        {
            question.Abandon();
        }

        try
        {
            if (_mustDiscard || (_store?.Damage ?? _distrusted) is not null)
            {
                Discard();
            }
            else if (_store is { } store && _appliedSinceCheckpoint > 0 && HasRoom())
            {
                await store.CheckpointAsync(CancellationToken.None);
            }
        }
        catch (Exception exception)
        {
            // The next start builds it again.
            _logger.KeyIndexNotSaved(exception);
        }

        _store?.Dispose();
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            TakeQuestions();
            FollowMetadata();
            OpenIfNeeded();
            if (_store is not null && !_mustDiscard)
            {
                var isBusy = await ApplyAsync(cancellationToken);
                AnswerQuestions();
                await SaveIfDueAsync();
                if (isBusy)
                {
                    continue;
                }
            }

            await _wake.WaitAsync(_options.PollInterval, cancellationToken);
        }
    }
}

using ClusterLog.Broker.State.Keys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Transactions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Controllers.Compaction.Keys;

/// <content>What the worker does in turns: follow the metadata and the logs, answer, save, and begin anew.</content>
internal sealed partial class KeyIndex
{
    private void FollowMetadata()
    {
        var snapshot = _metadata();
        if (ReferenceEquals(snapshot, _seen))
        {
            return;
        }

        var changes = snapshot.ByGroup.ChangesSince((_seen ?? MetadataSnapshot.Empty).ByGroup);
        _seen = snapshot;
        foreach (var (group, _, partition) in changes)
        {
            if (partition is null
                || partition.RunningOn(_broker).IsNone
                || !partition.Config.Cleanup.Has(CleanupPolicy.Compact))
            {
                _followed.TryRemove(group, out _);
            }
            else if (_followed.TryAdd(group, 0))
            {
                _behind.TryAdd(group, 0);
            }
        }
    }

    // A broker without compacted partitions needs no store.
    private void OpenIfNeeded()
    {
        if (_followed.IsEmpty)
        {
            (_failure, _isDown) = (null, false);
            return;
        }

        if (_mustDiscard)
        {
            Discard();
        }

        if (_store is null)
        {
            Open();
        }
    }

    private void Open()
    {
        _store = KeyStore.Open(_options.Folder, _options.MemoryBytes, out var whyEmpty, _options.Cipher);
        (_appliedSinceCheckpoint, _checkpointAt) = (0, _time.GetTimestamp());
        (_failure, _isDown) = (whyEmpty ?? _failure, false);
        foreach (var group in _followed.Keys)
        {
            _behind.TryAdd(group, 0);
        }

        if (whyEmpty is not null)
        {
            _logger.KeyIndexRebuilt(whyEmpty);
        }
    }

    private void TakeQuestions()
    {
        _questions.RemoveAll(static question => question.IsDone);
        while (_questions.Count < _options.QuestionsMax && _asked.Reader.TryRead(out var question))
        {
            _questions.Add(question);
            _behind.TryAdd(question.Group, 0);
        }
    }

    // One piece of each group that has gone on. True when there is more.
    private async Task<bool> ApplyAsync(CancellationToken cancellationToken)
    {
        var isCaughtUp = true;
        foreach (var group in _behind.Keys.ToArray())
        {
            _behind.TryRemove(group, out _);
            var position = _store!.PositionOf(group);
            var found = await _shards().AskAsync(group, shard => AppliedEntries.Behind(shard, group, position))
                .WaitAsync(cancellationToken);
            if (found is null)
            {
                continue;
            }

            using var held = found.Held;

            // Only with durability=memory can what was committed be lost and made anew, by other records.
            var isOther = found.From == position && found.Term is { } term && term != _store.TermOf(group);
            if (found.IsAhead || isOther)
            {
                throw new InvalidDataException(
                    _store.Damage
                    ?? $"The key index does not match {GroupNames.ByDirectory(group)} at entry {position}.");
            }

            if (Apply(group, found, position) < found.Applied)
            {
                _behind.TryAdd(group, 0);
                isCaughtUp = false;
            }
        }

        if ((_store!.Damage ?? Volatile.Read(ref _distrusted)) is { } reason)
        {
            throw new InvalidDataException(reason);
        }

        if (isCaughtUp)
        {
            (_failure, _failures) = (null, 0);
        }

        return !_behind.IsEmpty;
    }

    private LogIndex Apply(GroupId group, AppliedEntries found, LogIndex position)
    {
        IReadOnlyList<LogEntry> entries;
        try
        {
            entries = found.Read();
        }
        catch (CorruptLogException damage)
        {
            _shards().Post(group, new DamageWork(group, damage));
            return found.Applied;
        }

        // Keys of what was cut off the log meanwhile stay: whoever follows them finds nothing there.
        var (applied, term) = (found.From, found.Term ?? default);
        foreach (var entry in entries)
        {
            IndexKeys(group, entry, found.Aborted);
            (applied, term) = (entry.Index, entry.Term);
        }

        if (applied > position)
        {
            _store!.SetPosition(group, applied, term);
        }

        return applied;
    }

    private void IndexKeys(GroupId group, LogEntry entry, AbortedOffsets aborted)
    {
        if (entry.Kind != EntryKind.Data)
        {
            return;
        }

        using var memory = new RecordMemory();
        var validation = RecordBatchReader.TryOpen(aborted.Hide(entry), memory, out var reader);
        _appliedSinceCheckpoint += entry.SizeBytes;
        while (validation.IsValid && reader.TryRead(out var record))
        {
            if (record.Key is { } key)
            {
                _store!.Put(group, KeyDigest.Of(key.Span), record.Offset, isDeletion: record.Value is null);
            }
        }
    }

    private void AnswerQuestions()
    {
        foreach (var question in _questions)
        {
            if (_store!.PositionOf(question.Group) >= question.From)
            {
                var offset = _store.Find(question.Group, question.Key);
                _store.ThrowIfDamaged();
                question.Complete(offset);
            }
        }

        _questions.RemoveAll(static question => question.IsDone);
    }

    private async Task SaveIfDueAsync()
    {
        if (_appliedSinceCheckpoint > 0 && _time.GetElapsedTime(_checkpointAt) >= _options.CheckpointInterval)
        {
            (_appliedSinceCheckpoint, _checkpointAt) = (0, _time.GetTimestamp());
            if (HasRoom())
            {
                // A stop waits for this: a cancelled checkpoint would leave none.
                await _store!.CheckpointAsync(CancellationToken.None);
            }
        }
    }

    // A checkpoint takes as much as the store's memory, beside the one before it.
    private bool HasRoom() =>
        new DriveInfo(Path.GetFullPath(_options.Folder)).AvailableFreeSpace > _options.MinFreeBytes + (2 * _store!.Layout.MemoryBytes);

    private void Discard()
    {
        Interlocked.Exchange(ref _store, null)?.Dispose();
        if (Directory.Exists(_options.Folder))
        {
            Directory.Delete(_options.Folder, recursive: true);
        }

        (_mustDiscard, _distrusted) = (false, null);
    }
}

using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Naming;

namespace ClusterLog.Client.Queues;

/// <summary>
/// The partitions that a worker asks for records: those of one topic, or of all that a subscription's patterns describe. These come and go,
/// so brokers are asked for them again and again. Owned by the <see cref="PollLoop"/>.
/// </summary>
/// <param name="access">The cluster.</param>
/// <param name="subscription">The subscription's name.</param>
/// <param name="onFound">Told that there is something to <see cref="Take"/>, on any thread.</param>
internal sealed class PolledTopics(ClusterAccess access, string subscription, Action onFound)
{
    // How soon a new topic is found while somebody waits for records.
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(2);

    private readonly SubscriptionLookup _lookup = new(access);
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private string[] _names = [];
    private volatile Found? _found;
    private long _askedAt;
    private long _knownAt = long.MinValue;
    private bool _isLooking;
    private bool _followsRename;

    /// <summary>Those that are known.</summary>
    public List<PolledPartition> Partitions { get; } = [];

    /// <summary>Whether topics may come and go.</summary>
    public bool IsPattern { get; private set; }

    /// <summary>Whether records may wait for the acks of others, by the settings that the subscription had when it was opened.</summary>
    public bool AreAcksAwaited { get; private set; }

    /// <summary>Whether the subscription is known to be deleted when nobody uses it.</summary>
    public bool ExpiresWhenIdle { get; private set; }

    /// <summary>When it is time to ask again, as a timestamp; long.MaxValue for not before there is an answer.</summary>
    public long NextLookAt => IsPattern && !_isLooking ? _askedAt + access.Time.ToTimestamps(LookInterval) : long.MaxValue;

    /// <summary>Finds out what the subscription is to, unless the caller knows its topic.</summary>
    /// <exception cref="ClusterLogException">There is no such subscription, or no broker answers.</exception>
    public async Task OpenAsync(string? topic, CancellationToken cancellationToken)
    {
        if (topic is null)
        {
            var found = await _lookup.FindAsync(subscription, cancellationToken).ConfigureAwait(false);
            (topic, _followsRename) = (found.Topic, !TopicName.IsPattern(found.Topic));
            AreAcksAwaited = found.Settings.Any(static setting =>
                setting is (SubscriptionSetting.Order, "key") or (SubscriptionSetting.InFlightMax, not "0"));
            ExpiresWhenIdle = found.Settings.Any(static one => one is (SubscriptionSetting.IdleTimeout, not "none"));
        }

        IsPattern = TopicName.IsPattern(topic);
        if (IsPattern)
        {
            await LookAsync(access.Time.GetTimestamp(), cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await access.Metadata.GetTopicAsync(topic, cancellationToken).ConfigureAwait(false);
            _names = [topic];
        }
    }

    /// <summary>Whether brokers are to be asked for topics now.</summary>
    /// <param name="now">A timestamp.</param>
    /// <param name="since">Somebody came then who wants to know of all topics that there were.</param>
    public bool IsLookDue(long now, long since) => IsPattern && !_isLooking && (now >= NextLookAt || _knownAt < since);

    /// <summary>Asks for them. Does not fail: <see cref="Take"/> tells what has come of it.</summary>
    public async Task LookAsync(long now, CancellationToken cancellationToken)
    {
        (_isLooking, _askedAt) = (true, now);
        try
        {
            var names = await _lookup.FindTopicsAsync(subscription, cancellationToken).ConfigureAwait(false);
            Array.ForEach(names, access.Metadata.Watch);
            _found = new Found(names, null);
        }
        catch (ClusterLogException error)
        {
            _found = new Found([], error);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // Nobody wants to know any more.
        }

        onFound();
    }

    /// <summary>
    /// Asks whether a topic that brokers no longer know was deleted and kept for the subscription, under another name.
    /// Does not fail: <see cref="Take"/> switches to that name.
    /// </summary>
    public async Task LookForRenameAsync(CancellationToken cancellationToken)
    {
        if (!_followsRename || _names is not [var polled] || RetiredTopics.IsName(polled))
        {
            return;
        }

        try
        {
            var topic = await _lookup.FindOnlyTopicAsync(subscription, cancellationToken).ConfigureAwait(false);
            if (topic is not null && RetiredTopics.IsName(topic.Name))
            {
                await access.Metadata.GetTopicAsync(topic.Name, cancellationToken).ConfigureAwait(false);
                _found = new Found([topic.Name], null);
                onFound();
            }
        }
        catch (Exception error) when (
            error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // The next poll that fails asks again.
        }
    }

    /// <summary>Takes the brokers' answer, if there is one, and returns why there is none.</summary>
    public ClusterLogException? Take()
    {
        if (Interlocked.Exchange(ref _found, null) is not { } found)
        {
            return null;
        }

        _isLooking = false;
        if (found.Error is null)
        {
            (_names, _knownAt) = (found.Names, _askedAt);
            foreach (var gone in _counts.Keys.Except(_names).ToArray())
            {
                Drop(gone);
            }
        }

        return found.Error;
    }

    /// <summary>Has <see cref="Partitions"/> be those that there are as far as is known.</summary>
    public void Follow(ClusterSnapshot snapshot)
    {
        foreach (var name in _names)
        {
            var (known, count) = (_counts.GetValueOrDefault(name), snapshot.FindTopic(name)?.Partitions.Count ?? 0);
            if (count == 0 && !IsPattern)
            {
                // The partitions of a deleted topic stay, so that polling them fails and the worker does not idle forever.
                count = Math.Max(known, 1);
            }

            if (count < known)
            {
                // Another topic of that name.
                Drop(name);
                known = 0;
            }

            for (_counts[name] = count; known < count; known++)
            {
                Partitions.Add(new PolledPartition(new TopicPartition(name, known)));
            }
        }
    }

    /// <summary>Whether all topics that there were at that time are known, and no leader of a partition has had anything since.</summary>
    public bool WereEmptyAt(long time) =>
        (!IsPattern || _knownAt >= time)
        && _names.Length == _counts.Count
        && !_counts.ContainsValue(0)
        && Partitions.TrueForAll(partition => partition.WasEmptyAt(time));

    private void Drop(string topic)
    {
        _counts.Remove(topic);
        Partitions.RemoveAll(partition => partition.Id.Topic == topic);
    }

    /// <summary>What brokers have said.</summary>
    private sealed record Found(string[] Names, ClusterLogException? Error);
}

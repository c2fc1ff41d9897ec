using System.Runtime.CompilerServices;
using ClusterLog.Client.Consuming;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Reads and removes a source's dead letters, wherever they wait. From feature level 22 it takes no leases, so it
/// disturbs neither a redrive nor the consumers of a dead-letter queue. Thread safe.
/// </summary>
/// <param name="subscription">A subscription, or a group as <see cref="GroupLetters"/> names it.</param>
internal sealed class WaitingLetters(ClusterAccess access, string subscription)
{
    /// <summary>
    /// Other records between two letters are read and skipped up to this many; then a new fetch begins.
    /// </summary>
    private const int GapOffsetsMax = 1_000;

    /// <summary>Where the letters wait. Null without a dead-letter topic, and below feature level 22.</summary>
    /// <param name="forRemoval">Whether to fail if a link mirrors the letters or their originals.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<LetterTopic>?> FindAsync(bool forRemoval, CancellationToken cancellationToken)
    {
        if (GroupLetters.GroupOf(subscription) is { } group)
        {
            return await FindOfGroupAsync(group, forRemoval, cancellationToken).ConfigureAwait(false);
        }

        var found = await new SubscriptionLookup(access).FindAsync(subscription, cancellationToken)
            .ConfigureAwait(false);
        if (forRemoval && found.Demotion.Length > 0)
        {
            throw new ClusterLogException(
                ErrorCode.ReadOnlyMirror, HeldLetters.DescribeDemoted(subscription, found.Demotion));
        }

        if (forRemoval && found.MirrorLink.Length > 0)
        {
            throw new ClusterLogException(
                ErrorCode.ReadOnlyMirror, HeldLetters.DescribeMirrored(subscription, found.MirrorLink));
        }

        return found.Letters.Count == 0
            ? null
            : [.. found.Letters.Select(static place => new LetterTopic(place.Topic, place.IsQueue, place.IsBuffer))];
    }

    /// <summary>How many letters wait in a topic, and its end offset.</summary>
    public async Task<(long Count, long End)> CountAsync(LetterTopic topic, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(topic, 0, false, [], cancellationToken).ConfigureAwait(false);
        return (answer.Count, answer.End);
    }

    /// <summary>How many letters wait in all topics. Needs feature level 22.</summary>
    public async Task<long> CountAllAsync(CancellationToken cancellationToken)
    {
        var count = 0L;
        var topics = await FindAsync(forRemoval: false, cancellationToken).ConfigureAwait(false) ?? [];
        foreach (var topic in topics.Where(static topic => !topic.IsBuffer))
        {
            count += (await CountAsync(topic, cancellationToken).ConfigureAwait(false)).Count;
        }

        return count;
    }

    /// <summary>How many letters are leased to the consumers of dead-letter queues.</summary>
    public async Task<long> CountHeldAsync(IEnumerable<LetterTopic> topics, CancellationToken cancellationToken)
    {
        var held = 0L;
        foreach (var topic in topics.Where(static topic => topic is { IsQueue: true, IsBuffer: false }))
        {
            var (all, _) = await CountAsync(topic, cancellationToken).ConfigureAwait(false);
            var free = await AskAsync(topic, 0, true, [], cancellationToken).ConfigureAwait(false);
            held += Math.Max(0, all - free.Count);
        }

        return held;
    }

    /// <summary>Reads the letters between two offsets, in order. Letters that arrive meanwhile are left out.</summary>
    public async IAsyncEnumerable<ConsumedRecord> ReadAsync(
        LetterTopic topic, long from, long end, bool skipsLeased,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (from < end)
        {
            var page = await AskAsync(topic, from, skipsLeased, [], cancellationToken).ConfigureAwait(false);
            end = Math.Min(end, page.End);
            from = page.Ranges.Count < LetterRange.CountMax ? end : page.Ranges[^1].End;
            var ranges = new Queue<LetterRange>(
                page.Ranges.Where(one => one.First < end).Select(one => one with { End = Math.Min(one.End, end) }));
            while (ranges.Count > 0)
            {
                await foreach (var letter in FetchAsync(topic, ranges, cancellationToken).ConfigureAwait(false))
                {
                    yield return letter;
                }
            }
        }
    }

    /// <summary>
    /// Reads topic after topic, from an offset in one of them; see <see cref="LetterTopic.IsNamed"/>. Without a topic,
    /// an offset is in the last.
    /// </summary>
    /// <exception cref="ClusterLogException">OffsetOutOfRange: the position is in none of the topics.</exception>
    public async IAsyncEnumerable<ConsumedRecord> ReadAllAsync(
        string? topic, long offset, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await FindAsync(forRemoval: false, cancellationToken).ConfigureAwait(false) is not { } topics)
        {
            var leased = new DeadLetterQueue(access, subscription).PeekAsync(cancellationToken);
            await foreach (var letter in leased.ConfigureAwait(false))
            {
                if (letter.Offset.Value >= offset)
                {
                    yield return letter;
                }
            }

            yield break;
        }

        topic ??= topics[offset == 0 ? 0 : topics.Count - 1].Topic;
        var rest = topics.SkipWhile(one => !one.IsNamed(topic)).ToList();
        if (rest.Count == 0
            || (offset > 0 && offset > (await CountAsync(rest[0], cancellationToken).ConfigureAwait(false)).End))
        {
            throw new ClusterLogException(
                ErrorCode.OffsetOutOfRange, $"The cursor {offset} is past the end of the dead letters in {topic}/0.");
        }

        foreach (var one in rest)
        {
            var from = one.IsNamed(topic) ? offset : 0;
            var letters = ReadAsync(one, from, long.MaxValue, skipsLeased: false, cancellationToken);
            await foreach (var letter in letters.ConfigureAwait(false))
            {
                yield return letter;
            }
        }
    }

    /// <summary>Removes letters, except those that a consumer holds. Repeating it does no harm.</summary>
    /// <returns>How many were removed.</returns>
    public async Task<long> RemoveAsync(
        LetterTopic topic, IEnumerable<long> offsets, CancellationToken cancellationToken)
    {
        List<LetterRange> ranges = [];
        foreach (var offset in offsets.Distinct().Order())
        {
            if (ranges is [.., var last] && last.End == offset)
            {
                ranges[^1] = last with { End = offset + 1 };
            }
            else
            {
                ranges.Add(new(offset, offset + 1));
            }
        }

        if (ranges.Count > 0 && !topic.IsQueue)
        {
            await new DeadLetterQueue(access, GroupLetters.SubscriptionOf(subscription))
                .TrackAsync(topic.Topic, cancellationToken).ConfigureAwait(false);
        }

        var removed = 0L;
        foreach (var chunk in ranges.Chunk(LetterRange.CountMax))
        {
            removed += (await AskAsync(topic, 0, true, chunk, cancellationToken).ConfigureAwait(false)).Count;
        }

        return removed;
    }

    private async Task<IReadOnlyList<LetterTopic>> FindOfGroupAsync(
        string group, bool forRemoval, CancellationToken cancellationToken)
    {
        var name = GroupLetters.TopicOf(group);
        MetadataTopic topic;
        try
        {
            topic = await access.Metadata.GetTopicAsync(name, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
        {
            throw new ClusterLogException(
                error.Code,
                $"Group '{PrintableText.Shorten(group)}' has no dead letters: "
                + $"the topic '{PrintableText.Shorten(name)}' does not exist.",
                error);
        }

        var first = new LetterTopic(name, IsQueue: false, IsBuffer: false);
        if (forRemoval)
        {
            // The leader refuses this on a mirror and below feature level 38, before anything is created.
            await AskAsync(first, long.MaxValue, true, [], cancellationToken).ConfigureAwait(false);
        }

        return [.. Enumerable.Range(0, topic.Partitions.Count).Select(number => first with { Partition = number })];
    }

    /// <summary>Reads and dequeues ranges until there is a wide gap.</summary>
    private async IAsyncEnumerable<ConsumedRecord> FetchAsync(
        LetterTopic topic, Queue<LetterRange> ranges, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new ConsumeOptions
        {
            Topic = topic.Topic,
            Partitions = [topic.Partition],
            From = StartPosition.AtOffset(ranges.Peek().First),
            UntilEnd = true,
            WhenOutOfRange = OffsetResetPolicy.Earliest,
        };
        var records = new TopicStream(access, options).ReadAsync(cancellationToken);
        await foreach (var record in records.ConfigureAwait(false))
        {
            var offset = record.Offset.Value;
            DropBelow(offset);
            if (ranges.TryPeek(out var range) && range.First <= offset && LetterOrigin.IsOf(subscription, record))
            {
                yield return record;
            }

            DropBelow(offset + 1);
            if (!ranges.TryPeek(out var next) || next.First - offset > GapOffsetsMax)
            {
                yield break;
            }
        }

        // The rest was deleted meanwhile.
        ranges.Clear();

        void DropBelow(long offset)
        {
            while (ranges.TryPeek(out var passed) && passed.End <= offset)
            {
                ranges.Dequeue();
            }
        }
    }

    private Task<DeadLettersResponse> AskAsync(
        LetterTopic topic, long from, bool skipsLeased, LetterRange[] remove, CancellationToken cancellationToken) =>
        access.AskLeaderAsync<DeadLettersRequest, DeadLettersResponse>(
            new(topic.Topic, topic.Partition),
            new(subscription, topic.Topic, from, skipsLeased, remove) { Partition = topic.Partition },
            cancellationToken);
}

/// <summary>A topic with a partition in which dead letters wait.</summary>
/// <param name="Topic">Its name.</param>
/// <param name="IsQueue">Whether its own subscription tracks the letters, and not NAME.redrive.</param>
/// <param name="IsBuffer">Whether brokers are forwarding its letters to an exchange.</param>
internal sealed record LetterTopic(string Topic, bool IsQueue, bool IsBuffer)
{
    /// <summary>Only a group's letters can be outside the first.</summary>
    public int Partition { get; init; }

    /// <summary>Whether a cursor's TOPIC or TOPIC/PARTITION means this one.</summary>
    public bool IsNamed(string name) => name == $"{Topic}/{Partition}" || (Partition == 0 && name == Topic);
}

using ClusterLog.Client.Queues;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// A subscription's letters in dead-letter queues that have consumers of their own. They are read without leases,
/// which would count as receives of other sources' letters. Those that a consumer holds are left to it.
/// </summary>
internal sealed class QueuedSource(WaitingLetters waiting, RedriveOptions options) : ILetterSource
{
    private const int BatchBytesMax = 8 << 20;

    private readonly Queue<(LetterTopic Topic, long End)> _unread = [];

    // An exchange can route one letter to several queues. It is redriven once and removed from all.
    private readonly Dictionary<string, List<(LetterTopic Topic, long Offset)>> _duplicates = [];
    private long _next;

    public static async Task<ILetterSource> OpenAsync(
        WaitingLetters waiting,
        IEnumerable<LetterTopic> topics,
        RedriveOptions options,
        CancellationToken cancellationToken)
    {
        var source = new QueuedSource(waiting, options);

        // The brokers are still forwarding the letters of a buffer.
        foreach (var topic in topics.Where(static topic => !topic.IsBuffer))
        {
            await source.AddAsync(topic, cancellationToken).ConfigureAwait(false);
        }

        return source;
    }

    public async Task<IReadOnlyList<LeasedRecord>> TakeAsync(int lettersMax, CancellationToken cancellationToken)
    {
        while (_unread.TryPeek(out var unread))
        {
            var (taken, bytes) = (new List<LeasedRecord>(), 0L);
            var letters = waiting.ReadAsync(
                unread.Topic.Topic, _next, unread.End, skipsLeased: true, cancellationToken);
            await foreach (var letter in letters.ConfigureAwait(false))
            {
                (_next, bytes) = (letter.Offset.Value + 1, bytes + letter.PayloadBytes);
                if (options.Selects(letter))
                {
                    taken.Add(new LeasedRecord(letter, 0, 0, 0));
                }

                if (taken.Count >= lettersMax || (taken.Count > 0 && bytes >= BatchBytesMax))
                {
                    break;
                }
            }

            if (taken.Count > 0)
            {
                return taken;
            }

            _unread.Dequeue();
            _next = 0;
        }

        return [];
    }

    public Task<IReadOnlyList<LeasedRecord>> ConfirmAsync(
        IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken) => Task.FromResult(letters);

    public async Task RemoveAsync(IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken)
    {
        // Duplicates go first. If the rest fails, the next run finds the letter again before any of them.
        var current = _unread.Peek().Topic;
        var places = letters
            .SelectMany(letter => _duplicates.GetValueOrDefault(letter.Record.GetHeader(LetterHeaders.Id) ?? "") ?? [])
            .Concat(letters.Select(letter => (Topic: current, Offset: letter.Record.Offset.Value)));
        foreach (var topic in places.Distinct().GroupBy(static place => place.Topic, static place => place.Offset))
        {
            await waiting.RemoveAsync(topic.Key, topic, cancellationToken).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task AddAsync(LetterTopic topic, CancellationToken cancellationToken)
    {
        var (_, end) = await waiting.CountAsync(topic.Topic, cancellationToken).ConfigureAwait(false);
        _unread.Enqueue((topic, end));
        if (_unread.Count == 1)
        {
            return;
        }

        var letters = waiting.ReadAsync(topic.Topic, 0, end, skipsLeased: false, cancellationToken);
        await foreach (var letter in letters.ConfigureAwait(false))
        {
            if (letter.GetHeader(LetterHeaders.Id) is { Length: > 0 } id)
            {
                _duplicates.TryAdd(id, []);
                _duplicates[id].Add((topic, letter.Offset.Value));
            }
        }
    }
}

using ClusterLog.Client.Queues;

namespace ClusterLog.Client.Redrives;

/// <summary>
/// A group's letters, or a subscription's in dead-letter queues that have consumers. They are read without leases,
/// which would count as receives of other sources' letters. Those that a consumer holds are left to it.
/// </summary>
internal sealed class QueuedSource(WaitingLetters waiting, RedriveOptions options) : ILetterSource
{
    private const int BatchBytesMax = 8 << 20;

    private readonly Queue<(LetterTopic Topic, long End)> _unread = [];
    private long _next;

    public static async Task<ILetterSource> OpenAsync(
        WaitingLetters waiting,
        IEnumerable<LetterTopic> topics,
        RedriveOptions options,
        CancellationToken cancellationToken)
    {
        var source = new QueuedSource(waiting, options);
        foreach (var topic in topics.Where(static topic => !topic.IsBuffer))
        {
            var (_, end) = await waiting.CountAsync(topic, cancellationToken).ConfigureAwait(false);
            source._unread.Enqueue((topic, end));
        }

        return source;
    }

    public async Task<IReadOnlyList<LeasedRecord>> TakeAsync(int lettersMax, CancellationToken cancellationToken)
    {
        while (_unread.TryPeek(out var unread))
        {
            var (taken, bytes) = (new List<LeasedRecord>(), 0L);
            var letters = waiting.ReadAsync(unread.Topic, _next, unread.End, skipsLeased: true, cancellationToken);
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

    public Task RemoveAsync(IReadOnlyList<LeasedRecord> letters, CancellationToken cancellationToken) =>
        waiting.RemoveAsync(
            _unread.Peek().Topic, letters.Select(static letter => letter.Record.Offset.Value), cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
